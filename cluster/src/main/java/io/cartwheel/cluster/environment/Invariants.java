package io.cartwheel.cluster.environment;

import org.jspecify.annotations.NullMarked;

/**
 * Assertions about a protocol's own state, which stay on in production. A violation is a defect,
 * and its exception stops the node like any other on an event loop: the replicas cover a stopped
 * node, but not one that goes on to store wrong data. So no check may depend on a client's input,
 * or on when and how often a message arrives.
 */
@NullMarked
public final class Invariants {
  private Invariants() {}

  /**
   * @param invariant the rule, as a sentence that is true in a correct node
   */
  public static void check(boolean holds, String invariant) {
    if (!holds) {
      throw new IllegalStateException("broken invariant: " + invariant);
    }
  }

  /** Returns {@code to}, if a state machine allows that step. */
  public static <P extends Enum<P>> P checkTransition(P from, P to, boolean isAllowed) {
    if (!isAllowed) {
      throw new IllegalStateException(
          "broken invariant: %s cannot go from %s to %s"
              .formatted(from.getDeclaringClass().getName(), from, to));
    }
    return to;
  }
}
