package io.cartwheel.cluster.coordinate.operation;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Calls;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/**
 * Something that a shard has under way. Its calls to peers and its one timer end with it. On the
 * shard's loop only.
 */
public abstract class Operation extends InFlightRequests.Running implements MergeOutbox.Caller {
  protected static final long NANOS_PER_MILLI = CoordinatorSettings.NANOS_PER_MILLI;

  protected final RequestShard shard;

  /** The first call that is open, 0 for none; most operations have no other. */
  private long firstCall;

  private List<Long> moreCalls = List.of();
  private boolean ended;
  private boolean delaysLeases;

  /** It is under way from now on, until {@link #end}. */
  @SuppressWarnings("this-escape") // The list only links the operation, on the same loop.
  protected Operation(RequestShard shard) {
    this.shard = shard;
    shard.underWay().onBegun(this);
  }

  @Override
  public final boolean isEnded() {
    return ended;
  }

  /** Whether it ends even while a fault lasts. */
  public boolean isBounded() {
    return true;
  }

  /** Whether a step of a keyspace change has to wait for this operation. */
  protected boolean dependsOnKeyspaces() {
    return true;
  }

  /** Returns what tells whether the operations that delay a gateway's keyspace step have ended. */
  public static BooleanSupplier watchForKeyspaceStep(InFlightRequests underWay) {
    return underWay.watchAll(Operation.class, Operation::onKeyspaceStep);
  }

  /** This gateway has learned of a step; returns whether its acknowledgement waits for this. */
  private boolean onKeyspaceStep() {
    delaysLeases = isBounded() && dependsOnKeyspaces();
    return delaysLeases;
  }

  /**
   * Whether a member that reconnects grants this gateway no lease until this operation has ended.
   * An operation that waits for such a member then has to start afresh.
   */
  protected final boolean delaysLeases() {
    return delaysLeases;
  }

  protected final Predicate<NodeName> reachable() {
    return shard.reachable();
  }

  /**
   * Sends a request whose reply goes to {@code answer} until this operation ends.
   *
   * @return the id, or 0 if the request certainly was not sent
   */
  @Override
  public final long call(NodeName to, Calls.Answer answer, LongFunction<Message> message) {
    long id = shard.calls().ask(to, message, answer);
    if (firstCall == 0) {
      firstCall = id;
    } else if (id != 0) {
      if (moreCalls.isEmpty()) {
        moreCalls = new ArrayList<>(4);
      }
      moreCalls.add(id);
    }
    return id;
  }

  @Override
  protected void onReachable(NodeName peer) {
    // Most operations try again after a pause anyway.
  }

  /** The reply to this call is no longer wanted. */
  protected final void closeCall(long id) {
    shard.calls().close(id);
    if (firstCall == id) {
      firstCall = 0;
    } else if (!moreCalls.isEmpty()) {
      moreCalls.remove(id);
    }
  }

  /** Sets the timer, unless it is already set to an earlier moment. */
  protected final void setTimer(long delayNanos) {
    setTimer(shard.time().nanos(), delayNanos);
  }

  /** The same where the time is known. */
  protected final void setTimer(long nowNanos, long delayNanos) {
    setTimerAt(nowNanos + Math.max(1, delayNanos));
  }

  /** The same for a moment in the future. */
  protected final void setTimerAt(long dueNanos) {
    if (!ended) {
      shard.underWay().setTimer(this, dueNanos);
    }
  }

  /** It is no longer under way: its open calls are closed, and its timer stops. */
  protected final void end() {
    if (!ended) {
      ended = true;
      if (firstCall != 0) {
        shard.calls().close(firstCall);
      }
      for (int i = 0; i < moreCalls.size(); i++) {
        shard.calls().close(moreCalls.get(i));
      }
      shard.underWay().onEnded(this);
    }
  }
}
