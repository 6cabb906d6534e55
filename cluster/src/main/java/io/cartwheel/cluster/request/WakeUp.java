package io.cartwheel.cluster.request;

import org.jspecify.annotations.NullMarked;

/** The blocked clients that a write has woken. They take their elements by themselves. */
@NullMarked
@FunctionalInterface
public interface WakeUp {
  /** A silent client holds the writer up no longer than this. */
  int MAX_WAIT_MILLIS = 100;

  /** Runs the task on one of the node's loops, once those clients are served; from any thread. */
  void await(Runnable served);
}
