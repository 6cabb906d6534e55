package io.cartwheel.resp.command;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.node.RingView;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.cluster.version.KeyType;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import org.jspecify.annotations.Nullable;

/** Refuses a command until the cluster version has the feature that it needs. */
public final class FeatureGate {
  private FeatureGate() {}

  /**
   * @throws ReplyException if the cluster may still have nodes that lack the feature
   */
  public static void require(Feature feature, Call call) throws ReplyException {
    if (feature.isActiveAt(call.clusterVersion())) {
      return;
    }
    String starting = call.isInScript() ? null : startingReason(call.services().ring());
    if (starting != null) {
      throw new ReplyException(new Reply.Error("CLUSTERDOWN " + starting));
    }
    // The start may have ended just now.
    if (!feature.isActiveAt(call.clusterVersion())) {
      throw new ReplyException(
          Reply.err(
              "%s needs cluster version %s; upgrade all nodes, then run RING UPGRADE FINALIZE"
                  .formatted(feature, feature.version())));
    }
  }

  /**
   * Checks at a key's coordinator that the key may get a type, since its rows go to linked sites.
   *
   * @throws ReplyException if a site may still have nodes that lack the type
   */
  public static void requireAtAllSites(KeyType type, Draft key) throws ReplyException {
    Feature feature = type.feature();
    ExecutionContext.Coordinator at = key.execution().coordinator();
    if (feature != null
        && at.site() != ExecutionContext.Coordinator.NO_SITE
        && !feature.isActiveAt(at.sharedVersion())) {
      throw new ReplyException(
          Reply.err(
              "%s needs cluster version %s at all sites; run RING UPGRADE FINALIZE at each"
                  .formatted(feature, feature.version())));
    }
  }

  /** Why this node does not have its cluster's version yet, or null. */
  public static @Nullable String startingReason(RingView ring) {
    String noRing = ring.state().reason(Condition.NO_RING);
    return noRing != null ? noRing : ring.state().reason(Condition.FOUNDING);
  }
}
