package io.cartwheel.resp.command.cluster;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.protocol.RespEncoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What clients of Redis Cluster are told of the ring. It is worked out, and encoded in both
 * versions of the protocol, once for each table and each change among the members, because every
 * client asks again and again. Each kind of port has its own instance. Safe for use by all threads.
 */
final class RingReplies {
  private record Seen(Member member, boolean reachable) {}

  /** All that the replies depend on. An ownership is equal only to itself. */
  private record Basis(
      NodeName self,
      @Nullable Ownership ownership,
      List<Seen> members,
      Set<NodeName> drained,
      boolean disownsSlots) {}

  private record Told(
      Basis basis,
      Reply slots,
      Reply slotsWithoutHandshake,
      Reply shards,
      Reply nodes,
      String info) {}

  private final boolean usesTls;
  private final boolean isClusterPort;
  private volatile @Nullable Told last;

  RingReplies(boolean usesTls, boolean isClusterPort) {
    this.isClusterPort = isClusterPort;
    this.usesTls = usesTls;
  }

  Reply slots(Call call) {
    RingView ring = call.services().ring();
    boolean disownsSlots = call.services().disownsSlots();
    return call.lacksHandshake()
        ? told(ring, disownsSlots).slotsWithoutHandshake
        : slots(ring, disownsSlots);
  }

  Reply slots(RingView ring, boolean disownsSlots) {
    return told(ring, disownsSlots).slots;
  }

  Reply shards(RingView ring, boolean disownsSlots) {
    return told(ring, disownsSlots).shards;
  }

  Reply nodes(RingView ring, boolean disownsSlots) {
    return told(ring, disownsSlots).nodes;
  }

  Reply info(Call call) {
    MetricRegistry metrics = call.services().metrics();
    RingView ring = call.services().ring();
    return new Reply.Verbatim(
        "cluster_state:"
            + (ring.state().isReady() ? "ok" : "fail")
            + "\r\n"
            + told(ring, call.services().disownsSlots()).info
            + "cluster_stats_messages_sent:"
            + metrics.counter("transport.messages.sent").getCount()
            + "\r\ncluster_stats_messages_received:"
            + metrics.counter("transport.messages.received").getCount()
            + "\r\ntotal_cluster_links_buffer_limit_exceeded:0\r\n");
  }

  private Told told(RingView ring, boolean disownsSlots) {
    Ownership ownership = ring.ownership();
    List<RingView.Peer> members = ring.members();
    List<Seen> seen = new ArrayList<>(members.size());
    members.forEach(peer -> seen.add(new Seen(peer.member(), peer.reachable())));
    Set<NodeName> drained =
        members.stream()
            .map(peer -> peer.member().name())
            .filter(ring.admin().drain()::isDrained)
            .collect(Collectors.toSet());
    Basis now = new Basis(ring.self(), ownership, seen, drained, disownsSlots);
    Told told = last;
    if (told == null || !told.basis.equals(now)) {
      ClusterMap map = new ClusterMap(ring, ownership, members, drained, usesTls, disownsSlots);
      told =
          new Told(
              now,
              RespEncoder.ahead(slots(map, false)),
              RespEncoder.ahead(slots(map, map.omitsMember())),
              RespEncoder.ahead(shards(map, usesTls)),
              RespEncoder.ahead(nodes(map)),
              info(map));
      last = told;
    }
    return told;
  }

  /**
   * @param listsReplicas whether each master is its own replica in its first run. phpredis 5.3.7
   *     crashes if a master without replicas redirects it to a node that the map omits
   */
  private static Reply slots(ClusterMap map, boolean listsReplicas) {
    Map<String, Reply> addresses = new HashMap<>();
    List<Reply> runs = new ArrayList<>();
    for (ClusterMap.Run run : map.runs()) {
      boolean hasReplica = listsReplicas && !addresses.containsKey(run.master().id());
      Reply master = addresses.computeIfAbsent(run.master().id(), id -> address(run.master()));
      Reply first = Reply.integer(run.firstSlot());
      Reply last = Reply.integer(run.lastSlot());
      runs.add(
          new Reply.Array(
              hasReplica ? List.of(first, last, master, master) : List.of(first, last, master)));
    }
    return new Reply.Array(runs);
  }

  /** Encoded, because it comes again with each run that the node heads. */
  private static Reply address(ClusterMap.Node node) {
    return RespEncoder.ahead(
        new Reply.Array(
            List.of(
                Reply.bulk(node.host()),
                Reply.integer(node.port()),
                Reply.bulk(node.id()),
                new Reply.Map(List.of()))));
  }

  private Reply shards(ClusterMap map, boolean usesTls) {
    List<Reply> shards = new ArrayList<>();
    for (ClusterMap.Node node : map.nodes()) {
      List<Reply> slots = new ArrayList<>();
      for (ClusterMap.Run run : map.headedBy(node)) {
        slots.add(Reply.integer(run.firstSlot()));
        slots.add(Reply.integer(run.lastSlot()));
      }
      List<Reply> description =
          new ArrayList<>(
              List.of(
                  Reply.bulk("id"),
                  Reply.bulk(node.id()),
                  Reply.bulk("port"),
                  Reply.integer(node.port()),
                  Reply.bulk("ip"),
                  Reply.bulk(node.host()),
                  Reply.bulk("endpoint"),
                  Reply.bulk(node.host()),
                  Reply.bulk("role"),
                  Reply.bulk("master"),
                  Reply.bulk("replication-offset"),
                  Reply.ZERO,
                  Reply.bulk("health"),
                  Reply.bulk(isShownUp(map, node) ? "online" : "fail")));
      // Beside "port", because some clients read only that one.
      if (usesTls) {
        description.addAll(List.of(Reply.bulk("tls-port"), Reply.integer(node.port())));
      }
      shards.add(
          new Reply.Map(
              List.of(
                  Reply.bulk("slots"),
                  new Reply.Array(slots),
                  Reply.bulk("nodes"),
                  new Reply.Array(List.of(new Reply.Map(description))))));
    }
    return new Reply.Array(shards);
  }

  private Reply nodes(ClusterMap map) {
    StringBuilder text = new StringBuilder();
    for (ClusterMap.Node node : map.nodes()) {
      // Lettuce keeps its commands for a failed node until that is gone, or flagged noaddr.
      String failed = map.headedBy(node).isEmpty() ? ",fail,noaddr" : ",fail";
      text.append(node.id())
          .append(' ')
          .append(node.host())
          .append(':')
          .append(node.port())
          .append('@')
          .append(node.peerPort())
          .append(node.myself() ? " myself,master" : " master")
          .append(isShownUp(map, node) ? "" : failed)
          .append(" - 0 0 ")
          .append(map.epoch())
          .append(isShownUp(map, node) ? " connected" : " disconnected");
      for (ClusterMap.Run run : map.headedBy(node)) {
        text.append(' ').append(run.firstSlot());
        if (run.lastSlot() != run.firstSlot()) {
          text.append('-').append(run.lastSlot());
        }
      }
      text.append('\n');
    }
    return new Reply.Verbatim(text.toString());
  }

  /** All lines but the state and those that count, which change all the time. */
  private static String info(ClusterMap map) {
    int assigned = 0;
    int unserved = 0;
    for (ClusterMap.Run run : map.runs()) {
      int slots = run.lastSlot() - run.firstSlot() + 1;
      assigned += slots;
      unserved += run.master().reachable() ? 0 : slots;
    }
    long heads = map.nodes().stream().filter(node -> !map.headedBy(node).isEmpty()).count();
    return String.join(
        "\r\n",
        "cluster_slots_assigned:" + assigned,
        "cluster_slots_ok:" + (assigned - unserved),
        "cluster_slots_pfail:0",
        "cluster_slots_fail:" + unserved,
        "cluster_known_nodes:" + map.nodes().size(),
        "cluster_size:" + heads,
        "cluster_current_epoch:" + map.epoch(),
        "cluster_my_epoch:" + map.epoch(),
        "");
  }

  /**
   * A node that is cut off must not flag the masters that it names to cluster clients, which would
   * skip them. Its plain port shows operators what it really reaches.
   */
  private boolean isShownUp(ClusterMap map, ClusterMap.Node node) {
    return node.reachable() || (isClusterPort && map.isPresumedMaster(node));
  }
}
