package io.cartwheel.cluster.membership.stored;

import io.cartwheel.cluster.ring.NodeName;

/** Ends a node that has been started on an old copy of its directory. Its next start rejoins. */
public final class OldCopyException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public OldCopyException(NodeName witness) {
    super(
        "the data directory is an old copy, such as a disk snapshot: "
            + witness
            + " has seen this node with later data");
  }
}
