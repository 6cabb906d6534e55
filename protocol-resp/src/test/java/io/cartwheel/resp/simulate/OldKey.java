package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A key that is on all disks, and a change of it that is stored in several steps and may be cut
 * short by a power loss.
 *
 * @param read returns {@code before} without the change, and {@code after} with it
 */
@NullMarked
record OldKey(Call fill, Call change, Call read, List<String> before, List<String> after) {
  /** So many long elements exceed a slice of a commit record. */
  private static final int LONG_ELEMENTS = 90;

  private static final String PADDING = "x".repeat(2_000);

  /**
   * @param removed how many short items go; enough of them make the trim store the others again
   */
  static OldKey trimmedList(int removed) {
    List<String> kept = longElements();
    List<String> all = concat(numbered(removed, i -> "e" + i), kept);
    return new OldKey(
        new Call("RPUSH", "old:list", all),
        new Call("LTRIM", "old:list", -LONG_ELEMENTS, -1),
        new Call("LRANGE", "old:list", 0, -1),
        all,
        kept);
  }

  /** The item may end up in both lists, but not in neither. */
  static OldKey movedItem() {
    String both =
        "return {redis.call('LINDEX', KEYS[1], 0) or redis.call('LINDEX', KEYS[2], 0) or nil}";
    return new OldKey(
        new Call("RPUSH", "old:waiting", PADDING),
        new Call("LMOVE", "old:waiting", "old:taken", "LEFT", "RIGHT"),
        new Call("EVAL", both, 2, "old:waiting", "old:taken"),
        List.of(PADDING),
        List.of(PADDING));
  }

  /** The other changes; each can be drawn once. */
  static List<OldKey> others() {
    return List.of(storedSet(), overwrittenFields(), editedString());
  }

  private static OldKey storedSet() {
    List<String> members = longElements();
    return new OldKey(
        new Call("SADD", "old:set", members),
        new Call("SUNIONSTORE", "old:set", "old:set"),
        new Call("SMEMBERS", "old:set"),
        members,
        members);
  }

  private static OldKey overwrittenFields() {
    List<String> fields = numbered(LONG_ELEMENTS, i -> "f" + i);
    return new OldKey(
        new Call("HSET", "old:hash", withValue(fields, "old")),
        new Call("HSET", "old:hash", withValue(fields, PADDING)),
        new Call("HKEYS", "old:hash"),
        fields,
        fields);
  }

  private static OldKey editedString() {
    return new OldKey(
        new Call("SET", "old:string", PADDING),
        new Call("APPEND", "old:string", "new"),
        new Call("GET", "old:string"),
        List.of(PADDING),
        List.of(PADDING + "new"));
  }

  /**
   * A transaction "can be lost in part", so any mixture of the two states will do. But what both
   * have in common is old, and must be there.
   *
   * @param isDurable whether the whole change must have survived
   */
  void check(boolean isDurable) {
    Set<String> left = new HashSet<>(read.texts());
    Set<String> old = new HashSet<>(before);
    List<String> lost =
        after.stream()
            .filter(element -> (isDurable || old.contains(element)) && !left.contains(element))
            .toList();
    Set<String> foreign = new HashSet<>(left);
    after.forEach(foreign::remove);
    if (!isDurable) {
      foreign.removeAll(old);
    }
    if (left.isEmpty() || !lost.isEmpty() || !foreign.isEmpty()) {
      throw new AssertionError(
          "after a power loss during %s (%s), %s has %d elements, lacks %d, and has %d too many"
              .formatted(
                  change.words.get(0),
                  change.outcome,
                  read.words,
                  left.size(),
                  lost.size(),
                  foreign.size()));
    }
  }

  private static List<String> longElements() {
    return numbered(LONG_ELEMENTS, i -> i + PADDING);
  }

  private static List<String> numbered(int count, IntFunction<String> element) {
    return IntStream.range(0, count).mapToObj(element).toList();
  }

  private static List<String> withValue(List<String> fields, String value) {
    return fields.stream().flatMap(field -> Stream.of(field, value)).toList();
  }

  private static List<String> concat(List<String> first, List<String> second) {
    List<String> both = new ArrayList<>(first);
    both.addAll(second);
    return both;
  }
}
