package io.cartwheel.cluster.handoff;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.kit.FakeRing;
import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.kit.Unbounded;
import io.cartwheel.cluster.message.MergeMessages.Merge;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.StreamMessages.Taken;
import io.cartwheel.cluster.replica.ReplicaPieces;
import io.cartwheel.cluster.replica.hints.HintBudget;
import io.cartwheel.cluster.replica.hints.Hints;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.PartitionTable.Entry;
import io.cartwheel.cluster.ring.PartitionTable.Placing;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.shard.ShardService;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** One shard that gives away a partition with one row; the test plays the other nodes. */
class OwnershipShardTest {
  private static final NodeName SELF = new NodeName("a");
  private static final NodeName B = new NodeName("b");
  private static final NodeName C = new NodeName("c");
  private static final NodeName D = new NodeName("d");
  private static final Key KEY = OneShard.key("k");

  /** Both owners are to be replaced. */
  private static final Placing PLAN = new Placing(1, D, List.of(D, C));

  /** This node gives its place to C. */
  private static final Entry OWN_STEP = new Entry(2, List.of(B, SELF), List.of(B, C), PLAN);

  /** What B has announced across a network partition: it has the same epoch, and wins. */
  private static final Entry RIVAL_STEP = new Entry(2, List.of(B, SELF), List.of(D, SELF), PLAN);

  private final OneShard shard = new OneShard(3);
  private final FakeRing ring =
      new FakeRing(SELF, new PartitionTable(List.of(OWN_STEP)), OneShard.KEYSPACES);
  private final SortedMap<NodeName, Message.Request> sent = new TreeMap<>();
  private final Shard shared = shard.in(ring, this::send);
  private final HintBudget budget =
      new HintBudget(1L << 30, Unbounded.memory(), shard.time, new MetricRegistry());
  private final Hints hints = ReplicaPieces.hints(shard, shared, budget);
  private final HandoffPorts ports =
      new HandoffPorts(shared, shard.rows, shard.walker, hints, budget);
  private final List<ShardService> parts =
      List.of(
          new HandoffShard(ports, 60_000),
          new OwnershipShard(
              ports,
              ReplicaPieces.ranges(shard),
              (partition, step, epoch, directory, write) -> write.run(),
              new GatewayWait(shared, (members, done) -> {})));

  private boolean send(int index, NodeName to, Message message) {
    sent.put(to, (Message.Request) message);
    return true;
  }

  private void onLoop(Runnable task, long thenMillis) {
    shard.loop.execute(task);
    shard.time.advanceMillis(thenMillis);
  }

  private void start(NodeName... reachable) {
    ring.reachable.addAll(List.of(reachable));
    onLoop(() -> shard.tryUpdate(KEY, row -> shard.overwritten(row, "v"), () -> {}), 5);
    onLoop(() -> parts.forEach(ShardService::start), 500);
  }

  private void learn(Entry entry) {
    ring.learn(0, entry);
    assertEquals(entry, ring.table.entry(0));
    onLoop(() -> parts.forEach(ShardService::onRing), 50);
  }

  private void acknowledge(NodeName from) {
    Taken stored = new Taken(sent.get(from).id());
    onLoop(() -> shared.calls().onReply(from, stored), 500);
  }

  @Test
  void step_isMadeOnceTheTakerHasAllRows() {
    start(B, C, D);
    assertEquals(OWN_STEP, ring.table.entry(0));

    acknowledge(C);

    assertEquals(List.of(B, C), ring.table.entry(0).committed());
  }

  @Test
  void start_readsNoRowsOfAPartitionThatThisNodeOwnsInEveryKeyspace() {
    ring.table = FakeRing.table(1, List.of(SELF, B));
    start(B);
    assertEquals(1, shard.engine.walked, "only the step to the end of the empty table of hints");
  }

  @Test
  void start_handsOnTheRowsOfOtherOwners() {
    ring.table = FakeRing.table(1, List.of(B, C));
    start(B, C);
    shard.time.advanceMillis(2 * HintDispatcher.SOON_MILLIS);
    assertEquals(Set.of(B, C), sent.keySet());
  }

  @Test
  void foreignRows_areSearchedInTheWalkersTurn() {
    ring.table = FakeRing.table(1, List.of(SELF, B));
    start(B, C);
    shard.walker.hold();
    ring.table = FakeRing.table(1, List.of(B, C));
    onLoop(() -> parts.forEach(ShardService::onRing), 500);
    shard.time.advanceMillis(2 * HintDispatcher.SOON_MILLIS);
    assertEquals(Set.of(), sent.keySet());

    onLoop(shard.walker::release, 500 + 2 * HintDispatcher.SOON_MILLIS);

    assertEquals(Set.of(B, C), sent.keySet());
  }

  @Test
  void rowsOfAGivenPartition_areDroppedInTheWalkersTurn() {
    start(B, C, D);
    shard.walker.hold();
    acknowledge(C);
    onLoop(() -> parts.forEach(ShardService::onRing), 500);
    assertEquals("v", OneShard.text(shard.onDisk(KEY)));

    onLoop(shard.walker::release, 500);

    assertTrue(shard.onDisk(KEY).isAbsent());
  }

  /** C gets no writes under the rival's step, so as an owner it would lack them. */
  @Test
  void stepThatIsOverruledWithinItsEpoch_isGivenUp() {
    start(B, C, D);

    learn(RIVAL_STEP);
    acknowledge(C);

    assertEquals(RIVAL_STEP, ring.table.entry(0));
    assertEquals("v", OneShard.text(shard.onDisk(KEY)));
  }

  @Test
  void hintForTheTakerOfAnOverruledStep_isWithdrawn() {
    start();
    onLoop(() -> shard.rows.read(KEY, row -> hints.add(C, KEY, row.row())), 5);
    assertTrue(hints.table().contains(C, KEY));

    learn(RIVAL_STEP);

    assertFalse(hints.table().contains(C, KEY));
  }

  /**
   * A member's old table made it take itself for the former node of its name. Its acknowledgement
   * of a write has counted toward W.
   */
  @Test
  void newcomerThatWasTakenForAMember_handsOnWhatItGot() {
    storeAsOwnerThenLearn(MemberState.Status.WAITING);

    assertEquals(Set.of(B, C), sent.keySet());
    sent.values().forEach(merge -> assertEquals("v", OneShard.text(((Merge) merge).row())));
  }

  /** Its rows may have been deleted long ago. */
  @Test
  void removedNode_handsOnNothing() {
    storeAsOwnerThenLearn(MemberState.Status.GONE);

    assertEquals(Map.of(), sent);
  }

  private void storeAsOwnerThenLearn(MemberState.Status status) {
    ring.table = FakeRing.table(1, List.of(SELF, B));
    start(B, C);
    ring.ownStatus = status;
    learn(new Entry(2, B, List.of(B, C), List.of(B, C)));
    shard.time.advanceMillis(2 * HintDispatcher.SOON_MILLIS);
  }
}
