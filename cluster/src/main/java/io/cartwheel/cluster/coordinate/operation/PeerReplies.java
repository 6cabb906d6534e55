package io.cartwheel.cluster.coordinate.operation;

import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.message.ForwardMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Queue;
import java.util.Set;

/**
 * The replies to requests that peers have forwarded. A peer cannot ask again for the reply to a
 * write, so a reply that finds the send queue full waits here, and is dropped only with the
 * connection. On the shard's loop only.
 */
public final class PeerReplies {
  private record Waiting(NodeName to, Message.Reply reply) {}

  private final Shard shard;
  private final ByteBudget budget;
  private final long pauseMillis;
  private final Queue<Waiting> waiting = new ArrayDeque<>();

  PeerReplies(Shard shard, CoordinatorSettings settings) {
    this.shard = shard;
    this.budget = settings.limits().budgets().replies();
    this.pauseMillis =
        Math.max(1, settings.retryPauseNanos() / CoordinatorSettings.NANOS_PER_MILLI);
  }

  /** Reserves memory for an encoded result; returns false if there is none. */
  public boolean reserve(byte[] result) {
    return result.length == 0 || budget.take(result.length);
  }

  void release(byte[] result) {
    if (result.length > 0) {
      budget.giveBack(result.length);
    }
  }

  /** Sends a reply as soon as it can leave, and then releases what was reserved for its result. */
  public void send(NodeName to, Message.Reply reply) {
    if (shard.send(to, reply) || !shard.health().mayBeServing(to)) {
      onGone(reply);
      return;
    }
    if (waiting.isEmpty()) {
      shard.loop().schedule(pauseMillis, this::sendAgain);
    }
    waiting.add(new Waiting(to, reply));
  }

  /** Sends each peer its replies in order, so that short ones do not starve a long one. */
  private void sendAgain() {
    Set<NodeName> full = new HashSet<>();
    for (Iterator<Waiting> all = waiting.iterator(); all.hasNext(); ) {
      Waiting next = all.next();
      boolean isLost = !shard.health().mayBeServing(next.to);
      if (isLost || (!full.contains(next.to) && shard.send(next.to, next.reply))) {
        onGone(next.reply);
        all.remove();
      } else {
        full.add(next.to);
      }
    }
    if (!waiting.isEmpty()) {
      shard.loop().schedule(pauseMillis, this::sendAgain);
    }
  }

  private void onGone(Message.Reply reply) {
    if (reply instanceof ForwardMessages.Forwarded forwarded) {
      release(forwarded.reply());
    }
  }

  /** Replies that have not been sent yet. */
  public int size() {
    return waiting.size();
  }
}
