package io.cartwheel.resp.simulate;

import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Draws the pipelines of one client on keys of its own, and works out each reply from a model of
 * those keys. The model holds for as long as all commands are acknowledged.
 */
@NullMarked
final class MixedPipeline {
  private static final int STRINGS = 5;
  private static final int MAX_ELEMENTS = 24;
  private static final int MAX_RUN = 8;
  private static final String CALL = "return redis.call(ARGV[1], KEYS[1], unpack(ARGV, 2))";

  /**
   * A command, and the scalars of its reply.
   *
   * @param isOrdered false if they may come in any order
   */
  record Step(Call call, List<String> expected, boolean isOrdered) {
    Step(Call call, Object... expected) {
      this(call, new Call(expected).words, true);
    }

    boolean isMet() {
      List<String> texts = call.texts();
      return isOrdered ? texts.equals(expected) : sorted(texts).equals(sorted(expected));
    }

    boolean countsTooFewFields() {
      return call.words.get(0).equals("HSET")
          && call.reply instanceof Reply.Int count
          && count.value() < Long.parseLong(expected.get(0));
    }

    private static List<String> sorted(List<String> texts) {
      return texts.stream().sorted().toList();
    }
  }

  private final SplittableRandom random;
  private final int maxValueBytes;
  private final List<String> stringKeys;
  private final String listKey;
  private final String hashKey;
  private final String emptyKey;
  private final Map<String, String> strings = new TreeMap<>();
  private final List<String> list = new ArrayList<>();
  private final Map<String, String> hash = new TreeMap<>();
  private int values;

  /**
   * @param group that of no other keys of the run
   */
  MixedPipeline(Simulation simulation, String group, int maxValueBytes) {
    Setup setup = simulation.setup;
    this.random = simulation.random;
    this.maxValueBytes = maxValueBytes;
    this.stringKeys = IntStream.range(0, STRINGS).mapToObj(i -> setup.key(group, "s" + i)).toList();
    this.listKey = setup.key(group, "list");
    this.hashKey = setup.key(group, "hash");
    this.emptyKey = setup.key(group, "empty");
  }

  /** Runs of similar commands, as applications send them, until one of the limits is reached. */
  List<Step> next(int maxCommands, int maxBytes) {
    List<Step> steps = new ArrayList<>();
    if (values == 0) {
      Collections.addAll(steps, set(anyString()), set(anyString()), push(), setFields());
    }
    for (long bytes = 0; steps.size() < maxCommands && bytes < maxBytes; ) {
      int kind = random.nextInt(14);
      for (int left = Sizes.upTo(MAX_RUN, random); left > 0 && bytes < maxBytes; left--) {
        for (Step step : draw(kind)) {
          steps.add(step);
          bytes += bytesOf(step.call.words) + bytesOf(step.expected);
        }
      }
    }
    return steps;
  }

  /** Writes to both collections, whatever they hold. The model no longer applies afterwards. */
  List<Call> lastWrites() {
    return List.of(push().call, setFields().call);
  }

  Call deletion() {
    return new Call("DEL", stringKeys, listKey, hashKey);
  }

  private static long bytesOf(List<String> words) {
    return words.stream().mapToLong(String::length).sum();
  }

  private List<Step> draw(int kind) {
    String key = anyString();
    return switch (kind) {
      case 0, 1 -> List.of(set(key));
      case 2 -> List.of(get(key));
      case 3, 4 -> List.of(get(key), expire(key));
      case 5 -> List.of(mget());
      case 6 -> List.of(list.size() > MAX_ELEMENTS ? trim() : push());
      case 7 -> List.of(hash.size() > MAX_ELEMENTS ? deleteHash() : setFields());
      case 8, 9, 10 -> List.of(random.nextBoolean() ? range() : allFields());
      case 11 -> transaction();
      case 12 -> List.of(scripted(anyOnOneKey()));
      default -> List.of(withoutData());
    };
  }

  private String anyString() {
    return stringKeys.get(random.nextInt(STRINGS));
  }

  private Step anyOnOneKey() {
    return switch (random.nextInt(5)) {
      case 0 -> set(anyString());
      case 1 -> get(anyString());
      case 2 -> range();
      case 3 -> allFields();
      default -> list.size() > MAX_ELEMENTS ? trim() : push();
    };
  }

  /** No two are equal, so a stale or misplaced one shows. */
  private String value(int maxBytes) {
    return ++values + ".".repeat(Sizes.upTo(maxBytes, random));
  }

  /** Half of the strings are within a factor of two of the longest. */
  private String longValue() {
    return value(maxValueBytes / 2) + ".".repeat(random.nextBoolean() ? maxValueBytes / 2 : 0);
  }

  private Step set(String key) {
    String value = longValue();
    strings.put(key, value);
    return new Step(new Call("SET", key, value), "OK");
  }

  private Step get(String key) {
    return new Step(new Call("GET", key), valuesOf(List.of(key)));
  }

  /** The expiry outlasts the run, whatever the clocks do. */
  private Step expire(String key) {
    return new Step(new Call("EXPIRE", key, 1L << 40), strings.containsKey(key) ? 1 : 0);
  }

  private Step mget() {
    List<String> keys = Stream.generate(this::anyString).limit(random.nextInt(2, 8)).toList();
    return new Step(new Call("MGET", keys), valuesOf(keys));
  }

  private List<String> valuesOf(List<String> keys) {
    return keys.stream().flatMap(key -> Stream.ofNullable(strings.get(key))).toList();
  }

  private List<String> elements() {
    return Stream.generate(() -> value(maxValueBytes / 8))
        .limit(Sizes.upTo(MAX_ELEMENTS, random))
        .toList();
  }

  private Step push() {
    List<String> items = elements();
    list.addAll(items);
    return new Step(new Call("RPUSH", listKey, items), list.size());
  }

  private Step trim() {
    int removed = random.nextInt(1, list.size() + 1);
    list.subList(0, removed).clear();
    return new Step(new Call("LTRIM", listKey, removed, -1), "OK");
  }

  private Step range() {
    return new Step(new Call("LRANGE", listKey, 0, -1), list);
  }

  private Step setFields() {
    int before = hash.size();
    List<String> words = new ArrayList<>();
    for (String value : elements()) {
      String field = "f" + random.nextInt(2 * MAX_ELEMENTS);
      hash.put(field, value);
      Collections.addAll(words, field, value);
    }
    return new Step(new Call("HSET", hashKey, words), hash.size() - before);
  }

  private Step deleteHash() {
    hash.clear();
    return new Step(new Call("DEL", hashKey), 1);
  }

  private Step allFields() {
    List<String> texts = new ArrayList<>();
    hash.forEach((field, value) -> Collections.addAll(texts, field, value));
    return new Step(new Call("HGETALL", hashKey), texts, false);
  }

  private List<Step> transaction() {
    List<Step> queued = Stream.generate(this::anyOnOneKey).limit(random.nextInt(1, 5)).toList();
    List<Step> steps = new ArrayList<>(List.of(new Step(new Call("MULTI"), "OK")));
    queued.forEach(step -> steps.add(new Step(step.call, "QUEUED")));
    steps.add(
        new Step(
            new Call("EXEC"),
            queued.stream().flatMap(step -> step.expected.stream()).toList(),
            queued.stream().allMatch(Step::isOrdered)));
    return steps;
  }

  private Step scripted(Step step) {
    List<String> words = step.call.words;
    Call call =
        new Call("EVAL", CALL, 1, words.get(1), words.get(0), words.subList(2, words.size()));
    return new Step(call, step.expected, step.isOrdered);
  }

  private Step withoutData() {
    String value = longValue();
    return switch (random.nextInt(4)) {
      case 0 -> new Step(new Call("BLPOP", emptyKey, 0.01));
      case 1 -> new Step(new Call("PUBLISH", emptyKey, value), 0);
      default -> new Step(new Call("ECHO", value), value);
    };
  }
}
