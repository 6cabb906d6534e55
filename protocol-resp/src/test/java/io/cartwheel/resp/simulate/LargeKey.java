package io.cartwheel.resp.simulate;

import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * A collection that exceeds a transaction, and a command on it that is within the limits all the
 * same.
 *
 * @param command makes its calls anew for each attempt
 * @param reply the scalars of the last reply
 * @param left what {@code read} returns afterwards
 */
@NullMarked
record LargeKey(
    Kind kind,
    List<Call> filling,
    Supplier<List<Call>> command,
    List<String> reply,
    List<String> read,
    List<String> left) {
  /** A transaction holds about 400 elements. */
  static final int TRANSACTION_BYTES = 256 << 10;

  private static final int SIZE = 600;
  private static final int PER_FILL = 150;
  private static final List<String> OK = List.of("OK");

  enum Kind {
    /** The command leaves little, and has to be one transaction. */
    ATOMIC_TRIM,
    /** The command may take several transactions. */
    LONE_TRIM,
    /** The command deletes the key, and counts it. */
    DELETE,
    /** The command deletes all keys of its database. */
    FLUSH,
    /** The command replaces the key, or touches a few elements. */
    OTHER
  }

  /** The names vary, so that the impaired member may or may not own the keys. */
  static List<LargeKey> all(int number) {
    String name = "big" + number + ":";
    return List.of(
        cappedList(name + "log"),
        cappedRanking(name + "top"),
        cappedStream(name + "events"),
        halvedList(name + "queue"),
        deleted(name + "deleted", "DEL"),
        deleted(name + "unlinked", "UNLINK"),
        flushed(name + "flushed"),
        overwritten(name + "overwritten"),
        edited(name + "edited"));
  }

  private static LargeKey cappedList(String key) {
    return new LargeKey(
        Kind.ATOMIC_TRIM,
        fill("RPUSH", key, i -> List.of("e" + i)),
        () ->
            Call.transaction(
                List.of(new Call("RPUSH", key, "new"), new Call("LTRIM", key, -2, -1))),
        List.of("" + (SIZE + 1), "OK"),
        List.of("LRANGE", key, "0", "-1"),
        List.of("e" + (SIZE - 1), "new"));
  }

  private static LargeKey cappedRanking(String key) {
    String script = "return redis.call('ZREMRANGEBYRANK', KEYS[1], 1, -2)";
    return new LargeKey(
        Kind.ATOMIC_TRIM,
        fill("ZADD", key, i -> List.of(i, "e" + i)),
        () -> List.of(new Call("EVAL", script, 1, key)),
        List.of("" + (SIZE - 2)),
        List.of("ZRANGE", key, "0", "-1"),
        List.of("e0", "e" + (SIZE - 1)));
  }

  private static LargeKey cappedStream(String key) {
    String add = "for i = ARGV[1], ARGV[2] do redis.call('XADD', KEYS[1], i .. '-1', 'f', 'v') end";
    return new LargeKey(
        Kind.ATOMIC_TRIM,
        starts().mapToObj(i -> new Call("EVAL", add, 1, key, i, i + PER_FILL - 1)).toList(),
        () -> Call.transaction(List.of(new Call("XTRIM", key, "MAXLEN", 1))),
        List.of("" + (SIZE - 1)),
        List.of("XRANGE", key, "-", "+"),
        List.of((SIZE - 1) + "-1", "f", "v"));
  }

  private static LargeKey halvedList(String key) {
    return new LargeKey(
        Kind.LONE_TRIM,
        fill("RPUSH", key, i -> List.of("e" + i)),
        () -> List.of(new Call("LTRIM", key, 0, PER_FILL - 1)),
        OK,
        List.of("LRANGE", key, "0", "-1"),
        IntStream.range(0, PER_FILL).mapToObj(i -> "e" + i).toList());
  }

  private static LargeKey deleted(String key, String command) {
    return new LargeKey(
        Kind.DELETE,
        fill("SADD", key, i -> List.of("e" + i)),
        () -> List.of(new Call(command, key)),
        List.of("1"),
        List.of("SMEMBERS", key),
        List.of());
  }

  private static LargeKey flushed(String key) {
    return new LargeKey(
        Kind.FLUSH,
        fill("SADD", key, i -> List.of("e" + i)),
        () -> List.of(new Call("FLUSHDB")),
        OK,
        List.of("SMEMBERS", key),
        List.of());
  }

  private static LargeKey overwritten(String key) {
    return new LargeKey(
        Kind.OTHER,
        fill("HSET", key, i -> List.of("f" + i, "v")),
        () -> List.of(new Call("SET", key, "text")),
        OK,
        List.of("GET", key),
        List.of("text"));
  }

  private static LargeKey edited(String key) {
    return new LargeKey(
        Kind.OTHER,
        fill("HSET", key, i -> List.of("f" + i, "v")),
        () -> Call.transaction(List.of(new Call("HDEL", key, "f1", "f2"), new Call("HLEN", key))),
        List.of("2", "" + (SIZE - 2)),
        List.of("HMGET", key, "f0", "f1", "f" + (SIZE - 1)),
        List.of("v", "v"));
  }

  List<List<String>> words() {
    return command.get().stream().map(call -> call.words).toList();
  }

  private static List<Call> fill(String command, String key, IntFunction<List<Object>> element) {
    return starts()
        .mapToObj(from -> IntStream.range(from, from + PER_FILL).mapToObj(element))
        .map(elements -> new Call(command, key, elements.flatMap(List::stream).toList()))
        .toList();
  }

  private static IntStream starts() {
    return IntStream.range(0, SIZE / PER_FILL).map(part -> part * PER_FILL);
  }
}
