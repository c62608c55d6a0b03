import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Replays the traces of one site in an open loop, and writes the outcomes as client.py does. */
final class Replay {
  /** Sends a request. The result is the value that was written or read, or 0 for none. */
  interface Sender {
    CompletionStage<Integer> send(boolean writes, int key, int value);
  }

  private static final int VALUES_PER_SITE = 1_000_000;
  private static final int DRAIN_SECONDS = 3;
  private static final int PATIENCE_SECONDS = 150;

  private Replay() {}

  private static double now() {
    Instant now = Instant.now();
    return now.getEpochSecond() + now.getNano() / 1e9;
  }

  /** Ends the process after an error, which a library's threads would otherwise outlive. */
  static void exitOnError() {
    Thread.currentThread().setUncaughtExceptionHandler((thread, error) -> {
      System.err.println(error);
      System.exit(1);
    });
  }

  /** Repeats an attempt until it throws nothing. */
  static <T> T retry(Callable<T> attempt) throws Exception {
    for (double deadline = now() + PATIENCE_SECONDS; now() < deadline; Thread.sleep(500)) {
      try {
        return attempt.call();
      } catch (Exception error) {
        System.err.println("trying again after " + error);
      }
    }
    return attempt.call();
  }

  /** Says that the site is ready, and starts at the Unix time that then appears in "origin". */
  static void run(String site, Map<String, Sender> systems) throws Exception {
    Files.createFile(Path.of(site + ".ready"));
    double origin = retry(() -> Double.valueOf(Files.readString(Path.of("origin"))));
    List<Callable<Path>> replays = new ArrayList<>();
    systems.forEach((system, sender) -> replays.add(
        () -> replay(system + "-" + site, sender, origin, site.charAt(0) * VALUES_PER_SITE)));
    for (var replay : Executors.newCachedThreadPool().invokeAll(replays)) {
      replay.get();
    }
  }

  private static Path replay(String name, Sender sender, double origin, int firstValue)
      throws IOException, InterruptedException {
    Queue<String> outcomes = new ConcurrentLinkedQueue<>();
    List<String> lines = Files.readAllLines(Path.of(name + ".csv"));
    for (int line = 1; line < lines.size(); line++) {
      String[] fields = lines.get(line).split(",");
      TimeUnit.MICROSECONDS.sleep((long) (1e6 * (origin + Double.parseDouble(fields[0]) - now())));
      int row = line - 1;
      boolean writes = fields[1].equals("put");
      int written = writes ? firstValue + row : 0;
      sender.send(writes, Integer.parseInt(fields[2]), written).whenComplete(
          (value, error) -> outcomes.add(String.format(Locale.ROOT,
              "{\"row\": %d, \"end\": %.4f, \"error\": \"%s\", \"found\": %b, \"value\": %d}",
              row, now() - origin, error == null ? "" : rootCause(error),
              error == null && value != 0, error == null ? value : written)));
    }
    TimeUnit.SECONDS.sleep(DRAIN_SECONDS);
    return Files.write(Path.of(name), outcomes);
  }

  private static String rootCause(Throwable error) {
    Throwable cause =
        error.getSuppressed().length > 0 ? error.getSuppressed()[0] : error.getCause();
    return cause == null ? error.getClass().getSimpleName() : rootCause(cause);
  }
}
