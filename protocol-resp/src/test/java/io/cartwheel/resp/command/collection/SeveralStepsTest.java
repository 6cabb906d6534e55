package io.cartwheel.resp.command.collection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.request.Failure;
import io.cartwheel.resp.fake.Console;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands that take several steps, and what may happen between two of them. */
@Tag("slow")
class SeveralStepsTest {
  /** More than one step changes. */
  private static final int MANY = 33_000;

  /** RENAME first tries one step, and then a transaction, which holds no more than a step here. */
  private static final int ATOMIC_TRIES = 2;

  private static final String AFTER_STEPS = "; earlier steps of the command have taken effect\r\n";

  private final Console console = new Console();

  private static String numbers(int count, IntFunction<String> words) {
    return IntStream.range(0, count).mapToObj(words).collect(Collectors.joining(" "));
  }

  private void fillList() {
    assertEquals(":33000\r\n", console.line("RPUSH {t}a " + numbers(MANY, Integer::toString)));
  }

  private List<String> items(String line) {
    return console
        .line(line)
        .lines()
        .filter(part -> !part.startsWith("*") && !part.startsWith("$"))
        .toList();
  }

  private void assertAllNumbers(String line) {
    assertEquals(numbers(MANY, Integer::toString), String.join(" ", items(line)));
  }

  private void beforeStep(int number, Runnable task) {
    int[] steps = {0};
    console.faults.beforeWrite =
        request -> {
          if (++steps[0] == number) {
            task.run();
          }
        };
  }

  private void failStep(int number, boolean mayTakeEffect) {
    beforeStep(
        number,
        () -> console.faults.fail("{t}a", new Failure.NoQuorum(1, 2, 1000, mayTakeEffect), 1));
  }

  @AfterEach
  void noSnapshotIsLeft() {
    assertEquals(0, console.coordinator.snapshots());
  }

  @Test
  void slicesKeepTheOptionsAndAddUp_andPagesGoBackwardsToo() {
    console.line("ZADD z 0.5 7");
    assertEquals(":33000\r\n", console.line("ZADD z GT ch " + numbers(MANY, i -> i + " " + i)));
    assertEquals(
        numbers(5_000, i -> (MANY - 2 - i) + " " + (MANY - 2 - i)),
        String.join(" ", items("ZREVRANGE z 1 5000 WITHSCORES")));
    assertEquals(":33000\r\n", console.line("ZREM z none " + numbers(MANY, Integer::toString)));
  }

  @Test
  void aWrongWordInTheLastSlice_isFoundBeforeTheFirst() {
    assertEquals(
        "-ERR value is not a valid float\r\n",
        console.line("ZADD z " + numbers(MANY, i -> "1 " + i) + " x y"));
    assertEquals(":0\r\n", console.line("EXISTS z"));
  }

  @Test
  void popThatFailsHalfway_answersWhatItHasTaken_unlessSomethingMayBeLost() {
    fillList();
    failStep(3, false);
    assertEquals(
        numbers(2 * Step.SLICE, Integer::toString), String.join(" ", items("LPOP {t}a 30000")));
    failStep(2, true);
    assertTrue(console.line("LPOP {t}a 15000").endsWith(AFTER_STEPS));
  }

  @Test
  void renameThatFailsHalfway_leavesItsSourceWhole_andCanBeRepeated() {
    fillList();
    console.line("PEXPIRE {t}a 5000");
    failStep(ATOMIC_TRIES + 5, true);
    assertTrue(console.line("RENAME {t}a {t}b").endsWith(AFTER_STEPS));
    assertEquals(":0\r\n", console.line("RENAMENX {t}a {t}b"));
    assertEquals("+OK\r\n", console.line("RENAME {t}a {t}b"));
    assertAllNumbers("LRANGE {t}b 0 -1");
    assertEquals(":5000\r\n", console.line("PTTL {t}b"));
    assertEquals(":0\r\n", console.line("EXISTS {t}a"));
  }

  @Test
  void renameWhoseDestinationIsReplacedHalfway_deletesNothing() {
    fillList();
    beforeStep(
        ATOMIC_TRIES + 4,
        () -> {
          console.clock.advance(1);
          console.line("DEL {t}b");
          console.line("RPUSH {t}b other");
        });
    assertTrue(console.line("RENAME {t}a {t}b").startsWith("-ERR the destination was deleted"));
    assertEquals(List.of("other"), items("LRANGE {t}b 0 -1"));
    assertAllNumbers("LRANGE {t}a 0 -1");
  }

  @Test
  void searchThatFailsHalfway_showsNoPartOfItsAnswer() {
    console.line("RPUSH {t}a" + " v".repeat(70_000));
    failStep(2, false);
    assertEquals(
        "-NOQUORUM 1 of 2 replicas answered in 1000 ms\r\n", console.line("LPOS {t}a v COUNT 0"));
  }

  @Test
  void renameBesideARemoval_leavesNoHiddenStringBehind() {
    Console otherSide = new Console();
    otherSide.coordinator.restartAs(2L << 32);
    otherSide.line("SET {t}a hidden");
    fillList();
    console.coordinator.learnFrom(otherSide.coordinator);
    beforeStep(ATOMIC_TRIES + 4, () -> console.line("LPOP {t}a"));

    assertEquals("+OK\r\n", console.line("RENAME {t}a {t}b"));

    assertAllNumbers("LRANGE {t}b 0 -1");
    assertEquals("+none\r\n", console.line("TYPE {t}a"));
  }

  @Test
  void copyShowsOneMoment() {
    fillList();
    beforeStep(4, () -> console.line("LTRIM {t}a 10 -10"));
    assertEquals(":1\r\n", console.line("COPY {t}a {t}b"));
    assertAllNumbers("LRANGE {t}b 0 -1");
  }

  @Test
  void restoreGoesInSlices_andStopsIfItsKeyIsDeleted() {
    fillList();
    String bulk = console.line("DUMP {t}a");
    String payload = bulk.substring(bulk.indexOf('\n') + 1, bulk.length() - 2);
    assertEquals("+OK\r\n", console.run("RESTORE", "b", "5000", payload));
    assertAllNumbers("LRANGE b 0 -1");
    assertEquals(":5000\r\n", console.line("PTTL b"));
    beforeStep(2, () -> console.line("DEL b"));
    assertTrue(console.run("RESTORE", "b", "0", payload, "REPLACE").endsWith(AFTER_STEPS));
    assertEquals(":0\r\n", console.line("EXISTS b"));
  }

  @Test
  void rename_overwritesWhatIsWrittenAheadOfItsSlices() {
    console.line("HSET {t}a " + numbers(17_000, i -> i + " 1000"));
    String last = items("HKEYS {t}a").get(16_999);
    beforeStep(
        ATOMIC_TRIES + 4,
        () -> assertEquals(":1\r\n", console.line("HINCRBY {t}b " + last + " 1")));
    assertEquals("+OK\r\n", console.line("RENAME {t}a {t}b"));
    assertEquals(List.of("1000"), items("HGET {t}b " + last));
  }

  @Test
  void trimOfAll_leavesNoOldItem_whateverIsPushedMeanwhile() {
    console.line("RPUSH l" + " old".repeat(Step.SLICE + 10));
    beforeStep(2, () -> console.line("LPUSH l new"));
    assertEquals("+OK\r\n", console.line("LTRIM l 1 0"));
    assertEquals(List.of(), items("LRANGE l 0 -1"));
  }
}
