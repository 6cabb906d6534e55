package io.cartwheel.conformance.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.injection.FakeTime;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A machine whose clock is set wrong, among others that are right: libfaketime shows it to a node.
 */
@Timeout(120)
@Tag("long")
@Tag("faults")
class WrongClockTest {
  private static final long TOLERANCE_MILLIS = 2_000;
  private static final long TTL_MILLIS = 5_000;
  private static final int WRONG = 1;

  @Test
  void twentySecondsAheadOrBehind_moveNoTimeToLive_andAreNamed() throws IOException {
    try (FaultyCluster faulty = FaultyCluster.prepare(3, "cartwheel.clock.tolerance=2s")) {
      TestNode wrong = faulty.node(WRONG);
      FakeTime.setClock(wrong, "+20s");
      faulty.startAll();
      check(faulty, 20_000, "ahead of");
      wrong.kill();
      FakeTime.setClock(wrong, "-20s");
      wrong.start().awaitServing();
      faulty.awaitReachable(3);
      check(faulty, -20_000, "behind");
    }
  }

  @Test
  void aYearAheadOrBehindAtTheStart_isOutvoted() throws IOException {
    try (FaultyCluster faulty = FaultyCluster.prepare(3, "cartwheel.clock.tolerance=2s")) {
      TestNode wrong = faulty.node(WRONG);
      FakeTime.setClock(wrong, "+365d");
      faulty.startAll();
      check(faulty, TimeUnit.DAYS.toMillis(365), "ahead of");
      wrong.kill();
      FakeTime.setClock(wrong, "-365d");
      wrong.start().awaitServing();
      faulty.awaitReachable(3);
      check(faulty, -TimeUnit.DAYS.toMillis(365), "behind");
    }
  }

  private static void check(FaultyCluster faulty, long aheadMillis, String words)
      throws IOException {
    TestNode wrong = faulty.node(WRONG);
    for (TestNode node : faulty.cluster().nodes()) {
      Await.quietly(
          node.port() + " sees the wrong clock",
          30_000,
          () -> Math.abs(ahead(wrong, node) - aheadMillis) < TOLERANCE_MILLIS);
      Await.quietly(
          node.port() + " warns",
          30_000,
          () -> node.log().contains(" ms " + words + " cluster time, more than clock.tolerance"));
    }
    for (TestNode at : faulty.cluster().nodes()) {
      String key = "k" + at.port() + words;
      long begun = System.nanoTime();
      try (RawClient client = new RawClient(at.port())) {
        assertEquals("+OK", client.ask("SET", key, "v", "PX", Long.toString(TTL_MILLIS)));
      }
      for (TestNode reader : faulty.cluster().nodes()) {
        checkTimeToLive(reader, key, begun);
      }
    }
  }

  /** As little has passed of it as can have, and as much; within the tolerance. */
  private static void checkTimeToLive(TestNode reader, String key, long begunNanos)
      throws IOException {
    try (RawClient client = new RawClient(reader.port())) {
      long left = Long.parseLong(client.ask("PTTL", key).substring(1));
      long passed = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
      assertTrue(left <= TTL_MILLIS + TOLERANCE_MILLIS, left + " ms are left");
      assertTrue(
          left >= TTL_MILLIS - passed - TOLERANCE_MILLIS, left + " ms are left after " + passed);
    }
  }

  /** By how much the clock of one node is ahead, as another says. */
  private static long ahead(TestNode of, TestNode seenBy) throws IOException {
    try (RawClient client = new RawClient(seenBy.port())) {
      String nodes = RawClient.text(client.call("RING", "NODES"));
      Matcher line =
          Pattern.compile("resp=\\S*:" + of.port() + " .* clock-ahead-ms=(-?\\d+)").matcher(nodes);
      return line.find() ? Long.parseLong(line.group(1)) : 0;
    }
  }
}
