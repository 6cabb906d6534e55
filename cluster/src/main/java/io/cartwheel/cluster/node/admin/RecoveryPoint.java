package io.cartwheel.cluster.node.admin;

import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;

/**
 * What a member knows of a consistent snapshot of the cluster, of which it keeps its own part.
 *
 * @param id the same at all members
 * @param timeMillis the cluster's time; no later write is in the point
 * @param pauseMillis for how long writes were held
 * @param participants the members that have pinned their rows
 * @param dispensable those of which any one may be missing, by the owners at that time
 * @param keyspaces at that time
 */
public record RecoveryPoint(
    long id,
    long timeMillis,
    int pauseMillis,
    List<NodeName> participants,
    List<NodeName> dispensable,
    Keyspaces keyspaces) {}
