package io.cartwheel.conformance.failover;

import java.util.Locale;

/** What happens to the clients' node. */
enum Event {
  /** The process gets SIGKILL, so its kernel resets its connections. */
  KILLED,
  /** The node loses its peers, but not its clients. */
  CUT_OFF,
  /** Every node in turn gets SIGTERM, and is started again. */
  RESTARTED,
  /** No packet reaches or leaves the node. */
  SILENT,
  /** The process gets SIGSTOP, so its kernel still accepts connections and bytes. */
  PAUSED;

  /** Whether clients learn of the event without a timeout. */
  boolean isSignalled() {
    return this != SILENT && this != PAUSED;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
