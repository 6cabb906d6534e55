package io.cartwheel.cluster.membership.stored;

/**
 * The node's settings contradict what its data directory remembers; the message says in one line
 * how, and what to do.
 */
public final class StartRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public StartRefusedException(String message) {
    super(message);
  }
}
