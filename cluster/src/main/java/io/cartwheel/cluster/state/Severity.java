package io.cartwheel.cluster.state;

import java.util.Locale;

/** How much a condition affects a node's clients, from the least up. */
public enum Severity {
  /** Nothing is wrong. */
  OK,
  /** The node serves all requests, but is at risk or is not set up as intended. */
  WARNING,
  /** Some keys or writes fail. The node stays ready, because its clients still need the rest. */
  DEGRADED,
  /** The node is out of service on purpose, and is not ready. */
  MAINTENANCE,
  /** The node cannot serve its clients, and is not ready. */
  UNAVAILABLE;

  public boolean isReady() {
    return compareTo(DEGRADED) <= 0;
  }

  /** As INFO shows it. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
