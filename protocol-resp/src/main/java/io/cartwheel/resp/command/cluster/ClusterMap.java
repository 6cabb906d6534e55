package io.cartwheel.resp.command.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.shard.OwnerChoice;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The ring in Redis Cluster's words: nodes with ids, and runs of slots. A snapshot. */
final class ClusterMap {

  /**
   * A member as clients address it.
   *
   * @param id 40 hex digits, a hash of cluster and node name: the same at every node and after
   *     every restart
   */
  record Node(
      NodeName name,
      String id,
      String host,
      int port,
      int peerPort,
      boolean reachable,
      boolean myself) {}

  /**
   * Adjacent slots of one master, both ends included. Their other owners are not shown as replicas:
   * they are masters of other slots, and clients give each node only one role.
   *
   * @param master as {@link OwnerChoice#master(Owners)}
   */
  record Run(int firstSlot, int lastSlot, Node master) {}

  private final Map<NodeName, Node> nodes = new LinkedHashMap<>();

  /** The owners of each partition in turn; none while there is no table. */
  private final List<Owners> partitions;

  private final List<Run> runs = new ArrayList<>();
  private final boolean disownsSlots;

  /**
   * @param ownership null while there is no table
   * @param members in order of their names
   * @param drained the members that clients are to leave
   * @param usesTls whether the clients that ask do
   * @param disownsSlots whether to choose the masters as the unreachable nodes presumably do
   */
  ClusterMap(
      RingView ring,
      @Nullable Ownership ownership,
      List<RingView.Peer> members,
      Set<NodeName> drained,
      boolean usesTls,
      boolean disownsSlots) {
    this.disownsSlots = disownsSlots;
    partitions = ownership == null ? List.of() : ownership.all().toList();
    for (RingView.Peer peer : members) {
      Member member = usesTls ? peer.member().overTls() : peer.member();
      nodes.put(
          member.name(),
          new Node(
              member.name(),
              idOf(ring.clusterName(), member.name()),
              host(member.clusterAddress()),
              port(member.clusterAddress()),
              port(member.peerAddress()),
              peer.reachable(),
              member.name().equals(ring.self())));
    }
    for (Owners owners : partitions) {
      Node head =
          nodes.get(
              OwnerChoice.master(
                  owners, name -> isReachable(name) != disownsSlots, drained::contains));
      if (head != null) {
        append(owners.partition(), head);
      }
    }
  }

  static String idOf(String clusterName, NodeName name) {
    try {
      MessageDigest sha1 = MessageDigest.getInstance("SHA-1");
      sha1.update(clusterName.getBytes(UTF_8));
      sha1.update((byte) 0);
      sha1.update(name.value().getBytes(UTF_8));
      return HexFormat.of().formatHex(sha1.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java platform has SHA-1", e);
    }
  }

  static String host(String address) {
    String host = address.substring(0, Math.max(0, address.lastIndexOf(':')));
    return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }

  static int port(String address) {
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }

  /** All members, in order of their names. */
  List<Node> nodes() {
    return List.copyOf(nodes.values());
  }

  /** Grows with the epoch of any partition, from 1; 0 without a table. */
  long epoch() {
    return partitions.isEmpty()
        ? 0
        : 1 + partitions.stream().mapToLong(owners -> owners.epoch() - 1).sum();
  }

  /** All slots with their masters, none while there is no table. */
  List<Run> runs() {
    return List.copyOf(runs);
  }

  /**
   * The slots whose master this is, both ends of a run included. Otherwise clients that learn the
   * topology from this would go on sending a dead node the keys of its slots.
   */
  List<Run> headedBy(Node node) {
    return runs.stream().filter(run -> run.master.equals(node)).toList();
  }

  /** Whether a member heads no slot, so that CLUSTER SLOTS does not name it. */
  boolean omitsMember() {
    return runs.stream().map(Run::master).distinct().count() < nodes.size();
  }

  /** Whether this node is cut off, and sends clients to that one. */
  boolean isPresumedMaster(Node node) {
    return disownsSlots && !headedBy(node).isEmpty();
  }

  private boolean isReachable(NodeName name) {
    return nodes.containsKey(name) && nodes.get(name).reachable;
  }

  private void append(int partition, Node master) {
    int width = Position.SLOTS / partitions.size();
    int first = partition * width;
    Run before = runs.isEmpty() ? null : runs.get(runs.size() - 1);
    if (before != null && before.lastSlot + 1 == first && before.master.equals(master)) {
      runs.set(runs.size() - 1, new Run(before.firstSlot, first + width - 1, master));
    } else {
      runs.add(new Run(first, first + width - 1, master));
    }
  }
}
