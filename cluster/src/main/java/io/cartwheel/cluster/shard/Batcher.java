package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.environment.EventLoop.Phase;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.Batch;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Collects what the request path sends to each peer in one turn of a shard's loop, and sends it as
 * one {@link Batch}: forwards, read-checks, replication and their replies. Requests leave before
 * the turn's commit, and acknowledgements after it.
 *
 * <p>Messages to one peer keep their order. A batch that finds the send queue full is kept until it
 * fits or the peer is lost, and meanwhile further messages are refused, as the queue would refuse
 * them. On the shard's loop only.
 */
public final class Batcher {
  /** A longer message gains nothing by travelling with others. */
  private static final int MAX_MESSAGE_BYTES = 16 << 10;

  /** With this much and one more message, a batch still fits into one frame. */
  private static final int FULL_BYTES = 32 << 10;

  private static final int RETRY_MILLIS = 2;

  private static final class Outgoing {
    private final NodeName to;
    private final List<Message> messages = new ArrayList<>();
    private long bytes;
    private boolean isRefused;
    private boolean isDue;

    Outgoing(NodeName to) {
      this.to = to;
    }
  }

  private final int shard;
  private final EventLoop loop;
  private final Sender transport;
  private final Predicate<NodeName> isReachable;

  /** Looked up by peer only, never iterated over. */
  private final Map<NodeName, Outgoing> byPeer = new HashMap<>();

  /** Those that have been added to since they were last empty at a flush. */
  private final List<Outgoing> due = new ArrayList<>();

  private final Runnable flush = this::flush;
  private boolean isFlushDue;
  private boolean isRetryDue;

  public Batcher(int shard, EventLoop loop, Sender transport, Predicate<NodeName> isReachable) {
    this.shard = shard;
    this.loop = loop;
    this.transport = transport;
    this.isReachable = isReachable;
  }

  /** As {@link Sender#send}, to a peer. */
  public boolean send(NodeName to, Message message) {
    Outgoing batch = byPeer.computeIfAbsent(to, Outgoing::new);
    long bytes = message.batchedBytes();
    boolean goesAlone = bytes > MAX_MESSAGE_BYTES || !isReachable.test(to);
    if ((goesAlone || batch.isRefused) && !send(batch)) {
      return false;
    }
    if (goesAlone) {
      return transport.send(shard, to, message);
    }
    if (!batch.isDue) {
      batch.isDue = true;
      due.add(batch);
    }
    batch.messages.add(message);
    batch.bytes += bytes;
    if (batch.messages.size() == Batch.MAX_MESSAGES || batch.bytes >= FULL_BYTES) {
      send(batch);
    }
    if (!isFlushDue) {
      isFlushDue = true;
      loop.atTurnEnd(loop.sooner(Phase.BATCH_REQUESTS, Phase.BATCH_REPLIES), flush);
    }
    return true;
  }

  /** Drops all that is kept for a peer. */
  public void forget(NodeName peer) {
    Outgoing batch = byPeer.remove(peer);
    if (batch != null) {
      batch.messages.clear();
    }
  }

  private void flush() {
    isFlushDue = false;
    int kept = 0;
    for (int i = 0; i < due.size(); i++) {
      Outgoing batch = due.get(i);
      batch.isDue = !send(batch);
      if (batch.isDue) {
        due.set(kept++, batch);
      }
    }
    while (due.size() > kept) {
      due.remove(due.size() - 1);
    }
    if (kept > 0 && !isRetryDue) {
      isRetryDue = true;
      loop.schedule(RETRY_MILLIS, this::retry);
    }
  }

  private void retry() {
    isRetryDue = false;
    flush();
  }

  /** Returns whether nothing of the batch is left. */
  private boolean send(Outgoing batch) {
    List<Message> messages = batch.messages;
    if (messages.isEmpty()) {
      return true;
    }
    boolean hasLeft =
        transport.send(
            shard,
            batch.to,
            messages.size() == 1 ? messages.get(0) : new Batch(List.copyOf(messages)));
    batch.isRefused = !hasLeft && isReachable.test(batch.to);
    if (!batch.isRefused) {
      messages.clear();
      batch.bytes = 0;
    }
    return !batch.isRefused;
  }
}
