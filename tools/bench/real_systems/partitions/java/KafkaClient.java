import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Kafka's clients with their defaults. Each system has its own producer and its own topic.
 *
 * <pre>
 * KafkaClient ready ADDRESS,...                  creates the topics, and prints the first leader
 * KafkaClient load ADDRESS,... SITE SYSTEM...    replays the site's traces
 * KafkaClient keys ADDRESS,... SYSTEM            prints the keys of all records
 * </pre>
 */
final class KafkaClient {
  private static final int BROKERS = 3;
  private static final int PARTITIONS = 12;
  private static final String ACKS_ALL = "kafka";
  private static final String ACKS_ONE = "kafka-acks1";
  private static final String PAYLOAD = "x".repeat(100);

  private KafkaClient() {}

  /** Places replicas as faultline does, where the last broker is the controller. */
  private static int createTopics(Admin admin) throws Exception {
    int first = (admin.describeMetadataQuorum().quorumInfo().get().leaderId() + 1) % BROKERS;
    Map<Integer, List<Integer>> replicas = new HashMap<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      int leader = (first + partition) % BROKERS;
      int step = 1 + partition / BROKERS % 2;
      replicas.put(
          partition, List.of(leader, (leader + step) % BROKERS, (leader + 2 * step) % BROKERS));
    }
    admin.createTopics(List.of(new NewTopic(ACKS_ALL, replicas), new NewTopic(ACKS_ONE, replicas)))
        .all().get();
    return first;
  }

  /** Returns once every partition has acknowledged a record. */
  private static Replay.Sender sender(Map<String, Object> common, String topic) throws Exception {
    Map<String, Object> settings = new HashMap<>(common);
    if (topic.equals(ACKS_ONE)) {
      settings.put("acks", "1");
    }
    var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    for (int partition = 0; partition < PARTITIONS; partition++) {
      producer.send(new ProducerRecord<>(topic, partition, "-1", PAYLOAD)).get();
    }
    return (writes, key, value) -> {
      var result = new CompletableFuture<Integer>();
      producer.send(new ProducerRecord<>(topic, String.valueOf(key), PAYLOAD), (place, error) -> {
        if (error == null) {
          result.complete(value);
        } else {
          result.completeExceptionally(error);
        }
      });
      return result;
    };
  }

  private static void printKeys(Map<String, Object> settings, String topic) {
    var text = new StringDeserializer();
    try (var consumer = new KafkaConsumer<>(settings, text, text)) {
      var partitions =
          IntStream.range(0, PARTITIONS).mapToObj(each -> new TopicPartition(topic, each)).toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      consumer.endOffsets(partitions).forEach((partition, end) -> {
        while (consumer.position(partition) < end) {
          consumer.poll(Duration.ofSeconds(1)).forEach(each -> System.out.println(each.key()));
        }
      });
    }
  }

  public static void main(String[] arguments) throws Exception {
    Replay.exitOnError();
    Map<String, Object> settings =
        Map.of("bootstrap.servers", arguments[1].replace(",", ":9092,") + ":9092");
    switch (arguments[0]) {
      case "ready" ->
          System.out.println(arguments[1].split(",")[createTopics(Admin.create(settings))]);
      case "keys" -> printKeys(settings, arguments[2]);
      default -> {
        Map<String, Replay.Sender> senders = new HashMap<>();
        for (String system : List.of(arguments).subList(3, arguments.length)) {
          senders.put(system, sender(settings, system));
        }
        Replay.run(arguments[2], senders);
      }
    }
    System.exit(0);
  }
}
