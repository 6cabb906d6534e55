package io.cartwheel.cluster.replica.rows;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.kit.FakeEngine;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.replica.rows.disk.StorageMetrics;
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

  private final SimulatedTime time = new SimulatedTime(1);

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
    Row overwritten = siblings.discard(siblings.context()).merge(writtenAt(3, time.wallMillis()));

    Row stored = limit(true).prune(EVENTUAL, siblings, overwritten);

    assertEquals(overwritten.siblings(), siblings.merge(stored).siblings());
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
        new StorageMetrics(new MetricRegistry(), new FakeEngine()));
  }
}
