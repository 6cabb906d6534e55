package io.cartwheel.cluster.membership.stored;

import org.jspecify.annotations.NullMarked;

/** Ends a node that was started during its leave, and has completed it. Its next start joins. */
@NullMarked
public final class LeftRingException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public LeftRingException() {
    super("it has completed the leave that its last process began, and cluster.auto-join is set");
  }
}
