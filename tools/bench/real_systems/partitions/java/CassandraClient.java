import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DefaultConsistencyLevel;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Apache's driver with its defaults. Each system has its own session and its own rows.
 *
 * <pre>
 * CassandraClient ready ADDRESS,...                  creates the table, and prints the first node
 * CassandraClient load ADDRESS,... SITE SYSTEM...    replays the site's traces
 * </pre>
 */
final class CassandraClient {
  private static final int PORT = 9042;
  private static final int WARM_UP_WRITES = 20;

  private CassandraClient() {}

  private static CqlSession connect(String[] addresses) throws Exception {
    var nodes = Stream.of(addresses).map(each -> new InetSocketAddress(each, PORT)).toList();
    return Replay.retry(
        CqlSession.builder().addContactPoints(nodes).withLocalDatacenter("dc")::build);
  }

  private static void createTable(CqlSession session) {
    for (String statement : List.of(
        "CREATE KEYSPACE bench WITH replication = {'class': 'NetworkTopologyStrategy', 'dc': 3}",
        "CREATE TABLE bench.cells (name text PRIMARY KEY, value int)")) {
      session.execute(SimpleStatement.newInstance(statement).setTimeout(Duration.ofMinutes(1)));
    }
  }

  /** Returns once every node coordinates requests that reach all replicas. */
  private static Replay.Sender sender(CqlSession session, ConsistencyLevel level) throws Exception {
    PreparedStatement put =
        Replay.retry(() -> session.prepare("UPDATE bench.cells SET value = ? WHERE name = ?"));
    PreparedStatement get =
        Replay.retry(() -> session.prepare("SELECT value FROM bench.cells WHERE name = ?"));
    for (int round = 0; round < WARM_UP_WRITES; round++) {
      for (Node node : session.getMetadata().getNodes().values()) {
        for (var statement : List.of(put.bind(round, "warm-up"), get.bind("absent"))) {
          Replay.retry(() ->
              session.execute(statement.setNode(node).setConsistencyLevel(ConsistencyLevel.ALL)));
        }
      }
    }
    return (writes, key, value) -> {
      String name = level.name() + key;
      var statement = writes ? put.bind(value, name) : get.bind(name);
      return session.executeAsync(statement.setConsistencyLevel(level))
          .thenApply(rows -> rows.remaining() == 0 ? value : rows.one().getInt(0));
    };
  }

  public static void main(String[] arguments) throws Exception {
    Replay.exitOnError();
    String[] addresses = arguments[1].split(",");
    if (arguments[0].equals("ready")) {
      createTable(connect(addresses));
      System.out.println(addresses[0]);
    } else {
      Map<String, Replay.Sender> senders = new HashMap<>();
      for (String system : List.of(arguments).subList(3, arguments.length)) {
        String level = system.replace("cassandra-", "").toUpperCase(Locale.ROOT);
        senders.put(system, sender(connect(addresses), DefaultConsistencyLevel.valueOf(level)));
      }
      Replay.run(arguments[2], senders);
    }
    System.exit(0);
  }
}
