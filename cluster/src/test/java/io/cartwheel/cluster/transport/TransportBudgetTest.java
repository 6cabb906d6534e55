package io.cartwheel.cluster.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.message.AdminMessages.CheckpointTold;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded;
import io.cartwheel.cluster.message.MergeMessages.Merge;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.Overloaded;
import io.cartwheel.cluster.message.ReadMessages.RowRead;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Messages with values of the largest size fill what a node keeps, on all connections together. */
@Tag("slow")
class TransportBudgetTest {
  private static final int MEGABYTE = 1 << 20;
  private static final int LARGEST_VALUE = 16 * MEGABYTE;

  /** Two values of the largest size fit in seven eighths of it; the third does not. */
  private static final long ROOM = 48L * MEGABYTE;

  private static final Row LARGEST = row(LARGEST_VALUE);

  @RegisterExtension final SocketNodes nodes = new SocketNodes();

  private static Row row(int valueBytes) {
    return Row.EMPTY.with(
        new Sibling(
            new Dot(1, 1),
            1,
            Sibling.NO_EXPIRY,
            Sibling.STRING,
            Sibling.Form.VALUE,
            new byte[valueBytes],
            new RequestId(1, 1),
            false));
  }

  private static Merge merge(long id, int partition, Row row) {
    return new Merge(
        id << Message.SHARD_BITS, partition, 1, new Key(new byte[1]), row, 1, false, null, false);
  }

  private SocketNode start(String name, int loops) {
    return nodes.start(
        new SocketNode.Builder(name).loops(loops).limits(256 * MEGABYTE, ROOM).budgets(ROOM, ROOM));
  }

  private static void link(SocketNode node, List<SocketNode> peers) {
    for (SocketNode peer : peers) {
      SocketNode.dial(node, peer);
      SocketNode.await("all connect", () -> node.sees(peer) && peer.sees(node));
    }
  }

  private static CountDownLatch hold(SocketNode node, int loop) {
    CountDownLatch goOn = new CountDownLatch(1);
    node.loops.loop(loop).execute(() -> SocketNode.awaitUnchecked(goOn));
    return goOn;
  }

  private static long count(SocketNode node, Class<? extends Message> type) {
    return node.arrived.stream().filter(a -> type.isInstance(a.message())).count();
  }

  @Test
  void whatWaitsToLeave_isBoundedOverAllPeersAndRefusedBeyond() {
    SocketNode a = start("a", 1);
    List<SocketNode> peers = List.of(start("b", 1), start("c", 1), start("d", 1));
    link(a, peers);
    List<CountDownLatch> held = new ArrayList<>();
    peers.forEach(peer -> held.add(hold(peer, 0)));
    int sent = 0;
    for (SocketNode peer : peers) {
      for (int i = 0; i < 5; i++) {
        sent += a.send(0, peer.name, merge(i, 0, LARGEST)) ? 1 : 0;
        assertTrue(a.links.bytesKept() <= ROOM, "kept " + a.links.bytesKept());
      }
    }
    assertEquals(2, sent, "so many fit");
    for (SocketNode peer : peers) {
      assertTrue(
          a.send(0, peer.name, new CheckpointTold(1L << Message.SHARD_BITS, 1)),
          "a short one fits");
    }
    held.forEach(CountDownLatch::countDown);
    SocketNode.await("nothing is kept", () -> a.links.bytesKept() == 0);
    for (SocketNode peer : peers) {
      assertTrue(a.send(0, peer.name, merge(9, 0, LARGEST)));
      SocketNode.await("it goes on", () -> has(peer, 9));
    }
  }

  private static boolean has(SocketNode node, long merge) {
    return node.arrived.stream()
        .anyMatch(a -> a.message() instanceof Merge m && m.id() == merge << Message.SHARD_BITS);
  }

  @Test
  void whatWaitsForItsLoop_isBoundedOverAllPeersAndAnsweredBeyond() {
    SocketNode a = start("a", 2);
    List<SocketNode> peers = List.of(start("b", 1), start("c", 1), start("d", 1));
    link(a, peers);
    // The peers' connections live on loop 0, their messages are for loop 1.
    CountDownLatch goOn = hold(a, 1);
    for (SocketNode sender : peers) {
      for (int i = 0; i < 2; i++) {
        assertTrue(sender.send(0, a.name, merge(i, 1, LARGEST)));
      }
    }
    SocketNode.await(
        "all but two are refused",
        () -> {
          assertTrue(a.links.bytesKept() <= ROOM, "kept " + a.links.bytesKept());
          return peers.stream().mapToLong(p -> count(p, Overloaded.class)).sum() == 4;
        });
    assertEquals(4, a.metrics.counter("transport.room.refusals").getCount());
    assertEquals(0, count(a, Merge.class));
    goOn.countDown();
    SocketNode.await("the two are taken", () -> count(a, Merge.class) == 2);
    SocketNode.await("nothing is kept", () -> a.links.bytesKept() == 0);
    SocketNode peer = peers.get(2);
    SocketNode.await("what is dropped has left, too", () -> peer.links.bytesKept() == 0);
    assertTrue(peer.send(0, a.name, merge(9, 1, LARGEST)));
    SocketNode.await("it goes on", () -> has(a, 9));
  }

  @Test
  void shortMessagesThatWaitForTheirLoop_stayInTheSocketBeyondTheBound() {
    long room = 4L * MEGABYTE;
    SocketNode a =
        nodes.start(
            new SocketNode.Builder("a").loops(2).limits(64 * MEGABYTE, ROOM).budgets(ROOM, room));
    SocketNode b = start("b", 1);
    link(a, List.of(b));
    CountDownLatch goOn = hold(a, 1);
    Row small = row(50_000);
    int count = 400;
    for (int i = 0; i < count; i++) {
      assertTrue(b.send(0, a.name, merge(i, 1, small)));
    }
    SocketNode.await(
        "the room is used",
        () -> {
          assertTrue(a.links.bytesKept() <= room, "kept " + a.links.bytesKept());
          return a.links.bytesKept() > room - 51_000;
        });
    SocketNode.await(
        "the control loop hears",
        () -> b.send(Share.CONTROL, a.name, heartbeat(b)) && beats(a) > 3);
    goOn.countDown();
    SocketNode.await("all are taken", () -> count(a, Merge.class) == count);
    assertEquals(0, a.links.bytesKept());
  }

  private static Message heartbeat(SocketNode from) {
    return SocketNode.heartbeat(from.name, 0);
  }

  private static long beats(SocketNode node) {
    return count(node, Control.Heartbeat.class);
  }

  @Test
  void replyForWhichThereIsNoRoom_becomesARefusalWhereItIsAwaited() {
    SocketNode a = start("a", 2);
    SocketNode b = start("b", 1);
    SocketNode c = start("c", 1);
    link(a, List.of(b, c));
    CountDownLatch goOn = fill(a, List.of(b, c));
    assertTrue(b.send(0, a.name, new RowRead(7L << Message.SHARD_BITS, true, LARGEST)));
    SocketNode.await("shard 0 is told", () -> count(a, Overloaded.class) == 1);
    assertEquals(0, count(b, Overloaded.class));
    goOn.countDown();
    SocketNode.await("nothing is kept", () -> a.links.bytesKept() == 0);
    assertFalse(a.arrived.stream().anyMatch(arrived -> arrived.message() instanceof RowRead));
  }

  /** Each peer's message waits for loop 1, and together they use the room. */
  private static CountDownLatch fill(SocketNode node, List<SocketNode> peers) {
    CountDownLatch goOn = hold(node, 1);
    for (SocketNode peer : peers) {
      assertTrue(peer.send(0, node.name, merge(1, 1, LARGEST)));
      SocketNode.await("it has left", () -> peer.links.bytesKept() == 0);
    }
    SocketNode.await(
        "the room is used", () -> node.links.bytesKept() > (long) peers.size() * LARGEST_VALUE);
    return goOn;
  }

  @Test
  void answerToAWriteForWhichThereIsNoRoom_waitsAndComesOnceThereIs() {
    SocketNode a = start("a", 2);
    List<SocketNode> peers = List.of(start("b", 1), start("c", 1));
    link(a, peers);
    CountDownLatch goOn = fill(a, peers);
    for (SocketNode peer : peers) {
      for (int i = 0; i < 2; i++) {
        assertTrue(peer.send(0, a.name, answer(i)));
      }
    }
    for (SocketNode peer : peers) {
      assertTrue(peer.send(0, a.name, new CheckpointTold(1L << Message.SHARD_BITS, 1)));
    }
    SocketNode.await("short ones pass", () -> count(a, CheckpointTold.class) == 2);
    assertEquals(0, count(a, Forwarded.class));
    assertTrue(a.links.bytesKept() <= ROOM, "kept " + a.links.bytesKept());
    goOn.countDown();
    SocketNode.await("all four come", () -> count(a, Forwarded.class) == 4);
    for (SocketNode.Arrived arrived : a.arrived) {
      if (arrived.message() instanceof Forwarded answer) {
        assertEquals(Forwarded.Outcome.DONE, answer.outcome());
        assertEquals(LARGEST_VALUE, answer.reply().length);
      }
    }
    SocketNode.await("nothing is kept here", () -> a.links.bytesKept() == 0);
    SocketNode.await("nor there", () -> peers.stream().allMatch(p -> p.links.bytesKept() == 0));
  }

  private static Forwarded answer(long id) {
    return new Forwarded(
        id << Message.SHARD_BITS, Forwarded.Outcome.DONE, new byte[LARGEST_VALUE], 0, 0, 1);
  }

  @Test
  void answerToAWriteThatWaitsForRoom_goesWithItsLink() {
    SocketNode a = start("a", 2);
    List<SocketNode> peers = List.of(start("b", 1), start("c", 1));
    link(a, peers);
    CountDownLatch goOn = fill(a, peers);
    SocketNode b = peers.get(0);
    assertTrue(b.send(0, a.name, answer(1)));
    b.links.disconnect(a.name, "for the test");
    SocketNode.await("it is forgotten there", () -> b.links.bytesKept() == 0);
    goOn.countDown();
    SocketNode.await("and here", () -> a.links.bytesKept() == 0);
    assertEquals(0, count(a, Forwarded.class));
  }

  @Test
  void peerThatSendsMore_leavesRoomForAnother() {
    SocketNode a = start("a", 2);
    SocketNode b = start("b", 1);
    SocketNode c = start("c", 1);
    link(a, List.of(b, c));
    CountDownLatch goOn = hold(a, 1);
    for (int i = 0; i < 2; i++) {
      assertTrue(b.send(0, a.name, merge(i, 1, LARGEST)));
    }
    SocketNode.await("one is refused", () -> count(b, Overloaded.class) == 1);
    assertTrue(c.send(0, a.name, merge(1, 1, LARGEST)));
    SocketNode.await("another's is not", () -> a.links.bytesKept() > 2L * LARGEST_VALUE);
    assertEquals(0, count(c, Overloaded.class));
    goOn.countDown();
    SocketNode.await("both are taken", () -> count(a, Merge.class) == 2);
    SocketNode.await("nothing is kept", () -> a.links.bytesKept() == 0);
  }

  @Test
  void rowLargerThanAllTheRoom_passesWhileOthersGoOn() {
    long room = 6L * MEGABYTE;
    SocketNode a =
        nodes.start(new SocketNode.Builder("a").limits(64 * MEGABYTE, room).budgets(room, room));
    SocketNode b =
        nodes.start(new SocketNode.Builder("b").limits(64 * MEGABYTE, room).budgets(room, room));
    link(a, List.of(b));
    Row large = row(10 * MEGABYTE);
    assertTrue(a.send(0, b.name, merge(1, 0, large)));
    assertTrue(a.send(0, b.name, merge(3, 0, row(2 * MEGABYTE))));
    assertTrue(a.send(0, b.name, new CheckpointTold(1L << Message.SHARD_BITS, 1)));
    SocketNode.await("all arrive", () -> b.arrived.size() == 3);
    assertTrue(has(b, 1) && has(b, 3));
    SocketNode.await("nothing is kept", () -> a.links.bytesKept() + b.links.bytesKept() == 0);
  }

  @Test
  void secondRowLargerThanAllTheRoom_isRefusedUntilTheFirstHasLeft() {
    long room = 6L * MEGABYTE;
    SocketNode a =
        nodes.start(new SocketNode.Builder("a").limits(64 * MEGABYTE, room).budgets(room, room));
    SocketNode b =
        nodes.start(new SocketNode.Builder("b").limits(64 * MEGABYTE, room).budgets(room, room));
    link(a, List.of(b));
    CountDownLatch goOn = hold(b, 0);
    Row large = row(30 * MEGABYTE);
    assertTrue(a.send(0, b.name, merge(1, 0, large)));
    assertFalse(a.send(0, b.name, merge(2, 0, large)), "one at a time");
    goOn.countDown();
    SocketNode.await("it arrives", () -> has(b, 1));
    SocketNode.await("nothing is kept", () -> a.links.bytesKept() + b.links.bytesKept() == 0);
    assertTrue(a.send(0, b.name, merge(2, 0, large)));
    SocketNode.await("so does the other", () -> has(b, 2));
  }
}
