package io.cartwheel.cluster.handoff;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.kit.FakeRing;
import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.kit.Unbounded;
import io.cartwheel.cluster.message.MergeMessages.Merge;
import io.cartwheel.cluster.message.MergeMessages.Merged;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.replica.ReplicaPieces;
import io.cartwheel.cluster.replica.hints.HintBudget;
import io.cartwheel.cluster.replica.hints.Hints;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Row;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The hints of one shard over real rows; the test plays the nodes that they are for. */
class HintDispatcherTest {
  private static final NodeName SELF = new NodeName("a");
  private static final NodeName B = new NodeName("b");
  private static final NodeName C = new NodeName("c");

  private final OneShard shard = new OneShard(3);
  private final FakeRing ring =
      new FakeRing(SELF, FakeRing.table(1, List.of(SELF, B)), OneShard.KEYSPACES);
  private final Map<Merge, NodeName> sent = new LinkedHashMap<>();
  private final Shard part = shard.in(ring, this::send);
  private final HintBudget budget =
      new HintBudget(1L << 30, Unbounded.memory(), shard.time, new MetricRegistry());
  private final Hints hints = ReplicaPieces.hints(shard, part, budget);
  private final HandoffShard handoff =
      new HandoffShard(new HandoffPorts(part, shard.rows, shard.walker, hints, budget), 60_000);

  private boolean send(int index, NodeName to, Message message) {
    sent.put((Merge) message, to);
    return true;
  }

  private void start() {
    shard.loop.execute(handoff::start);
    shard.time.advanceMillis(50);
  }

  private void reach(NodeName peer) {
    ring.reachable.add(peer);
    shard.loop.execute(() -> handoff.onReachability(peer, true));
    shard.time.advanceMillis(50);
  }

  private void write(String name, String value) {
    Key key = OneShard.key(name);
    shard.loop.execute(() -> shard.tryUpdate(key, row -> shard.overwritten(row, value), () -> {}));
    shard.time.advanceMillis(5);
  }

  /** Writes a row, and keeps it for {@link #B}. */
  private void keep(String name, String value) {
    write(name, value);
    Key key = OneShard.key(name);
    shard.loop.execute(() -> shard.rows.read(key, row -> hints.add(B, key, row.row())));
    shard.time.advanceMillis(5);
  }

  private void answer(Merge merge, boolean isOwner) {
    NodeName from = sent.get(merge);
    Merged stored = new Merged(merge.id(), false, isOwner, List.of(), false, Row.EMPTY);
    shard.loop.execute(() -> part.calls().onReply(from, stored));
    shard.time.advanceMillis(20);
  }

  private List<Merge> sentTo(NodeName peer) {
    List<Merge> to = new ArrayList<>();
    sent.forEach((merge, target) -> to.addAll(target.equals(peer) ? List.of(merge) : List.of()));
    return to;
  }

  private boolean isKept(NodeName target, String name) {
    return hints.table().contains(target, OneShard.key(name));
  }

  @Test
  void row_goesToItsTarget_andItsHintGoesOnceThatHasItOnItsDisk() {
    start();
    keep("k", "v");
    assertEquals(List.of(), sentTo(B), "it cannot be reached");
    reach(B);
    Merge merge = sentTo(B).get(0);
    assertTrue(merge.toDisk());
    assertTrue(isKept(B, "k"));
    answer(merge, true);
    assertFalse(isKept(B, "k"));
    assertEquals("v", OneShard.text(shard.onDisk(OneShard.key("k"))), "this node owns it, too");
  }

  @Test
  void rowThatOthersOwn_goesWithItsLastHint() {
    ring.table = FakeRing.table(1, List.of(B, C));
    start();
    write("k", "v");
    reach(B);
    answer(sentTo(B).get(0), true);
    assertFalse(shard.onDisk(OneShard.key("k")).isAbsent(), "nobody has brought it to c yet");
    reach(C);
    answer(sentTo(C).get(0), true);
    assertTrue(shard.onDisk(OneShard.key("k")).isAbsent());
  }

  @Test
  void whoeverDoesNotHoldItAsAnOwner_isSentItAgain() {
    start();
    keep("k", "v");
    reach(B);
    answer(sentTo(B).get(0), false);
    assertTrue(isKept(B, "k"));
    shard.time.advanceMillis(1_000);
    assertEquals(2, sentTo(B).size());
  }

  @Test
  void rowThatHasChangedSinceItWasSent_isSentAgain() {
    start();
    keep("k", "old");
    reach(B);
    write("k", "new");
    answer(sentTo(B).get(0), true);
    assertTrue(isKept(B, "k"));
    shard.time.advanceMillis(2_000);
    Merge again = sentTo(B).get(sentTo(B).size() - 1);
    assertEquals("new", new String(again.row().sibling(0).value(), UTF_8));
    answer(again, true);
    assertFalse(isKept(B, "k"));
  }

  @Test
  void noMoreThanAWindowOfRows_isUnderWayAtOnce() {
    start();
    for (int i = 0; i < HintDispatcher.WINDOW + 40; i++) {
      keep("k" + i, "v");
    }
    reach(B);
    assertEquals(HintDispatcher.WINDOW, sentTo(B).size());
    answer(sentTo(B).get(0), true);
    assertEquals(HintDispatcher.WINDOW + 1, sentTo(B).size());
  }

  @Test
  void largeRow_keepsNobodyWaitingBehindIt() {
    start();
    keep("large", "v".repeat((int) HintDispatcher.LARGE_BYTES + 1));
    for (int i = 0; i < 20; i++) {
      keep("k" + i, "v");
    }
    reach(B);
    assertEquals(21, sentTo(B).size());
    for (Merge merge : sentTo(B)) {
      if (merge.row().sizeBytes() < HintDispatcher.LARGE_BYTES) {
        answer(merge, true);
      }
    }
    assertEquals(1, hints.table().count(B));
  }

  @Test
  void whilePaused_nothingIsSent() {
    start();
    keep("k", "v");
    shard.loop.execute(() -> handoff.pause(true));
    reach(B);
    shard.time.advanceMillis(3_000);
    assertEquals(List.of(), sentTo(B));
    shard.loop.execute(() -> handoff.pause(false));
    shard.time.advanceMillis(50);
    assertEquals(1, sentTo(B).size());
  }

  @Test
  void whatWasUnderWayWhenTheTargetWent_isSentOnceMore() {
    start();
    keep("k", "v");
    reach(B);
    ring.reachable.remove(B);
    shard.loop.execute(() -> handoff.onReachability(B, false));
    shard.time.advanceMillis(50);
    answer(sentTo(B).get(0), true);
    assertTrue(isKept(B, "k"), "who answers a question of before may have lost it since");
    reach(B);
    assertEquals(2, sentTo(B).size());
  }
}
