package io.cartwheel.cluster.bus;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.ClusterEvent;
import io.cartwheel.cluster.message.EventMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.shard.Shard;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The notices of one shard for one node. One batch is under way at a time, and is sent again until
 * it is answered (stop-and-wait; Bartlett, Scantlebury and Wilkinson 1969); what comes meanwhile is
 * the next batch. Whenever notices are dropped, a {@link ClusterEvent.Gap} follows. On the shard's
 * loop only.
 */
final class EventStream implements Calls.Answer {
  /** A batch takes no further notice once it is this long. */
  private static final int BATCH_BYTES = 256 << 10;

  /** How long a short batch may go unanswered before it is sent again. */
  private static final int PATIENCE_MILLIS = 250;

  /** A long one gets a millisecond more for so many bytes. */
  private static final int BYTES_PER_MILLI = 2_500;

  /**
   * A node that can be reached, but leaves so many attempts unanswered, holds up publishers no
   * longer.
   */
  private static final int MAX_ATTEMPTS = 48;

  private record Item(ClusterEvent notice, IntConsumer done) {}

  private final Shard shard;
  private final NodeName to;
  private final long stream;
  private final ArrayDeque<Item> waiting = new ArrayDeque<>();
  private final List<Item> batch = new ArrayList<>();

  /** The calls of all attempts at this batch: the answer to any will do. */
  private final List<Long> calls = new ArrayList<>();

  private EventLoop.@Nullable Timer timer;
  private long batchBytes;
  private long number;
  private boolean hasGap;
  private boolean nextComes;

  /**
   * @param stream as in {@link EventMessages.Notify}
   * @param lastNumber no earlier batch to this node has had a higher one
   */
  EventStream(Shard shard, NodeName to, long stream, long lastNumber) {
    this.number = lastNumber;
    this.shard = shard;
    this.to = to;
    this.stream = stream;
  }

  /**
   * @param done told how many clients the notice has reached; 0 if it was dropped
   */
  void add(ClusterEvent notice, IntConsumer done) {
    waiting.add(new Item(notice, done));
    resume();
  }

  long lastNumber() {
    return number;
  }

  /** Something for this node has been dropped elsewhere. */
  void onGap() {
    hasGap = true;
    resume();
  }

  /** Sends what there is at the end of this turn, unless a batch is under way. */
  void resume() {
    if (!nextComes && batch.isEmpty() && (hasGap || !waiting.isEmpty())) {
      nextComes = true;
      shard.loop().atTurnEnd(EventLoop.Phase.RELEASE, this::sendNext);
    }
  }

  /** Gives up all that has not been answered. */
  void drop() {
    batch.addAll(waiting);
    waiting.clear();
    hasGap |= !batch.isEmpty();
    endBatch(List.of());
  }

  private void sendNext() {
    nextComes = false;
    if (!shard.health().mayBeServing(to)) {
      drop();
      return;
    }
    if (hasGap) {
      hasGap = false;
      waiting.addFirst(new Item(new ClusterEvent.Gap(), receivers -> {}));
    }
    batchBytes = 0;
    while (batchBytes < BATCH_BYTES && !waiting.isEmpty()) {
      Item item = waiting.remove();
      batch.add(item);
      batchBytes += item.notice.sizeBytes();
    }
    number++;
    attempt();
  }

  private void attempt() {
    if (calls.size() == MAX_ATTEMPTS) {
      drop();
      resume();
      return;
    }
    List<ClusterEvent> notices = batch.stream().map(Item::notice).toList();
    calls.add(
        shard.calls().ask(to, id -> new EventMessages.Notify(id, stream, number, notices), this));
    timer = shard.loop().schedule(PATIENCE_MILLIS + batchBytes / BYTES_PER_MILLI, this::attempt);
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    if (reply instanceof EventMessages.Notified notified) {
      endBatch(notified.receivers());
      resume();
    } else if (reply instanceof Message.Locked) {
      // The node waits for its subscribers, and disconnects those that do not read.
      calls.remove(Long.valueOf(reply.id()));
      shard.calls().close(reply.id());
    }
  }

  private void endBatch(List<Integer> receivers) {
    if (timer != null) {
      timer.cancel();
    }
    calls.forEach(shard.calls()::close);
    calls.clear();
    List<Item> ended = List.copyOf(batch);
    batch.clear();
    for (int i = 0; i < ended.size(); i++) {
      ended.get(i).done.accept(i < receivers.size() ? receivers.get(i) : 0);
    }
  }
}
