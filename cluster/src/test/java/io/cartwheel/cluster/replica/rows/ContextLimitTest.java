package io.cartwheel.cluster.replica.rows;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.kit.FakeEngine;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.replica.rows.disk.StorageMetrics;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.VectorLimit;
import io.cartwheel.cluster.version.VersionVector;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContextLimitTest {
  private static final Keyspace EVENTUAL =
      new Keyspace("", 3, 2, 2, Keyspace.Conflicts.SIBLINGS, 0, Keyspace.Fsync.NO);
  private static final Keyspace LINEARIZABLE = EVENTUAL.atLevel(Consistency.LINEARIZABLE);

  private final SimulatedTime time = new SimulatedTime(1);
  private long stableTime = Long.MAX_VALUE;

  @ParameterizedTest(name = "converged: {0}, {1} entries")
  @CsvSource({"true, 5, 2", "false, 5, 5", "false, 25, 20"})
  void oldEntries_stayUpToTheHardLimit_whileAMemberMayHoldOldRows(
      boolean isConverged, int entries, int kept) {
    VersionVector context = VersionVector.EMPTY;
    for (int actor = 1; actor <= entries; actor++) {
      context = context.join(VersionVector.of(new Dot(actor, 1), HybridClock.ofMillis(actor)));
    }

    Row pruned = limit(isConverged).prune(EVENTUAL, Row.EMPTY, new Row(context, List.of()));

    assertEquals(kept, pruned.context().size());
  }

  @Test
  void overwriteOfOldSiblings_stillReplacesThemAtAnotherSite() {
    Row siblings = writtenAt(1, 1).merge(writtenAt(2, 2));
    Row overwritten = overwrite(siblings, 3, time.wallMillis());

    Row stored = limit(true).prune(EVENTUAL, siblings, overwritten);

    assertEquals(overwritten.siblings(), siblings.merge(stored).siblings());
  }

  @Test
  void secondWrite_beforeTheFirstIsShipped_stillReplacesOldSiblingsAtAnotherSite() {
    Row siblings = writtenAt(1, 1).merge(writtenAt(2, 2));
    Row first = overwrite(siblings, 3, time.wallMillis() - 1);
    Row second = overwrite(first, 4, time.wallMillis());
    stableTime = first.latestTime() - 1;

    Row stored = limit(true).prune(EVENTUAL, first, second);

    assertEquals(second.siblings(), siblings.merge(stored).siblings());
  }

  @Test
  void secondWrite_afterTheFirstIsShipped_prunes() {
    Row first = overwrite(writtenAt(1, 1).merge(writtenAt(2, 2)), 3, time.wallMillis() - 1);
    stableTime = first.latestTime();

    Row stored = limit(true).prune(EVENTUAL, first, overwrite(first, 4, time.wallMillis()));

    assertEquals(0, stored.context().counterOf(1));
  }

  @ParameterizedTest(name = "shipped up to {0} ms")
  @CsvSource({"5, true", "5000, false"})
  void linearizableEntry_staysUntilItsSuccessorIsShipped(long stableMillis, boolean isKept) {
    Row before = overwrite(overwrite(writtenAt(1, 1), 2, 10), 3, 20);
    stableTime = HybridClock.ofMillis(stableMillis);

    Row stored = limit(true).prune(LINEARIZABLE, before, overwrite(before, 4, time.wallMillis()));

    assertEquals(isKept, stored.context().covers(new Dot(1, 1)));
  }

  private static Row overwrite(Row row, int actor, long millis) {
    return row.discard(row.context()).merge(writtenAt(actor, millis));
  }

  private static Row writtenAt(int actor, long millis) {
    return Row.of(
        new Sibling(
            new Dot(actor, 1),
            HybridClock.ofMillis(millis),
            Sibling.NO_EXPIRY,
            Sibling.STRING,
            Sibling.Form.VALUE,
            new byte[] {1},
            new RequestId(actor, 1),
            false));
  }

  private ContextLimit limit(boolean isConverged) {
    return new ContextLimit(
        new VectorLimit(2, 1_000),
        new HybridClock(time),
        () -> isConverged,
        () -> stableTime,
        new StorageMetrics(new MetricRegistry(), new FakeEngine()));
  }
}
