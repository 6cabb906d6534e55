package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Leaves keys in the states that only concurrent writes cause, for the {@link CarryOracle}: hidden
 * types and siblings, late stream entries, repeated IDs, and groups in several versions.
 *
 * <p>The next write of a key would merge most of that. So each key is written only during one short
 * period, and keeps what the faults of that period have made of it.
 */
@NullMarked
final class ConflictWorkload implements Workload {
  static final String NAME = "conflicts";
  static final String PREFIX = "conflict:";

  private static final int PERIODS = 11;
  private static final long PERIOD_MILLIS = 450;
  private static final int CLIENTS = 6;

  /** For so long it writes. */
  static final long MILLIS = PERIODS * PERIOD_MILLIS;

  /**
   * In commands, K stands for the key, V for a new value, N for a digit, and ID for a stream ID.
   */
  private static final List<String> OF_STREAMS =
      List.of(
          "XADD K * job V",
          "XADD K * job V",
          "XADD K ID job V",
          "XADD K ID job V",
          "XREADGROUP GROUP g N COUNT 2 STREAMS K >",
          "XREADGROUP GROUP g N STREAMS K >",
          "XREADGROUP GROUP g N NOACK STREAMS K >",
          "XGROUP CREATE K h 0",
          "XGROUP CREATE K h $",
          "XGROUP SETID K g 0",
          "XGROUP DESTROY K h",
          "XGROUP DELCONSUMER K g N",
          "XAUTOCLAIM K g N 0 - COUNT 1",
          "XACK K g 1-1",
          "XDEL K 2-1",
          "XTRIM K MAXLEN 3");

  /** For each other type; the first command creates a key. */
  private static final List<List<String>> OF_TYPES =
      List.of(
          List.of("SET K V", "SET K same", "SET K V EX 9000", "APPEND K V"),
          List.of("INCR K", "INCRBY K N", "SET K N"),
          List.of("PFADD K V"),
          List.of("JSON.SET K $ [N]", "JSON.ARRAPPEND K $ N"),
          List.of("HSET K N V", "HINCRBY K count N", "HDEL K N", "HEXPIRE K 9000 FIELDS 1 N"),
          List.of("SADD K N V", "SREM K N", "SPOP K"),
          List.of("ZADD K N N", "ZINCRBY K 0.5 N", "ZPOPMIN K"),
          List.of("RPUSH K V V", "LPUSH K V", "LPOP K", "LSET K 0 V"),
          List.of("BF.MADD K V V", "BF.RESERVE K 0.01 2", "BF.INSERT K CAPACITY 3 ITEMS V V"),
          List.of("XADD K * job V", "XGROUP CREATE K g 0 MKSTREAM"));

  private static final List<String> OF_KEYS =
      List.of("DEL K", "EXPIRE K 9000", "PERSIST K", "PEXPIRE K 100");

  private final Simulation simulation;
  private final SplittableRandom random;
  private final long startNanos;
  private int serial;

  ConflictWorkload(Simulation simulation) {
    this.simulation = simulation;
    this.random = simulation.time.newRandom();
    List<Call> creation = new ArrayList<>();
    for (int period = 0; period < PERIODS; period++) {
      String stream = key("stream", period);
      Stream.of("XADD K 1-1 job V", "XADD K 2-1 job V", "XGROUP CREATE K g 0")
          .forEach(template -> creation.add(call(template, stream)));
      if (period % 2 == 0) {
        creation.add(call(typeOf(period).get(0), key("typed", period)));
        creation.add(call(any(OF_TYPES).get(0), key("mixed", period)));
      }
    }
    simulation.query(creation);
    this.startNanos = simulation.time.monotonicNanos();
    simulation.writableSites().forEach(site -> site.clients.add(CLIENTS, this::write));
  }

  private String key(String kind, int period) {
    return PREFIX + simulation.setup.key(kind + period, "key");
  }

  private List<String> typeOf(int period) {
    return OF_TYPES.get(Math.floorMod(simulation.setup.seed() + period, OF_TYPES.size()));
  }

  private void write(Connection connection, Runnable done) {
    int period = (int) (elapsedMillis() / PERIOD_MILLIS);
    if (period >= PERIODS) {
      done.run();
      return;
    }
    // A command that waits for a missing node holds up the rest, so each is the first at times.
    List<Call> calls =
        new ArrayList<>(
            List.of(
                call(any(OF_STREAMS), key("stream", period)),
                call(any(OF_STREAMS), key("stream", period)),
                call(orOfKeys(typeOf(period)), key("typed", period)),
                call(orOfKeys(any(OF_TYPES)), key("mixed", period)),
                call("SET K V", key("string", period))));
    calls.add(0, calls.remove(random.nextInt(calls.size())));
    connection.send(calls, done);
  }

  private long elapsedMillis() {
    return (simulation.time.monotonicNanos() - startNanos) / 1_000_000;
  }

  private String orOfKeys(List<String> templates) {
    return any(random.nextInt(6) == 0 ? OF_KEYS : templates);
  }

  /** Any error is allowed: the key may have another type, or lack the group. */
  private Call call(String template, String key) {
    return new Call(Stream.of(template.split(" ")).map(word -> fill(word, key)).toList())
        .orError("");
  }

  private String fill(String word, String key) {
    return switch (word) {
      case "K" -> key;
      case "V" -> "v" + serial++;
      case "N" -> Integer.toString(random.nextInt(3));
      case "[N]" -> "[" + random.nextInt(3) + "]";
      // The clients of one burst choose the same, and it is above all that '*' has given.
      case "ID" -> (simulation.time.wallMillis() / 150 + 1) * 150 + "-0";
      default -> word;
    };
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** The {@link CarryOracle} judges. */
  @Override
  public void check() {}
}
