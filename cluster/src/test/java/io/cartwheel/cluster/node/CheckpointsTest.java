package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.node.admin.Checkpoints;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointsTest {
  @TempDir Path directory;

  /** Counts how often a node was told to make a copy. */
  private static final class Maker implements Checkpoints.Maker {
    private long lastMillis;
    private boolean fails;
    private int begun;

    Maker(long lastMillis) {
      this.lastMillis = lastMillis;
    }

    @Override
    public void make(long roundMillis, boolean areAllReachable, Consumer<Boolean> done) {
      begun++;
      lastMillis = fails ? lastMillis : roundMillis;
      done.accept(!fails);
    }

    @Override
    public long lastMillis() {
      return lastMillis;
    }
  }

  private static long oldest(SimulatedCluster cluster, long ownMillis) {
    List<Long> told = new ArrayList<>();
    cluster.machine(0).node.checkpoints().oldest(ownMillis, told::add);
    cluster.await(() -> !told.isEmpty(), "the oldest copy");
    cluster.time.advanceMillis(5_000);
    assertEquals(1, told.size());
    return told.get(0);
  }

  private static boolean makeElsewhere(SimulatedCluster cluster, long roundMillis) {
    return cluster.<Boolean>call(
        done -> cluster.machine(0).node.checkpoints().makeElsewhere(roundMillis, done), "copies");
  }

  @Test
  void successIsReported_onlyIfEveryMemberHasMadeItsCopy() {
    try (SimulatedCluster cluster = new SimulatedCluster(directory, 1, 3, 2)) {
      cluster.startAll();
      Maker one = new Maker(300);
      Maker two = new Maker(700);
      cluster.machine(1).node.checkpoints().serve(one);
      assertEquals(Checkpoints.NONE, oldest(cluster, 500), "the third has none");
      cluster.machine(2).node.checkpoints().serve(two);

      assertEquals(300, oldest(cluster, 500));
      assertEquals(200, oldest(cluster, 200));
      assertEquals(0, one.begun + two.begun);

      assertTrue(makeElsewhere(cluster, 1_300));
      assertEquals(1_300, oldest(cluster, 9_000));

      two.fails = true;
      assertFalse(makeElsewhere(cluster, 2_300));
      assertEquals(1_300, oldest(cluster, 9_000));

      two.fails = false;
      cluster.machine(2).kill();
      assertFalse(makeElsewhere(cluster, 3_300));
      assertEquals(3, one.begun);
      assertEquals(1_300, oldest(cluster, 9_000), "the one that is gone has no later copy");
    }
  }
}
