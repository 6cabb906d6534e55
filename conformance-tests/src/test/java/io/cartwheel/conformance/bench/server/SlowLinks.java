package io.cartwheel.conformance.bench.server;

/** Delays what nodes send each other. */
public interface SlowLinks {
  /**
   * Passes the connections to one port of loopback on to another.
   *
   * @return ends that
   */
  Runnable open(int from, int to);
}
