package io.cartwheel.cluster.membership.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.message.Control.ClockReading;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.NodeNames;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class SlowPeersTest {
  private static final long MILLI = 1_000_000;
  private static final List<NodeName> NAMES = Stream.of("a", "b", "c").map(NodeName::new).toList();

  private final SlowPeers peers = new SlowPeers(200 * MILLI);
  private final SplittableRandom random = new SplittableRandom(1);
  private long nowNanos;
  private List<NodeName> slow = List.of();
  private int changes;

  @Test
  void peerThatKeepsAnsweringLate_isSlowUntilItRecovers() {
    rounds(20, peer -> 1);
    rounds(6, peer -> peer == 0 ? 100 : 1);
    assertEquals(NAMES.subList(0, 1), slow);

    rounds(14, peer -> 1);
    assertEquals(List.of(), slow);
  }

  @Test
  void delayAroundTheLimit_changesTheVerdictOnce() {
    rounds(20, peer -> 1);
    rounds(2_000, peer -> peer == 0 ? random.nextInt(5, 16) : 1);

    assertEquals(1, changes);
  }

  @Test
  void distance_uniformLoad_andOnePause_makeNoPeerSlow() {
    rounds(100, peer -> peer == 0 ? 80 : 1);
    rounds(2, peer -> peer == 0 ? 900 : 1);
    rounds(7_000, peer -> (peer == 0 ? 80 : 1) + random.nextInt(150));

    assertEquals(0, changes);
  }

  private void rounds(int count, IntUnaryOperator roundTripMillis) {
    for (int round = 0; round < count; round++) {
      nowNanos += 200 * MILLI;
      for (int i = 0; i < NAMES.size(); i++) {
        peers.onHeartbeat(
            NAMES.get(i),
            new ClockReading(0, 0, nowNanos, 0, null),
            nowNanos + roundTripMillis.applyAsInt(i) * MILLI);
      }
      peers.judge(new NodeNames(NAMES));
      List<NodeName> verdict = NAMES.stream().filter(peers::isSlow).toList();
      changes += verdict.equals(slow) ? 0 : 1;
      slow = verdict;
    }
  }
}
