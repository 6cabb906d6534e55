package io.cartwheel.cluster.antientropy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.kit.FakeRing;
import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.version.HybridClock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PassedOwnersTest {
  private static final NodeName FIRST = new NodeName("n1");
  private static final NodeName SECOND = new NodeName("n2");

  private final SimulatedTime time = new SimulatedTime(1);
  private final List<String> sent = new ArrayList<>();
  private boolean hasCapacity = true;
  private final Shard.Node node =
      new Shard.Node(
          time,
          new HybridClock(time),
          new FakeRing(new NodeName("n0"), null, OneShard.KEYSPACES),
          this::send,
          ClusterThreshold.STANDARD);
  private final PassedOwners passed = new PassedOwners(List.of(shard(0), shard(1)));

  private Shard shard(int index) {
    return new Shard(new Share(index, 2), time.newLoop(), node, 1);
  }

  private boolean send(int shard, NodeName to, Message message) {
    MergeMessages.PassedOver told = (MergeMessages.PassedOver) message;
    assertEquals(told.partition() % 2, shard);
    if (hasCapacity) {
      sent.add(to + " of " + told.partition() + " at " + told.epoch());
    }
    return hasCapacity;
  }

  private void tell(int partition, NodeName owner, long epoch) {
    passed.tell(partition, owner, epoch, true);
  }

  @Test
  void owner_isToldOnceUntilItCompares() {
    for (int i = 0; i < 50; i++) {
      tell(3, FIRST, 1);
      time.advanceMillis(1);
    }
    assertEquals(List.of("n1 of 3 at 1"), sent);
    passed.onCompares(4, FIRST);
    passed.onCompares(3, SECOND);
    tell(3, FIRST, 1);
    assertEquals(1, sent.size(), "another partition, another owner");
    passed.onCompares(3, FIRST);
    tell(3, FIRST, 1);
    assertEquals(2, sent.size());
  }

  @Test
  void everyPartitionAndOwnerAndEpoch_isToldOf() {
    tell(3, FIRST, 1);
    tell(3, SECOND, 1);
    tell(4, FIRST, 1);
    tell(4, FIRST, 2);
    assertEquals(List.of("n1 of 3 at 1", "n2 of 3 at 1", "n1 of 4 at 1", "n1 of 4 at 2"), sent);
  }

  @Test
  void whatMayHaveBeenLost_isToldAgainInAWhile() {
    for (int i = 0; i < 1_000; i++) {
      tell(3, FIRST, 1);
      time.advanceMillis(1);
    }
    assertEquals(10, sent.size());
  }

  @Test
  void whoeverIsNoOwner_tellsOfEveryWrite() {
    for (int i = 0; i < 5; i++) {
      passed.tell(3, FIRST, 1, false);
    }
    assertEquals(5, sent.size());
  }

  @Test
  void whatFindsNoRoom_isSentInAMoment() {
    hasCapacity = false;
    tell(3, FIRST, 1);
    time.advanceMillis(500);
    hasCapacity = true;
    tell(3, FIRST, 1);
    assertEquals(List.of(), sent);
    time.advanceMillis(50);
    assertEquals(List.of("n1 of 3 at 1"), sent);
    time.advanceMillis(500);
    assertEquals(1, sent.size());
  }

  @Test
  void whatIsOwed_isForgottenWhereItsOwnerComparesOrIsGone() {
    hasCapacity = false;
    tell(3, FIRST, 1);
    tell(4, SECOND, 1);
    passed.onCompares(3, FIRST);
    passed.onUnreachable(SECOND);
    hasCapacity = true;
    time.advanceMillis(500);
    assertEquals(List.of(), sent);
  }
}
