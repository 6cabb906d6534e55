package io.cartwheel.resp.command.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.node.RingView;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.Position;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
   * Adjacent slots of the same owners, both ends included.
   *
   * @param owners those that can be reached, in the order of the preference list; if none can, the
   *     first of all
   */
  record Run(int firstSlot, int lastSlot, List<Node> owners) {}

  private final Map<NodeName, Node> nodes = new LinkedHashMap<>();

  /** The owners of each partition in turn; none while there is no table. */
  private final List<Owners> partitions;

  private final List<Run> ownedRuns = new ArrayList<>();
  private final Map<NodeName, List<Run>> headedRuns = new LinkedHashMap<>();

  /**
   * @param ownership null while there is no table
   * @param members in order of their names
   */
  ClusterMap(RingView ring, @Nullable Ownership ownership, List<RingView.Peer> members) {
    partitions = ownership == null ? List.of() : ownership.all().toList();
    for (RingView.Peer peer : members) {
      Member member = peer.member();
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
      append(ownedRuns, owners.partition(), shown(owners));
      Node head = nodes.get(owners.head(this::isReachable));
      if (head != null) {
        List<Run> headed = headedRuns.computeIfAbsent(head.name, name -> new ArrayList<>());
        append(headed, owners.partition(), List.of(head));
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

  private static String host(String address) {
    String host = address.substring(0, Math.max(0, address.lastIndexOf(':')));
    return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }

  private static int port(String address) {
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }

  boolean hasTable() {
    return !partitions.isEmpty();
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

  /** All slots with their owners, none while there is no table. */
  List<Run> runs() {
    return List.copyOf(ownedRuns);
  }

  /**
   * The slots whose first reachable owner this is, both ends of a run included. Otherwise clients
   * that learn the topology from this would go on sending a dead node the keys of its slots.
   */
  List<Run> headedBy(Node node) {
    return List.copyOf(headedRuns.getOrDefault(node.name, List.of()));
  }

  private boolean isReachable(NodeName name) {
    return nodes.containsKey(name) && nodes.get(name).reachable;
  }

  private void append(List<Run> runs, int partition, List<Node> owners) {
    int width = Position.SLOTS / partitions.size();
    int first = partition * width;
    Run before = runs.isEmpty() ? null : runs.get(runs.size() - 1);
    if (before != null && before.lastSlot + 1 == first && before.owners.equals(owners)) {
      runs.set(runs.size() - 1, new Run(before.firstSlot, first + width - 1, owners));
    } else {
      runs.add(new Run(first, first + width - 1, owners));
    }
  }

  /** As in Redis, nodes that are down are left out: some clients ask every node that is listed. */
  private List<Node> shown(Owners owners) {
    List<NodeName> reachable = owners.committed().stream().filter(this::isReachable).toList();
    return (reachable.isEmpty() ? List.of(owners.first()) : reachable)
        .stream().map(nodes::get).filter(Objects::nonNull).toList();
  }
}
