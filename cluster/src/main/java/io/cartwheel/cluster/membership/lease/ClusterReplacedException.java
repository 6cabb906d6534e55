package io.cartwheel.cluster.membership.lease;

import io.cartwheel.cluster.ring.NodeName;
import org.jspecify.annotations.NullMarked;

/** Ends a gateway whose cluster has been restored or rebuilt. Its next start joins the new one. */
@NullMarked
public final class ClusterReplacedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ClusterReplacedException(NodeName witness) {
    super(
        "no member of this gateway's cluster answers, and "
            + witness
            + " belongs to a restored or rebuilt cluster with the same name and secret");
  }
}
