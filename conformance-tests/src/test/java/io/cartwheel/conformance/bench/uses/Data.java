package io.cartwheel.conformance.bench.uses;

import static io.cartwheel.conformance.bench.load.Step.STATUS;
import static io.cartwheel.conformance.bench.load.Step.atLeast;
import static io.cartwheel.conformance.bench.load.Step.write;

import io.cartwheel.conformance.bench.load.Reply;
import io.cartwheel.conformance.bench.load.Step;
import io.cartwheel.conformance.bench.load.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The kinds of keys that uses work on, and the commands that store them. */
public enum Data {
  /** For uses that need no key, or create their own. */
  NONE,
  /** As many strings as the option {@code --keys} says. */
  STRING,
  /** Strings of 100 KB. */
  BLOB,
  HASH,
  LIST,
  SET,
  ZSET,
  STREAM,
  JSON,
  BITMAP,
  HYPERLOGLOG;

  public static final int VALUE_BYTES = 100;
  static final int BLOB_BYTES = 100_000;
  static final int BLOBS = 100;
  static final int BITS_PER_ELEMENT = 80;

  private static final int ELEMENTS_PER_COMMAND = 100;
  private static final int ELEMENTS_PER_JSON_FIELD = 100;

  /** Differs from call to call, because a store may skip a write that changes nothing. */
  static String value(int bytes) {
    return new Workload(1, bytes).nextValue();
  }

  static String element(int number) {
    return "e" + number;
  }

  /** A document is one value in Redis and Kvrocks, so it is kept smaller than a collection. */
  static int jsonFields(int elements) {
    return Math.max(Size.SMALL_ELEMENTS, elements / ELEMENTS_PER_JSON_FIELD);
  }

  static String jsonValue() {
    return '"' + value(VALUE_BYTES) + '"';
  }

  int keys(Size size, int scale) {
    return switch (this) {
      case NONE -> 0;
      case STRING -> scale;
      case BLOB -> BLOBS;
      default -> size.keys(scale);
    };
  }

  String key(Size size, int number) {
    return this == STRING
        ? Workload.key(number)
        : name().toLowerCase(Locale.ROOT) + ":" + size.word() + ":" + number;
  }

  /** The commands that store all keys. They are few, because Kvrocks may sync after each. */
  Stream<Step> writes(Size size, int scale) {
    if (this == STRING) {
      return inChunks(
          List.of("MSET"), scale, STATUS, i -> List.of(key(size, i), value(VALUE_BYTES)));
    }
    return IntStream.range(0, keys(size, scale))
        .boxed()
        .flatMap(i -> writes(key(size, i), size.elements(scale)));
  }

  private Stream<Step> writes(String key, int elements) {
    return switch (this) {
      case NONE, STRING -> throw new IllegalStateException(this + " is not stored key by key");
      case BLOB -> Stream.of(write(STATUS, "SET", key, value(BLOB_BYTES)));
      case HASH -> inChunks("HSET", key, elements, i -> List.of(element(i), value(VALUE_BYTES)));
      case LIST -> inChunks("RPUSH", key, elements, _ -> List.of(value(VALUE_BYTES)));
      case SET -> inChunks("SADD", key, elements, i -> List.of(element(i)));
      case ZSET -> inChunks("ZADD", key, elements, i -> List.of(Integer.toString(i), element(i)));
      case HYPERLOGLOG -> inChunks("PFADD", key, elements, i -> List.of(element(i)));
      case STREAM -> entries(key, elements);
      case JSON -> Stream.of(write(STATUS, "JSON.SET", key, "$", document(jsonFields(elements))));
      // SETBIT, because Kvrocks has a type of its own for the bitmaps that this command creates.
      case BITMAP -> bits(key, (long) elements * BITS_PER_ELEMENT);
    };
  }

  private static Stream<Step> inChunks(
      String command, String key, int elements, IntFunction<List<String>> arguments) {
    return inChunks(List.of(command, key), elements, atLeast(0), arguments);
  }

  private static Stream<Step> inChunks(
      List<String> start,
      int elements,
      Predicate<Reply> expected,
      IntFunction<List<String>> arguments) {
    return IntStream.iterate(0, from -> from < elements, from -> from + ELEMENTS_PER_COMMAND)
        .mapToObj(from -> {
          List<String> words = new ArrayList<>(start);
          for (int i = from; i < Math.min(elements, from + ELEMENTS_PER_COMMAND); i++) {
            words.addAll(arguments.apply(i));
          }
          return new Step(words, expected, true);
        });
  }

  /** XADD takes one entry, so transactions make the chunks. */
  private static Stream<Step> entries(String key, int count) {
    return Stream.generate(() -> write(STATUS, "XADD", key, "*", "field", value(VALUE_BYTES)))
        .limit(count)
        .gather(Gatherers.windowFixed(ELEMENTS_PER_COMMAND))
        .flatMap(chunk ->
            Stream.of(
                    List.of(write(STATUS, "MULTI")),
                    chunk,
                    List.of(write(Step.values(chunk.size()), "EXEC")))
                .flatMap(List::stream));
  }

  /** Sets a bit in every kilobyte, so that a store which leaves out empty parts has all of them. */
  private static Stream<Step> bits(String key, long length) {
    return Stream.iterate(length - 1, bit -> bit >= 0, bit -> bit - 1024 * Byte.SIZE)
        .map(bit -> write(atLeast(0), "SETBIT", key, bit.toString(), "1"));
  }

  private static String document(int fields) {
    return IntStream.range(0, fields)
        .mapToObj(i -> '"' + element(i) + "\":" + jsonValue())
        .collect(Collectors.joining(",", "{", "}"));
  }
}
