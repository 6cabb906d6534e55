package io.cartwheel.cluster.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Counter;
import io.cartwheel.cluster.environment.EventLoop.Phase;
import io.cartwheel.cluster.message.AdminMessages.Checkpoint;
import io.cartwheel.cluster.message.AdminMessages.CheckpointTold;
import io.cartwheel.cluster.message.Control.Heartbeat;
import io.cartwheel.cluster.message.MergeMessages.Merge;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages.ReadRow;
import io.cartwheel.cluster.message.ScanMessages.Count;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.transport.frame.Frames;
import io.cartwheel.cluster.transport.loop.Io;
import io.cartwheel.cluster.transport.loop.Ios;
import io.cartwheel.cluster.transport.loop.NettyEventLoop;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What becomes of messages between nodes that are connected. */
class NettyTransportTest {
  private static final int MEGABYTE = 1 << 20;

  @RegisterExtension final SocketNodes nodes = new SocketNodes();

  private static Merge merge(long id, int valueBytes) {
    byte[] value = new byte[valueBytes];
    for (int i = 0; i < value.length; i++) {
      value[i] = (byte) (i * 31 + (i >>> 13));
    }
    Sibling sibling =
        new Sibling(
            new Dot(1, 1),
            1,
            Sibling.NO_EXPIRY,
            Sibling.STRING,
            Sibling.Form.VALUE,
            value,
            new RequestId(1, 1),
            false);
    return new Merge(
        id, 0, 1, new Key(new byte[] {'k'}), Row.EMPTY.with(sibling), 1, false, null, false);
  }

  @ParameterizedTest
  @MethodSource(Ios.AVAILABLE)
  void messages_travelBothWaysToTheLoopOfTheirShard(Io io) {
    SocketNode a = nodes.start(new SocketNode.Builder("a").loops(2).io(io).secret("s"));
    SocketNode b = nodes.start(new SocketNode.Builder("b").loops(2).io(io).secret("s"));
    SocketNode.dial(a, b);
    SocketNode.awaitLinked(a, b);
    assertTrue(a.send(0, b.name, new Count(9, List.of(1))));
    assertTrue(a.send(1, b.name, new ReadRow(9, 4, 1, new Key(new byte[] {7}), true)));
    assertTrue(b.send(0, a.name, new ReadRow(1, 3, 1, new Key(new byte[] {7}), true)));
    assertTrue(b.send(1, a.name, new CheckpointTold((5 << Message.SHARD_BITS) + 1, 17)));
    SocketNode.await("all arrive", () -> a.arrived.size() == 2 && b.arrived.size() == 2);
    for (SocketNode.Arrived arrived : a.arrived) {
      assertEquals(b.name, arrived.from());
      assertEquals(1, arrived.shard());
      assertTrue(arrived.onItsLoop());
    }
    for (SocketNode.Arrived arrived : b.arrived) {
      assertEquals(0, arrived.shard());
      assertTrue(arrived.onItsLoop());
    }
  }

  @ParameterizedTest
  @MethodSource(Ios.AVAILABLE)
  void sixteenMegabytes_letHeartbeatsPass(Io io) throws Exception {
    SocketNode a = nodes.start(new SocketNode.Builder("a").io(io));
    SocketNode b = nodes.start(new SocketNode.Builder("b").io(io));
    SocketNode.dial(a, b);
    SocketNode.awaitLinked(a, b);
    Merge first = merge(1, 16 * MEGABYTE);
    Merge second = merge(2, 16 * MEGABYTE);
    CompletableFuture<Boolean> sent = new CompletableFuture<>();
    a.loops
        .loop(0)
        .execute(() ->
            sent.complete(
                a.links.send(0, b.name, first)
                    && a.links.send(0, b.name, second)
                    && a.links.send(0, b.name, SocketNode.heartbeat(a.name, 0))));
    assertTrue(sent.get(5, TimeUnit.SECONDS));
    SocketNode.await("all arrive", () -> b.arrived.size() == 3);
    assertTrue(
        b.arrived.get(0).message() instanceof Heartbeat, "the heartbeat was sent last, came first");
    for (SocketNode.Arrived arrived : b.arrived.subList(1, 3)) {
      assertArrayEquals(
          first.row().siblings().get(0).value(),
          ((Merge) arrived.message()).row().siblings().get(0).value());
    }
  }

  /** Or a node that is killed in between comes back with a write that nobody else has seen. */
  @ParameterizedTest
  @EnumSource(names = {"TAKE", "STAMP", "BATCH_REQUESTS"})
  void messageOfAnEarlyPhase_leavesBeforeTheCommit(Phase phase) throws Exception {
    SocketNode a = nodes.start("a");
    SocketNode b = nodes.start("b");
    SocketNode.dial(a, b);
    SocketNode.awaitLinked(a, b);
    // A link is announced a moment before its lanes let anything leave.
    assertTrue(a.send(0, b.name, merge(0, 1)));
    SocketNode.await("the lane is open", () -> !b.arrived.isEmpty());
    CompletableFuture<Long> atCommit = new CompletableFuture<>();
    NettyEventLoop loop = a.loops.loop(0);
    Counter sent = a.metrics.counter("transport.bytes.sent");
    loop.execute(() -> {
      long before = sent.getCount();
      loop.atTurnEnd(phase, () -> a.links.send(0, b.name, merge(1, 100)));
      loop.atTurnEnd(Phase.COMMIT, () -> atCommit.complete(sent.getCount() - before));
    });
    assertTrue(atCommit.get(5, TimeUnit.SECONDS) > 100, "it has not left");
  }

  @Test
  void replies_leaveWithThoseThatTheirTurnsCommitReleases() throws Exception {
    SocketNode a = nodes.start("a");
    SocketNode b = nodes.start("b");
    SocketNode.dial(a, b);
    SocketNode.awaitLinked(a, b);
    CompletableFuture<Long> atRelease = new CompletableFuture<>();
    NettyEventLoop loop = a.loops.loop(0);
    Counter sent = a.metrics.counter("transport.bytes.sent");

    loop.execute(() -> {
      long before = sent.getCount();
      a.links.send(0, b.name, new CheckpointTold(0, 1));
      loop.atTurnEnd(Phase.RELEASE, () -> atRelease.complete(sent.getCount() - before));
    });

    assertEquals(0, atRelease.get(5, TimeUnit.SECONDS));
    SocketNode.await("it arrives", () -> b.arrived.size() == 1);
  }

  @Test
  void messagesOfOneTurn_leaveWithItAndNotBefore() throws Exception {
    SocketNode a = nodes.start("a");
    SocketNode b = nodes.start("b");
    SocketNode.dial(a, b);
    SocketNode.awaitLinked(a, b);
    CompletableFuture<Long> beforeTheEnd = new CompletableFuture<>();
    CompletableFuture<Long> atCommit = new CompletableFuture<>();
    CompletableFuture<Long> afterRelease = new CompletableFuture<>();
    NettyEventLoop loop = a.loops.loop(0);
    Counter sent = a.metrics.counter("transport.bytes.sent");
    loop.execute(() -> {
      long before = sent.getCount();
      for (int i = 0; i < 10; i++) {
        a.links.send(0, b.name, new Checkpoint(i << Message.SHARD_BITS, 1));
      }
      loop.execute(() -> beforeTheEnd.complete(sent.getCount() - before));
      loop.atTurnEnd(Phase.COMMIT, () -> atCommit.complete(sent.getCount() - before));
      loop.atTurnEnd(
          Phase.RELEASE,
          () -> {
            long soFar = sent.getCount();
            a.links.send(0, b.name, new CheckpointTold(10 << Message.SHARD_BITS, 1));
            loop.atTurnEnd(Phase.FLUSH, () -> afterRelease.complete(sent.getCount() - soFar));
          });
    });
    int frame = Frames.LENGTH_BYTES + Frames.HEADER_BYTES;
    int message = Frames.LENGTH_BYTES + 17;
    assertEquals(0, beforeTheEnd.get(5, TimeUnit.SECONDS));
    assertEquals(frame + 10L * message, atCommit.get(5, TimeUnit.SECONDS));
    assertEquals(frame + message, afterRelease.get(5, TimeUnit.SECONDS));
    SocketNode.await("all arrive", () -> b.arrived.size() == 11);
  }

  @Test
  void fullQueue_refusesAndEmptiesAgain() throws Exception {
    SocketNode a = nodes.start(new SocketNode.Builder("a").limits(MEGABYTE, 4L * MEGABYTE));
    SocketNode b = nodes.start(new SocketNode.Builder("b").limits(MEGABYTE, 4L * MEGABYTE));
    SocketNode.dial(a, b);
    SocketNode.awaitLinked(a, b);
    // A peer that does not read.
    CountDownLatch goOn = new CountDownLatch(1);
    b.loops.loop(0).execute(() -> SocketNode.awaitUnchecked(goOn));
    Merge message = merge(1, 900_000);
    int sent = 0;
    while (a.send(0, b.name, message)) {
      sent++;
      assertTrue(sent < 1_000, "the queue has no bound");
    }
    assertTrue(sent >= 4, "only " + sent + " fit");
    assertTrue(a.metrics.counter("transport.queue.refusals").getCount() > 0);
    goOn.countDown();
    int expected = sent;
    SocketNode.await("what was taken arrives", () -> b.arrived.size() == expected);
    assertTrue(a.send(0, b.name, message));
    SocketNode.await("and goes on", () -> b.arrived.size() == expected + 1);
  }

  @Test
  void messageBeyondTheLimit_isNotSentAndHarmsNobody() {
    SocketNode a = nodes.start(new SocketNode.Builder("a").limits(MEGABYTE, 4L * MEGABYTE));
    SocketNode b = nodes.start(new SocketNode.Builder("b").limits(MEGABYTE, 4L * MEGABYTE));
    SocketNode.dial(a, b);
    SocketNode.awaitLinked(a, b);
    assertFalse(a.send(0, b.name, merge(1, MEGABYTE + 1)));
    assertTrue(a.send(0, b.name, SocketNode.heartbeat(a.name, 0)));
    SocketNode.await("the next arrives", () -> b.arrived.size() == 1);
  }

  @Test
  void messagesOfAllSizes_arriveWholeAndOnce() {
    long seed = System.nanoTime();
    SplittableRandom random = new SplittableRandom(seed);
    SocketNode a = nodes.start(new SocketNode.Builder("a").loops(2));
    SocketNode b = nodes.start(new SocketNode.Builder("b").loops(3));
    SocketNode.dial(a, b);
    SocketNode.awaitLinked(a, b);
    int count = 300;
    int[] sizes = new int[count];
    for (int i = 0; i < count; i++) {
      // Mostly around what fits in one frame, sometimes far more.
      sizes[i] =
          random.nextInt(10) == 0
              ? random.nextInt(MEGABYTE)
              : Math.max(0, Frames.CHUNK_BYTES - 70 + random.nextInt(80));
      while (!a.send(i % 2, b.name, merge(i, sizes[i]))) {
        Thread.onSpinWait();
      }
    }
    SocketNode.await("all arrive, seed " + seed, () -> b.arrived.size() == count);
    boolean[] seen = new boolean[count];
    for (SocketNode.Arrived arrived : b.arrived) {
      Merge merge = (Merge) arrived.message();
      int id = (int) merge.id();
      assertFalse(seen[id], "twice, seed " + seed);
      seen[id] = true;
      assertArrayEquals(
          merge(id, sizes[id]).row().siblings().get(0).value(),
          merge.row().siblings().get(0).value(),
          "seed " + seed);
    }
  }

  @Test
  void messageQueuedBeforeClose_stillLeaves() throws Exception {
    SocketNode a = nodes.start("a");
    SocketNode b = nodes.start("b");
    SocketNode.dial(a, b);
    SocketNode.awaitLinked(a, b);
    for (int i = 0; i < 100; i++) {
      assertTrue(a.send(0, b.name, merge(i, 1_000)));
    }
    a.links.close();
    SocketNode.await("all arrive", () -> b.arrived.size() == 100);
  }

  @Test
  void listenersException_breaksTheLoopAndIsReported() {
    SocketNode a = nodes.start("a");
    SocketNode b = nodes.start("b");
    SocketNode.dial(a, b);
    SocketNode.awaitLinked(a, b);
    IllegalStateException fault = new IllegalStateException("a broken invariant");
    b.onAnyMessage =
        () -> {
          throw fault;
        };
    a.send(0, b.name, SocketNode.heartbeat(a.name, 0));
    SocketNode.await("reported", () -> b.broken.contains(fault));
    b.broken.clear();
  }

  @Test
  void messages_carryTheSendersTime() {
    SocketNode a = nodes.start(new SocketNode.Builder("a").aheadMillis(30_000));
    SocketNode b = nodes.start("b");
    SocketNode.dial(a, b);
    SocketNode.awaitLinked(a, b);
    assertTrue(b.hybrid.nowMillis() > System.currentTimeMillis() + 20_000);
    assertTrue(a.hybrid.nowMillis() >= b.hybrid.nowMillis() - 5_000);
  }

  @Test
  void memberFarAhead_getsOnlyControlMessagesThrough_andReconnectsOnceTheTimesAgree() {
    SocketNode a = nodes.start(new SocketNode.Builder("a").sharingTime().aheadMillis(3_600_000));
    SocketNode b = nodes.start(new SocketNode.Builder("b").sharingTime());
    SocketNode.dial(a, b);
    SocketNode.awaitLinked(a, b);

    a.send(0, b.name, new Message.Overloaded(0));
    a.send(Share.CONTROL, b.name, SocketNode.heartbeat(a.name, 0));
    SocketNode.await(
        "both read",
        () ->
            !b.arrived.isEmpty()
                && b.metrics.counter("transport.messages.received").getCount() == 2);
    assertEquals(
        List.of(Share.CONTROL), b.arrived.stream().map(SocketNode.Arrived::shard).toList());
    assertTrue(b.hybrid.nowMillis() < System.currentTimeMillis() + 60_000);

    b.hybrid.catchUp(a.hybrid.now());
    a.send(0, b.name, new Message.Overloaded(0));
    SocketNode.await("a new link", () -> b.changes().size() >= 3);
  }

  /** What a node sent before it died must not be lost because one loop is slower than another. */
  @ParameterizedTest
  @MethodSource(Ios.AVAILABLE)
  void mergesThatHadCome_areTakenThoughAnotherLaneIsLost(Io io) throws Exception {
    SocketNode a = nodes.start(new SocketNode.Builder("a").loops(2).io(io));
    SocketNode b = nodes.start(new SocketNode.Builder("b").loops(2).io(io));
    SocketNode.dial(a, b);
    SocketNode.awaitLinked(a, b);
    CountDownLatch isLost = new CountDownLatch(1);
    b.loops.loop(1).execute(() -> SocketNode.awaitUnchecked(isLost));
    for (int i = 0; i < 100; i++) {
      assertTrue(
          a.send(
              1,
              b.name,
              new Merge(i, 1, 1, new Key(new byte[] {'k'}), Row.EMPTY, 1, false, null, false)));
    }
    a.close();
    SocketNode.await("b sees the loss", () -> !b.sees(a));
    isLost.countDown();
    SocketNode.await("all that was sent has come", () -> b.arrived.size() == 100);
    assertTrue(b.arrived.stream().allMatch(arrived -> arrived.shard() == 1));
  }
}
