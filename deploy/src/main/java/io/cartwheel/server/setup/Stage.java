package io.cartwheel.server.setup;

/** How far the rotation of one credential has come. {@link #SETTLED} follows the last stage. */
public enum Stage {
  /** There is one value. */
  SETTLED,
  /** Nodes are to accept the new value beside the old one. */
  OFFERED,
  /**
   * Of the CA: all nodes trust the new one, so it signs their certificates. Of the secret: all
   * members have the new one, so gateways need no other. The password has no such stage.
   */
  SWITCHED
}
