package io.cartwheel.cluster.version;

/** What a node's cluster time rests on. */
public enum TimeSource {
  /** The node has just started, and is asking its peers for the time. */
  NONE,
  /** No peer shares the node's time, so it serves only requests that need no peer. */
  OWN_CLOCK,
  /** The node has chosen one of two wall clocks that disagree. */
  DISPUTED,
  /** Several wall clocks have agreed on the time, or the node is the only member. */
  AGREED;

  /** Whether the node may begin requests that involve its peers. */
  public boolean isShared() {
    return this == DISPUTED || this == AGREED;
  }
}
