package io.cartwheel.cluster.node.admin;

import io.cartwheel.cluster.format.NodeVersions;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Shows and raises the cluster version. Safe for use by all threads. */
public interface UpgradeAdmin {
  /** How far an upgrade is. */
  enum State {
    /** This node has an older directory, which it raises once the members run its release. */
    RAISING,
    /** No member's build is known to support a later version than the active one. */
    FINALIZED,
    /** Some members' builds support a later version, but not all. */
    MIXED,
    /** All members' builds support a later version; any node can still be rolled back. */
    READY,
    /** A later version is being stored, and is not active on all members yet. */
    FINALIZING
  }

  /**
   * @param versions as it has last told them; null if this process has not met it
   */
  record MemberStatus(NodeName name, boolean isReachable, @Nullable NodeVersions versions) {}

  /**
   * @param target the version that is being finalized, or else the newest that any member supports
   * @param awaited the members that hold up the next step towards it
   */
  record Status(State state, int target, List<MemberStatus> members, List<NodeName> awaited) {}

  /** The version whose formats this node sends and stores. */
  int active();

  /** Whether this node is in a new ring, and is about to activate that ring's version. */
  boolean isFounding();

  /** As this node sees it. */
  Status status();

  /**
   * Raises the cluster version to the newest that all members support.
   *
   * @param done told null once it is active on all members, or if there is nothing to raise;
   *     otherwise why not, and what to do
   */
  void finalizeUpgrade(Consumer<@Nullable String> done);
}
