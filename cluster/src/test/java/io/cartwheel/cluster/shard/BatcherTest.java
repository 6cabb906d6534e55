package io.cartwheel.cluster.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.environment.EventLoop.Phase;
import io.cartwheel.cluster.kit.FakeEventLoop;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.Batch;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BatcherTest {
  private static final NodeName PEER = new NodeName("peer");

  private final SimulatedTime time = new SimulatedTime(1);
  private final FakeEventLoop loop = time.newLoop();
  private final List<Message> sent = new ArrayList<>();
  private boolean isQueueFull;
  private boolean isReachable = true;
  private final Batcher batcher =
      new Batcher(
          0, loop, (shard, to, message) -> !isQueueFull && sent.add(message), peer -> isReachable);

  private static Message small(long id) {
    return new ReadMessages.RowChecked(id, true, true);
  }

  private void inTurn(Runnable task) {
    loop.execute(task);
    time.advanceMillis(10);
  }

  @Test
  void requestsLeaveBeforeTheCommit_andAcknowledgementsAfterIt() {
    inTurn(() -> {
      batcher.send(PEER, small(1));
      loop.atTurnEnd(Phase.STAMP, () -> batcher.send(PEER, small(2)));
      loop.atTurnEnd(
          Phase.SEND, () -> assertEquals(List.of(new Batch(List.of(small(1), small(2)))), sent));
      loop.atTurnEnd(Phase.RELEASE, () -> batcher.send(PEER, small(3)));
      loop.atTurnEnd(Phase.FLUSH, () -> assertEquals(small(3), sent.get(1)));
    });
    assertEquals(2, sent.size());
  }

  @Test
  void messageThatTravelsAlone_overtakesNothing() {
    Message alone = new MergeMessages.Synced(2);
    inTurn(
        () -> List.of(small(1), alone, small(3)).forEach(message -> batcher.send(PEER, message)));
    assertEquals(List.of(small(1), alone, small(3)), sent);
  }

  @Test
  void fullBatch_leavesAtOnce() {
    inTurn(() -> {
      for (int id = 0; id < Batch.MAX_MESSAGES + 2; id++) {
        batcher.send(PEER, small(id));
      }
      assertEquals(1, sent.size());
    });
    assertEquals(
        List.of(Batch.MAX_MESSAGES, 2),
        sent.stream().map(m -> ((Batch) m).messages().size()).toList());
  }

  @Test
  void refusedBatch_isKeptUntilItFits_andFurtherMessagesAreRefused() {
    isQueueFull = true;
    inTurn(() -> assertTrue(batcher.send(PEER, small(1))));
    inTurn(() -> assertFalse(batcher.send(PEER, small(2))));
    isQueueFull = false;
    time.advanceMillis(10);
    assertEquals(List.of(small(1)), sent);
  }

  @Test
  void refusedBatch_isDroppedWithItsPeer() {
    isQueueFull = true;
    inTurn(() -> batcher.send(PEER, small(1)));
    isReachable = false;
    inTurn(() -> assertFalse(batcher.send(PEER, small(2))));
    isQueueFull = false;
    isReachable = true;
    time.advanceMillis(10);
    assertEquals(List.of(), sent);
  }
}
