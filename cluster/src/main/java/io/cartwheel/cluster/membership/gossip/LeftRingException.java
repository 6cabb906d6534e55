package io.cartwheel.cluster.membership.gossip;

import org.jspecify.annotations.NullMarked;

/** Refuses to start a member whose directory has left the ring; a gateway starts in its place. */
@NullMarked
public final class LeftRingException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient FormerSeat seat;

  public LeftRingException(FormerSeat seat) {
    super("this node has left the ring");
    this.seat = seat;
  }

  public FormerSeat seat() {
    return seat;
  }
}
