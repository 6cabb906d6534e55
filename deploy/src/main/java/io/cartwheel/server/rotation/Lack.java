package io.cartwheel.server.rotation;

/**
 * How a node differs from its directory.
 *
 * @param text the rest of a sentence about the node
 * @param isBlocking whether the next stage would lock the node out
 */
record Lack(NodeView node, String text, boolean isBlocking) {
  @Override
  public String toString() {
    return node + " " + text;
  }
}
