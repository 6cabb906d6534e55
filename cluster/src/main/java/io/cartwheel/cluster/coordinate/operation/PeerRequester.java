package io.cartwheel.cluster.coordinate.operation;

import io.cartwheel.cluster.message.ForwardMessages.Forwarded;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.NodeName;
import java.util.function.Consumer;

/** A peer that has forwarded a write or a query, and the reply to it. On the shard's loop only. */
public final class PeerRequester<R> extends Requester<R> {
  private static final byte[] NO_RESULT = {};

  private final RequestShard shard;
  private final NodeName peer;
  private final long id;
  private final long begunMachineNanos;
  private final Consumer<Forwarded> onReplied;

  /** The encoded result; so many bytes of the replies' budget are reserved. */
  private byte[] encoded = NO_RESULT;

  private boolean isSuppressed;

  /**
   * @param id of the peer's message
   * @param onReplied is shown the reply, once the attempt has ended
   */
  public PeerRequester(
      RequestShard shard, Update<R> update, NodeName peer, long id, Consumer<Forwarded> onReplied) {
    super(update);
    this.shard = shard;
    this.peer = peer;
    this.id = id;
    this.begunMachineNanos = shard.time().machineNanos();
    this.onReplied = onReplied;
  }

  public NodeName peer() {
    return peer;
  }

  @Override
  public boolean reserveReply() {
    return reserveReply(update().results().encode(result()));
  }

  /** The same for a result that another node has computed. */
  public boolean reserveReply(byte[] result) {
    shard.replies().release(encoded);
    boolean isReserved = shard.replies().reserve(result);
    encoded = isReserved ? result : NO_RESULT;
    return isReserved;
  }

  /** The reply that tells the peer of this end. */
  public Forwarded reply(AttemptResult how) {
    long clock =
        how.outcome() == Outcome.LATE && how.clock() == 0 ? shard.hybrid().now() : how.clock();
    return new Forwarded(
        id, how.outcome(), how.isDone() ? encoded : NO_RESULT, how.answered(), how.needed(), clock);
  }

  /** No reply is to be sent, for instance because it has travelled inside another message. */
  public void suppressReply() {
    isSuppressed = true;
  }

  @Override
  public void onEnded(AttemptResult how) {
    shard.onForwardedEnded(shard.time().machineNanos() - begunMachineNanos);
    Forwarded reply = reply(how);
    if (isSuppressed || !how.isDone()) {
      shard.replies().release(encoded);
    }
    if (how.isBlocked()) {
      shard.send(peer, how.toRefusal(reply.id()));
    } else if (!isSuppressed) {
      shard.replies().send(peer, reply);
    }
    onReplied.accept(reply);
  }
}
