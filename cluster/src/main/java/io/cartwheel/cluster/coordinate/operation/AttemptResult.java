package io.cartwheel.cluster.coordinate.operation;

import io.cartwheel.cluster.message.ForwardMessages;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.request.Result;

/**
 * How one attempt at a write or a query ended at its coordinator, as in {@link
 * ForwardMessages.Forwarded}. The update's own result stays with its {@link Requester}.
 *
 * @param clock of the node that refused it as late, 0 for this node's
 */
public record AttemptResult(Outcome outcome, int answered, int needed, long clock) {
  /** It is done, and has changed nothing. */
  public static final AttemptResult UNCHANGED = new AttemptResult(Outcome.DONE, 0, 0, 0);

  public static final AttemptResult BUSY = refused(Outcome.BUSY);
  public static final AttemptResult NOT_SERVING = refused(Outcome.NOT_SERVING);
  public static final AttemptResult TOO_LARGE = refused(Outcome.TOO_LARGE);
  public static final AttemptResult LOCKED = refused(Outcome.LOCKED);
  public static final AttemptResult BLOCKED = refused(Outcome.BLOCKED);
  public static final AttemptResult BLOCKED_HERE = refused(Outcome.BLOCKED_HERE);

  /** It may have been executed, and nothing more is known. */
  public static final AttemptResult UNKNOWN = of(Outcome.NO_QUORUM, 0, 1);

  public static AttemptResult of(Outcome outcome, int answered, int needed) {
    return new AttemptResult(outcome, answered, needed, 0);
  }

  public static AttemptResult refused(Outcome outcome) {
    return of(outcome, 0, 0);
  }

  /** What a peer's reply to a forwarded request says. */
  public static AttemptResult of(Message.Reply reply) {
    if (reply instanceof ForwardMessages.Forwarded it) {
      return new AttemptResult(it.outcome(), it.answered(), it.needed(), it.clock());
    }
    if (reply instanceof Message.Locked) {
      return LOCKED;
    }
    if (reply instanceof Message.Blocked blocked) {
      return blocked.mayBypass() ? BLOCKED_HERE : BLOCKED;
    }
    // Also if the two disagree on the owners: they soon agree, and no later node is to act
    // meanwhile.
    return BUSY;
  }

  /** The reply that tells a peer of a refusal. */
  public Message.Reply toRefusal(long id) {
    if (isBlocked()) {
      return new Message.Blocked(id, outcome == Outcome.BLOCKED_HERE);
    }
    return outcome == Outcome.LOCKED
        ? new Message.Locked(id)
        : new ForwardMessages.Forwarded(id, outcome, new byte[0], answered, needed, clock);
  }

  public boolean isBlocked() {
    return outcome == Outcome.BLOCKED || outcome == Outcome.BLOCKED_HERE;
  }

  public boolean isDone() {
    return outcome == Outcome.DONE;
  }

  /**
   * Whether too few nodes have disk space for the value. That is final, although another node may
   * reach more: the one that was asked may go on coordinating the key.
   */
  public boolean tooFewHaveSpace() {
    return outcome == Outcome.NO_SPACE && answered < needed;
  }

  /** What the client is told of an attempt that is done. */
  public <R> Result<R> toResult(R value) {
    return new Result<>(value, null, needed == 0 ? Result.NOT_WRITTEN : answered);
  }
}
