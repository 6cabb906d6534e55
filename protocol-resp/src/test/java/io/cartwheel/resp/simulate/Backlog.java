package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The data of one job of {@link RemovalWorkload}, its commands, and the model that judges what is
 * left. The model knows elements by their unique texts.
 */
abstract class Backlog {
  /** With {@link RemovalRun}'s memory, a transaction holds about 400 elements. */
  private static final int SIZE = 800;

  private static final int FILLED_AT_ONCE = 100;

  final String key;
  final SplittableRandom random;

  /** The elements that the removal is about. */
  final Set<String> doomed = new LinkedHashSet<>();

  /** The elements that it must leave alone. */
  final Set<String> kept = new LinkedHashSet<>();

  /** The elements that the rival has removed. */
  final List<String> taken = new ArrayList<>();

  /** At most so many more may have been removed by a write of the rival that is in doubt. */
  int mayBeTaken;

  int serial;

  private Backlog(String key, SplittableRandom random) {
    this.key = key;
    this.random = random;
  }

  /** The kinds take turns, so that a short run has all of them. */
  static Backlog next(int number, SplittableRandom random) {
    String key = "backlog" + number;
    return switch (number % 6) {
      case 0, 3 -> new Trimmed(key, random);
      case 1 -> new Searched(key, random);
      case 2 -> new Scored(key, random);
      case 4 -> new Logged(key, random);
      default -> new Cached(key, random);
    };
  }

  abstract List<Call> filling();

  abstract Call removal();

  /** A command whose reply falls with the removal's first commit. */
  abstract Call size();

  boolean hasShrunk(Call size) {
    return Integer.parseInt(size.texts().get(0)) < SIZE;
  }

  abstract Call rivalWrite();

  abstract void onRivalWrite(Call write);

  abstract Call read();

  List<String> leftIn(Call read) {
    return read.texts();
  }

  /**
   * @param isUntouched whether the removal's error says that it has had no effect
   */
  void check(Call removal, boolean isUntouched, List<String> left) {
    Set<String> seen = new HashSet<>(left);
    seen.addAll(taken);
    List<String> lost = kept.stream().filter(element -> !seen.contains(element)).toList();
    require(lost.size() <= mayBeTaken, "has removed what it should keep: " + lost, removal);
    long gone = doomed.stream().filter(element -> !seen.contains(element)).count();
    require(!isUntouched || gone <= mayBeTaken, "has removed elements in silence", removal);
    if (removal.isAcknowledged()) {
      require(Collections.disjoint(left, doomed), "has left elements behind", removal);
      checkCount(removal, gone);
    }
  }

  final void checkCount(Call removal, long gone) {
    String reply = removal.texts().get(0);
    if (reply.matches("[0-9]+")) {
      long count = Long.parseLong(reply);
      require(count <= gone && count >= gone - mayBeTaken, "has removed " + gone, removal);
    }
  }

  final void require(boolean holds, String otherwise, Call removal) {
    if (!holds) {
      List<String> words = removal.words.subList(0, Math.min(5, removal.words.size()));
      throw new AssertionError(words + " with the reply " + removal.texts() + " " + otherwise);
    }
  }

  final void model(IntPredicate isDoomed) {
    IntStream.range(0, SIZE).forEach(i -> (isDoomed.test(i) ? doomed : kept).add("e" + i));
  }

  final List<Call> adding(String command, IntFunction<List<Object>> wordsOfElement) {
    List<Call> calls = new ArrayList<>();
    for (int from = 0; from < SIZE; from += FILLED_AT_ONCE) {
      IntStream numbers = IntStream.range(from, from + FILLED_AT_ONCE);
      calls.add(
          new Call(command, key, numbers.mapToObj(wordsOfElement).flatMap(List::stream).toList()));
    }
    return calls;
  }

  @Override
  public String toString() {
    return key;
  }

  /** A list whose rival pushes and pops at both ends. */
  private abstract static class Queue extends Backlog {
    Queue(String key, SplittableRandom random) {
      super(key, random);
    }

    abstract List<String> newItems();

    @Override
    Call size() {
      return new Call("LLEN", key);
    }

    @Override
    Call rivalWrite() {
      String end = random.nextBoolean() ? "L" : "R";
      // Items that were pushed together share a position, so only a long pop makes room for more.
      return random.nextBoolean()
          ? new Call(end + "PUSH", key, newItems())
          : new Call(end + "POP", key, random.nextBoolean() ? 3 : FILLED_AT_ONCE + 20);
    }

    @Override
    void onRivalWrite(Call write) {
      if (write.words.get(0).endsWith("PUSH")) {
        if (write.isAcknowledged()) {
          kept.addAll(write.words.subList(2, write.words.size()));
        }
      } else if (write.isAcknowledged()) {
        taken.addAll(write.texts());
      } else if (write.isUnknown()) {
        mayBeTaken += Integer.parseInt(write.words.get(2));
      }
    }

    @Override
    Call read() {
      return new Call("LRANGE", key, 0, -1);
    }
  }

  /** LTRIM. A range of ten items is kept by a rewrite, and a longer one by several transactions. */
  private static final class Trimmed extends Queue {
    private final int count = random.nextInt(5) == 0 ? 10 : 200;
    private final int first = random.nextInt(3) * (SIZE - count) / 2;

    Trimmed(String key, SplittableRandom random) {
      super(key, random);
      model(i -> i < first || i >= first + count);
    }

    @Override
    List<Call> filling() {
      return adding("RPUSH", i -> List.of("e" + i));
    }

    @Override
    Call removal() {
      int start = first - (random.nextBoolean() ? SIZE : 0);
      return new Call("LTRIM", key, start, first + count - 1 - (random.nextBoolean() ? SIZE : 0));
    }

    @Override
    List<String> newItems() {
      return List.of("new" + serial++);
    }
  }

  /** LREM of every other item. The rival pushes the same value, between two unique ones. */
  private static final class Searched extends Queue {
    private static final String VALUE = "x";
    private static final int MATCHES = SIZE / 2;

    private final int count = List.of(0, 0, MATCHES - 10, 10 - MATCHES).get(random.nextInt(4));
    private int pushed;
    private int mayBePushed;

    Searched(String key, SplittableRandom random) {
      super(key, random);
      IntStream.range(0, MATCHES).forEach(i -> kept.add("e" + 2 * i));
    }

    @Override
    List<Call> filling() {
      return adding("RPUSH", i -> List.of(i % 2 == 0 ? "e" + i : VALUE));
    }

    @Override
    Call removal() {
      return new Call("LREM", key, count, VALUE);
    }

    @Override
    List<String> newItems() {
      return List.of("new" + serial, VALUE, "new" + serial++);
    }

    @Override
    void onRivalWrite(Call write) {
      super.onRivalWrite(write);
      kept.remove(VALUE);
      boolean isPush = write.words.get(0).endsWith("PUSH");
      pushed += isPush && write.isAcknowledged() ? 1 : 0;
      mayBePushed += isPush && write.isUnknown() ? 1 : 0;
    }

    @Override
    void check(Call removal, boolean isUntouched, List<String> left) {
      super.check(new Call(removal.words), false, left);
      for (int i = 1; i < left.size(); i++) {
        boolean isPair = left.get(i).startsWith("new") && left.get(i).equals(left.get(i - 1));
        require(!isPair, "has removed the value that was pushed with " + left.get(i), removal);
      }
      int leftMatches = Collections.frequency(left, VALUE);
      int gone = MATCHES + pushed - leftMatches - Collections.frequency(taken, VALUE);
      require(!isUntouched || gone <= mayBeTaken, "has removed items in silence", removal);
      require(count == 0 || gone - mayBeTaken <= Math.abs(count), "has removed " + gone, removal);
      if (removal.isAcknowledged() && mayBePushed == 0) {
        checkCount(removal, gone);
        boolean isSated = count != 0 && removal.texts().equals(List.of("" + Math.abs(count)));
        require(isSated || leftMatches <= pushed, "has left items behind", removal);
      }
    }
  }

  /** ZREMRANGEBYSCORE. The rival removes doomed members, or moves them out of the range. */
  private static final class Scored extends Backlog {
    private final int count = random.nextInt(5) == 0 ? SIZE - 10 : 600;
    private final int first = random.nextInt(SIZE - count + 1);

    /** The member of a move that is in doubt; null if there is none. */
    private String inDoubt;

    Scored(String key, SplittableRandom random) {
      super(key, random);
      model(i -> i >= first && i < first + count);
    }

    @Override
    List<Call> filling() {
      return adding("ZADD", i -> List.of(i, "e" + i));
    }

    @Override
    Call removal() {
      return new Call("ZREMRANGEBYSCORE", key, first, "(" + (first + count));
    }

    @Override
    Call size() {
      return new Call("ZCARD", key);
    }

    @Override
    Call rivalWrite() {
      String member = "e" + (first + random.nextInt(count));
      return random.nextBoolean()
          ? new Call("ZREM", key, member)
          : new Call("ZADD", key, "XX", "CH", -1, member);
    }

    @Override
    void onRivalWrite(Call write) {
      String member = write.words.get(write.words.size() - 1);
      boolean isMove = write.words.get(0).equals("ZADD");
      if (write.texts().equals(List.of("1")) && isMove) {
        doomed.remove(member);
        kept.add(member);
      } else if (write.texts().equals(List.of("1"))) {
        taken.add(member);
      } else if (write.isUnknown()) {
        mayBeTaken++;
        inDoubt = isMove && doomed.contains(member) ? member : null;
      }
    }

    @Override
    Call read() {
      return new Call("ZRANGE", key, 0, -1);
    }

    @Override
    void check(Call removal, boolean isUntouched, List<String> left) {
      if (inDoubt != null && left.contains(inDoubt)) {
        doomed.remove(inDoubt);
      }
      super.check(removal, isUntouched, left);
    }
  }

  /** XTRIM or XADD with MAXLEN. Each entry that the rival adds may push out one more. */
  private static final class Logged extends Backlog {
    private static final String FILL =
        "for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do"
            + " redis.call('XADD', KEYS[1], '*', 'f', 'e' .. i) end";
    private static final String OWN = "own";

    private final int maxLength = random.nextInt(5) == 0 ? 20 : 200;
    private final boolean adds = random.nextBoolean();

    Logged(String key, SplittableRandom random) {
      super(key, random);
    }

    @Override
    List<Call> filling() {
      return IntStream.iterate(0, from -> from < SIZE, from -> from + FILLED_AT_ONCE)
          .mapToObj(from -> new Call("EVAL", FILL, 1, key, from, from + FILLED_AT_ONCE - 1))
          .toList();
    }

    @Override
    Call removal() {
      return adds
          ? new Call("XADD", key, "MAXLEN", maxLength, "*", "f", OWN)
          : new Call("XTRIM", key, "MAXLEN", maxLength);
    }

    @Override
    Call size() {
      return new Call("XLEN", key);
    }

    @Override
    Call rivalWrite() {
      return new Call("XADD", key, "*", "f", "new" + serial++);
    }

    @Override
    void onRivalWrite(Call write) {
      if (write.isAcknowledged()) {
        kept.add(write.words.get(4));
      }
    }

    @Override
    Call read() {
      return new Call("XRANGE", key, "-", "+");
    }

    @Override
    List<String> leftIn(Call read) {
      return read.items().stream().map(entry -> Call.texts(entry).get(2)).toList();
    }

    @Override
    void check(Call removal, boolean isUntouched, List<String> left) {
      int gone = SIZE - (int) left.stream().filter(entry -> entry.startsWith("e")).count();
      model(i -> i < gone);
      super.check(removal, isUntouched, left);
      require(left.size() >= maxLength, "has left only " + left.size() + " entries", removal);
      int own = Collections.frequency(left, OWN);
      if (removal.isAcknowledged()) {
        require(SIZE - gone + own <= maxLength, "has left entries behind", removal);
      }
      boolean isAsTold = own == (adds && removal.isAcknowledged() ? 1 : 0);
      require(isAsTold || (removal.isUnknown() && own == 1), "has added " + own, removal);
    }
  }

  /** DEL of many keys, some absent and some named twice. The rival deletes single ones. */
  private static final class Cached extends Backlog {
    private static final int KEYS = 300;

    private final List<String> keys =
        IntStream.range(0, KEYS).mapToObj(i -> key + ":" + i).toList();

    Cached(String key, SplittableRandom random) {
      super(key, random);
      IntStream.range(0, KEYS).forEach(i -> (i % 10 == 0 ? kept : doomed).add(keys.get(i)));
    }

    @Override
    List<Call> filling() {
      List<Call> calls = new ArrayList<>();
      for (int from = 0; from < KEYS; from += 50) {
        List<String> some = keys.subList(from, from + 50);
        calls.add(
            new Call("MSET", some.stream().flatMap(one -> List.of(one, one).stream()).toList()));
      }
      return calls;
    }

    @Override
    Call removal() {
      return new Call(
          random.nextBoolean() ? "DEL" : "UNLINK", doomed, key + ":absent", keys.get(1));
    }

    @Override
    Call size() {
      return new Call("EXISTS", keys.subList(0, 20));
    }

    @Override
    boolean hasShrunk(Call size) {
      return !size.texts().equals(List.of("20"));
    }

    @Override
    Call rivalWrite() {
      return new Call("DEL", keys.get(1 + 10 * random.nextInt(KEYS / 10)));
    }

    @Override
    void onRivalWrite(Call write) {
      if (write.texts().equals(List.of("1"))) {
        taken.add(write.words.get(1));
      }
      mayBeTaken += write.isUnknown() ? 1 : 0;
    }

    @Override
    Call read() {
      return new Call("KEYS", key + ":*");
    }
  }
}
