package io.cartwheel.cluster.antientropy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.kit.FakeFreshness;
import io.cartwheel.cluster.kit.FakeRing;
import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.membership.health.PeerReports;
import io.cartwheel.cluster.message.ExchangeMessages.ChildrenCompared;
import io.cartwheel.cluster.message.ExchangeMessages.CompareChildren;
import io.cartwheel.cluster.message.ExchangeMessages.CompareRoots;
import io.cartwheel.cluster.message.ExchangeMessages.CompareRows;
import io.cartwheel.cluster.message.ExchangeMessages.RootsCompared;
import io.cartwheel.cluster.message.ExchangeMessages.RowsCompared;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.MergeMessages.Merge;
import io.cartwheel.cluster.message.MergeMessages.Merged;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.StaleEpoch;
import io.cartwheel.cluster.replica.ReplicaService;
import io.cartwheel.cluster.replica.hashtree.HashTree;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.stream.RateLimit;
import io.cartwheel.cluster.stream.StreamMeter;
import io.cartwheel.cluster.stream.StreamPorts;
import io.cartwheel.cluster.stream.StreamQueue;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One exchange over real rows; the test plays the peer. */
class ExchangeTest {
  private static final NodeName SELF = new NodeName("a");
  private static final NodeName PEER = new NodeName("b");
  private static final int SILENCE_MILLIS = 2_000;
  private static final Key KEY = OneShard.key("k");

  private final OneShard shard = new OneShard(11);
  private final FakeRing ring = new FakeRing(SELF, table(1), OneShard.KEYSPACES);
  private final List<Message> sent = new ArrayList<>();
  private boolean canSend = true;
  private final Shard part = shard.in(ring, (index, to, message) -> canSend && sent.add(message));
  private final ReplicaService replica = shard.service(part, new FakeFreshness());
  private final ReplicaSyncState replicas =
      new ReplicaSyncState(
          List.of(part),
          new PeerReports(),
          new ShardSyncState.Settings(1, 150, 800, false, null),
          () -> {});
  private final ShardSyncState freshness = replicas.ofShard(0);
  private final Conversation conversation =
      new Conversation(
          new RepairPorts(
              part,
              replica,
              replicas,
              new StreamQueue(
                  new StreamPorts(
                      part,
                      replica.rows(0),
                      replica.ranges(0),
                      replica.hints(0),
                      new StreamMeter(1, shard.time, new MetricRegistry()),
                      new RateLimit(shard.time),
                      new StreamPorts.Settings(1 << 20, SILENCE_MILLIS, 30_000))),
              shard.time.newRandom()),
          new RepairSettings(60_000, SILENCE_MILLIS, 30_000),
          new RepairMetrics(new MetricRegistry()),
          PEER);
  private final List<Exchange.End> ends = new ArrayList<>();

  private static PartitionTable table(long epoch) {
    return FakeRing.table(epoch, List.of(SELF, PEER));
  }

  @BeforeEach
  void storeARow() {
    ring.reachable.add(PEER);
    replica.start();
    shard.loop.execute(() -> {
      freshness.onRing();
      replica
          .rows(0)
          .update(
              List.of(KEY),
              rows -> List.of(shard.overwritten(StoredRow.ABSENT, "v")),
              Durability.BUFFERED,
              () -> {});
    });
    shard.time.advanceMillis(1_000);
  }

  private void begin() {
    shard.loop.execute(
        () -> new Exchange(conversation, freshness, List.of(0), any -> false, ends::add).start());
    shard.time.settle();
  }

  /** The last message, which is to be of this type. */
  private <M extends Message> M asked(Class<M> type) {
    return type.cast(sent.get(sent.size() - 1));
  }

  private void answer(Message.Reply reply) {
    shard.loop.execute(() -> part.calls().onReply(PEER, reply));
    shard.time.advanceMillis(100);
  }

  @Test
  void equalRoots_completeItWithOneQuestion() {
    begin();
    answer(new RootsCompared(asked(CompareRoots.class).id(), List.of(), List.of()));
    assertEquals(List.of(Exchange.End.COMPLETE), ends);
    assertEquals(1, sent.size());
    assertTrue(freshness.isCurrent(0));
  }

  /** The replica may have missed a write while the peer finds that the roots differ. */
  private void missAndDiffer() {
    shard.loop.execute(() -> freshness.onMissed(0));
    answer(new RootsCompared(asked(CompareRoots.class).id(), List.of(0), List.of()));
  }

  @Test
  void partitionThatMissesAWriteBeforeItsTurn_beginsAnew_andCounts() {
    begin();
    missAndDiffer();
    answer(new RootsCompared(asked(CompareRoots.class).id(), List.of(), List.of()));
    assertEquals(List.of(Exchange.End.COMPLETE), ends);
    assertTrue(freshness.isCurrent(0));
  }

  @Test
  void partitionThatMissesWritesAllTheTime_isExchangedAllTheSame_butDoesNotCount() {
    begin();
    missAndDiffer();
    missAndDiffer();
    answer(new ChildrenCompared(asked(CompareChildren.class).id(), List.of(), List.of()));
    assertEquals(List.of(Exchange.End.COMPLETE), ends);
    assertFalse(freshness.isCurrent(0));
  }

  @Test
  void partitionThatThePeerCannotCompareYet_isLeftForLater() {
    begin();
    answer(new RootsCompared(asked(CompareRoots.class).id(), List.of(), List.of(0)));
    assertEquals(List.of(Exchange.End.PARTLY), ends);
    assertFalse(freshness.isCurrent(0));
  }

  @Test
  void rowsThatDiffer_goBothWaysBeforeItIsComplete() {
    begin();
    answer(new RootsCompared(asked(CompareRoots.class).id(), List.of(0), List.of()));
    List<Integer> children = IntStream.range(0, HashTree.FANOUT).boxed().toList();
    List<Long> leaves = Collections.nCopies(HashTree.LEAVES, 0L);
    answer(new ChildrenCompared(asked(CompareChildren.class).id(), children, leaves));

    CompareRows asked = asked(CompareRows.class);
    assertEquals(List.of(KEY), asked.rows().stream().map(KeyedRow::entry).toList());
    Row theirs = shard.overwritten(StoredRow.ABSENT, "theirs").row();
    answer(
        new RowsCompared(
            asked.id(),
            shard.clock.now(),
            asked.to(),
            List.of(new KeyedRow(KEY, theirs)),
            List.of(),
            List.of(KEY)));
    Merge given = asked(Merge.class);
    assertEquals(List.of(), ends, "the peer has not got ours yet");
    answer(new Merged(given.id(), false, true, List.of(), false, Row.EMPTY));

    assertEquals(List.of(Exchange.End.COMPLETE), ends);
    assertEquals(2, shard.onDisk(KEY).row().count());
    assertEquals(1, conversation.taken());
    assertEquals(1, conversation.given());
    assertTrue(freshness.isCurrent(0));
  }

  @Test
  void manyWantedRowsThatAreGone_doNotOverflowTheStack() {
    begin();
    answer(new RootsCompared(asked(CompareRoots.class).id(), List.of(0), List.of()));
    List<Integer> children = IntStream.range(0, HashTree.FANOUT).boxed().toList();
    List<Long> leaves = Collections.nCopies(HashTree.LEAVES, 0L);
    answer(new ChildrenCompared(asked(CompareChildren.class).id(), children, leaves));

    CompareRows asked = asked(CompareRows.class);
    List<EntryId> gone = Collections.nCopies(20_000, OneShard.key("gone"));
    answer(new RowsCompared(asked.id(), shard.clock.now(), asked.to(), List.of(), List.of(), gone));
    shard.time.advanceMillis(60_000);

    assertEquals(List.of(Exchange.End.COMPLETE), ends);
  }

  @Test
  void laterTableOfThePeer_endsItAndIsLearned() {
    begin();
    answer(new RootsCompared(asked(CompareRoots.class).id(), List.of(0), List.of()));
    answer(new StaleEpoch(asked(CompareChildren.class).id(), 0, table(2).entry(0)));
    assertEquals(List.of(Exchange.End.FAILED), ends);
    assertEquals(2, ring.epochOf(0));
    assertFalse(freshness.isCurrent(0));
  }

  @Test
  void questionThatDoesNotLeave_endsIt() {
    canSend = false;
    begin();
    assertEquals(List.of(Exchange.End.FAILED), ends);
  }

  @Test
  void silence_isNoticed_andLateAnswersFindNobody() {
    begin();
    long now = shard.time.monotonicNanos();
    assertFalse(conversation.isSilent(now + SILENCE_MILLIS * 1_000_000L));
    assertTrue(conversation.isSilent(now + (SILENCE_MILLIS + 1) * 1_000_000L));
    shard.loop.execute(conversation::fail);
    shard.time.settle();
    answer(new RootsCompared(asked(CompareRoots.class).id(), List.of(), List.of()));
    assertEquals(List.of(Exchange.End.FAILED), ends);
    assertFalse(freshness.isCurrent(0));
  }
}
