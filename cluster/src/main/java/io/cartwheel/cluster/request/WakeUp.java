package io.cartwheel.cluster.request;

import org.jspecify.annotations.NullMarked;

/** The blocked clients that a write has woken. They take their elements by themselves. */
@NullMarked
@FunctionalInterface
public interface WakeUp {
  /** A silent client holds the writer up no longer than this. */
  int MAX_SILENCE_MILLIS = 100;

  /** Nor does a crowd that is served one by one hold it up until its client times out. */
  int MAX_WAIT_MILLIS = 1_000;

  /** Runs the task on one of the node's loops, once those clients are served; from any thread. */
  void await(Runnable served);
}
