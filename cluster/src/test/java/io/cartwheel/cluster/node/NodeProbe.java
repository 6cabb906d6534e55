package io.cartwheel.cluster.node;

import io.cartwheel.cluster.antientropy.ReplicaSyncState;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.coordinate.CoordinatorShard;
import io.cartwheel.cluster.handoff.Handoff;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.node.admin.NodeAdmin;
import io.cartwheel.cluster.node.member.MemberParts;
import io.cartwheel.cluster.node.member.MemberProbe;
import io.cartwheel.cluster.replica.hashtree.HashRoots;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.cache.RowCache;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.version.HybridClock;
import java.util.List;

/**
 * Looks into a node, for what should be gone once all is quiet and for what replicas should agree
 * on. Not in the kit, because a node shows this to its own package only.
 */
public final class NodeProbe {
  private NodeProbe() {}

  /** What is under way, in words; null where nothing is. */
  public static String leftovers(Node node) {
    int left = inFlight(node);
    return left == 0 ? null : left + " requests, calls and writes of the coordinators";
  }

  /** What the node holds for clients' requests, other than memory, in words; null for nothing. */
  public static String holdings(Node node) {
    if (!node.requests.transactions.isIdle()
        || (node.parts instanceof MemberParts member
            && !MemberProbe.participants(member).isIdle())) {
      return "locks, or places in the lines for them";
    } else if (hasBlockedClients(node)) {
      return "places of blocked clients";
    }
    return leftovers(node);
  }

  /** Whether any line of this coordinator has a place. */
  public static boolean hasBlockedClients(Node node) {
    return node.requests.notices.hasBlockedClients();
  }

  /** Who owns a key, as the node sees it. */
  public static Owners ownersOf(Node node, Key key) {
    Ownership ownership = node.ring().ownership();
    return ownership.of(ownership.partitionOf(key));
  }

  public static Ring ring(Node node) {
    return node.control.ring;
  }

  public static RowStore rows(Node node, int shard) {
    return MemberProbe.replica(member(node)).rows(shard);
  }

  /** Floods a shard's row cache of at most so many bytes with items of a list that nobody reads. */
  public static void evictRecords(Node node, int shard, long cacheBytes) {
    byte[] filler = new byte[1_500];
    RowCache cache = rows(node, shard).lookup().cache();
    ElementId id = TestUpdates.element(new byte[0], ElementKind.ITEM.stored(new byte[1]));
    for (int i = 0; i < 2 * cacheBytes / filler.length; i++) {

      cache.put(id, 0, filler, 0, filler.length);
      cache.forget(id);
    }
  }

  /** Hybrid time at the node, in milliseconds. */
  public static long hybridMillis(Node node) {
    return clock(node).nowMillis();
  }

  /** Whether the node says that its replica of the partition is current. */
  public static boolean isCurrent(Node node, int partition) {
    return freshness(node).isCurrent(partition);
  }

  /** Between which nodes the hash trees differ, in words; null where all owners' are equal. */
  public static String treeDifference(List<Node> nodes) {
    Ownership ownership = nodes.get(0).ring().ownership();
    for (int p = 0; p < ownership.partitions(); p++) {
      List<NodeName> owners = ownership.of(p).committed();
      for (Node one : nodes) {
        for (Node other : nodes) {
          int a = owners.indexOf(one.ring().self());
          int b = owners.indexOf(other.ring().self());
          int copies = Math.max(a, b) + 1;
          if (a >= 0 && b >= 0 && roots(one).root(p, copies) != roots(other).root(p, copies)) {
            return "the trees of partition "
                + p
                + " differ between "
                + one.ring().self()
                + " and "
                + other.ring().self();
          }
        }
      }
    }
    return null;
  }

  /** The root of the hash tree over all rows of a partition, at its first owner among the nodes. */
  public static long rootAtFirstOwner(List<Node> nodes, int partition) {
    return roots(
            nodes.stream()
                .filter(node -> node.ring().ownership().of(partition).ownPlace() == 0)
                .findAny()
                .orElseThrow())
        .root(partition, 1);
  }

  /** The latest change of the keyspaces that a node knows. */
  public static KeyspaceChange keyspaceChange(Node node) {
    return ((NodeAdmin) node.ring().admin()).membership().view().keyspaceChange();
  }

  /** How much the coordinators have under way. */
  static int inFlight(Node node) {
    return node.requests.coordinators.stream().mapToInt(CoordinatorShard::inFlight).sum();
  }

  static HybridClock clock(Node node) {
    return node.control.clock;
  }

  static HashRoots roots(Node node) {
    return MemberProbe.replica(member(node)).roots();
  }

  /** Which of its replicas are current; to be asked on the loop of the partition's shard. */
  static ReplicaSyncState freshness(Node node) {
    return MemberProbe.freshness(member(node));
  }

  static Handoff handoff(Node node) {
    return (Handoff) node.parts.common().held();
  }

  /** Injects a message, as if the node had sent it. */
  static void send(Node node, int shard, NodeName to, Message message) {
    node.requests.layer.outbox.send(shard, to, message);
  }

  private static MemberParts member(Node node) {
    return (MemberParts) node.parts;
  }
}
