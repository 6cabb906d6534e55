package io.cartwheel.cluster.site;

import io.cartwheel.cluster.format.NodeVersions;
import io.cartwheel.cluster.format.VersionRange;
import io.cartwheel.cluster.message.SiteMessages;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.transport.Network;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Admits only the nodes of listed sites, and remembers the site of each. */
final class SiteGate implements Network.Gate {
  private record Admitted(long siteId, VersionRange build) {}

  private final SitePort port;
  private final SiteView view;
  private final Network.Gate cluster;

  /** Replaced on the control loop, and read for every message. */
  private volatile Map<NodeName, Admitted> admitted = new HashMap<>();

  /**
   * @param cluster the gate for this node's peers, which knows its identity and versions
   */
  SiteGate(SitePort port, SiteView view, Network.Gate cluster) {
    this.port = port;
    this.view = view;
    this.cluster = cluster;
  }

  /** This node in handshakes. Racks mean nothing between sites, so that field carries the terms. */
  Member card(Member self) {
    return new Member(
        new NodeName(port.siteName() + "/" + self.name()),
        self.dataId(),
        port.address(),
        self.respAddress(),
        self.clusterAddress(),
        port.terms(),
        1);
  }

  /** The cluster id of a node that has been admitted; 0 for any other. From any thread. */
  long siteOf(NodeName node) {
    Admitted known = admitted.get(node);
    return known == null ? 0 : known.siteId;
  }

  /**
   * Whether a node's build supports a cluster version, by its latest handshake. From any thread.
   */
  boolean supports(NodeName node, int version) {
    Admitted known = admitted.get(node);
    return known != null && known.build.contains(version);
  }

  @Override
  public ClusterIdentity identity() {
    return cluster.identity();
  }

  @Override
  public NodeVersions versions() {
    return cluster.versions();
  }

  @Override
  public @Nullable String refuse(Member peer, ClusterIdentity theirs) {
    SiteDirectory directory = view.directory();
    String here = "site " + port.siteName();
    if (theirs.id() == 0 || theirs.id() == directory.ownId()) {
      return peer.name() + " belongs to no other cluster than " + here;
    }
    if (!peer.rack().equals(port.terms())) {
      return here + " has " + port.terms() + ", but " + peer.name() + " has " + peer.rack();
    }
    if (directory.own() == null) {
      // The other side has the list, and checks this cluster against it.
      return directory.joinSeeds().isEmpty() ? here + " has not been given RING SITE JOIN" : null;
    }
    Site site = directory.find(theirs.id());
    if (site == null) {
      return "cluster " + ClusterIdentity.text(theirs.id()) + " has not been added at " + here;
    }
    if (!directory.isLinkedTo(site.id())) {
      return (site.state() == Site.State.REMOVED ? "site " + site.name() : here)
          + " has been removed, and can return only as a new, empty cluster";
    }
    return peer.name().value().startsWith(site.name() + "/")
        ? null
        : "site.name of " + peer.name() + " must be " + site.name() + ", as it was added";
  }

  @Override
  public @Nullable String admit(NodeName peer, ClusterIdentity identity, NodeVersions theirs) {
    if (Math.min(theirs.stored().active(), versions().stored().active()) < SiteMessages.SINCE) {
      return "sites need cluster version " + SiteMessages.SINCE;
    }
    String conflict = versions().conflictOfBuilds("site " + port.siteName(), theirs, peer.value());
    if (conflict != null) {
      return conflict;
    }
    int shared = view.directory().versions().shared();
    if (theirs.stored().required() < shared) {
      return "the sites use cluster version %d; send RING UPGRADE FINALIZE to %s"
          .formatted(shared, peer);
    }
    Map<NodeName, Admitted> next = new HashMap<>(admitted);
    next.put(peer, new Admitted(identity.id(), theirs.supported()));
    admitted = next;
    return null;
  }
}
