package io.cartwheel.cluster.coordinate.operation;

/**
 * What may be done next for a request that its coordinator has not answered. Pure.
 *
 * <p>A write whose past does not depend on what its coordinator computes is sent again once the
 * previous attempt can no longer begin. A read-modify-write is sent again only with proof that no
 * earlier attempt was executed.
 */
public final class Attempts {
  /** Where a write stands. */
  enum State {
    /** Nothing is under way; an attempt may be sent. */
    READY,
    /** An attempt has been sent and may execute until its deadline. */
    UNDER_WAY,
    /**
     * The last attempt may have executed, so no other may follow; only its answer ends the wait.
     */
    WAITING
  }

  private final boolean resendable;
  private State state = State.READY;
  private int sent;
  private boolean repeated;
  private boolean mayHaveExecuted;

  /**
   * @param resendable whether executing it twice does no harm
   */
  Attempts(boolean resendable) {
    this.resendable = resendable;
  }

  State state() {
    return state;
  }

  /** Whether another attempt may follow one that was not answered. */
  public boolean isResendable() {
    return resendable;
  }

  /** The number of the last attempt, from 1; 0 if there was none. */
  public int number() {
    return sent;
  }

  /** Whether the last attempt may still begin to execute. */
  public boolean isUnderWay() {
    return state == State.UNDER_WAY;
  }

  /** Whether an earlier attempt may have executed. */
  public boolean isRetry() {
    return mayHaveExecuted;
  }

  /** Whether it may have executed, or may still do so. */
  public boolean mayTakeEffect() {
    return mayHaveExecuted || state != State.READY;
  }

  /** An earlier attempt may have executed, perhaps in a transaction before this request. */
  public void onEarlierAttempt() {
    mayHaveExecuted = true;
  }

  void onSent() {
    require(State.READY);
    state = State.UNDER_WAY;
    sent++;
  }

  /** The attempt was not sent, or was refused: it has not executed. */
  void onNotExecuted() {
    state = State.READY;
    repeated = false;
  }

  /**
   * The coordinator refused the attempt because it arrived late.
   *
   * @return whether to repeat it at that node, by that node's clock
   */
  public boolean onLate() {
    state = State.READY;
    boolean again = !repeated;
    repeated = again;
    return again;
  }

  /** The attempt's deadline has passed without an answer. */
  void onDeadline() {
    require(State.UNDER_WAY);
    repeated = false;
    if (resendable) {
      mayHaveExecuted = true;
      state = State.READY;
    } else {
      state = State.WAITING;
    }
  }

  private void require(State expected) {
    if (state != expected) {
      throw new IllegalStateException(state + ", not " + expected);
    }
  }
}
