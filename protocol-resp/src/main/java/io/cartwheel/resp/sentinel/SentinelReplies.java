package io.cartwheel.resp.sentinel;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.sentinel.Topology.Node;
import java.util.ArrayList;
import java.util.List;

/** A topology in the fields of Redis Sentinel's replies. All values are strings, as there. */
record SentinelReplies(String masterName, Topology topology) {
  /** Null if neither this node nor the master serves: the next Sentinel may know better. */
  Reply masterAddress() {
    if (!topology.master().isChosen() || !(topology.own().isServing() || topology.isMasterUp())) {
      return Reply.NULL_ARRAY;
    }
    Endpoint master = Endpoint.of(topology.master().address());
    return new Reply.Array(List.of(Reply.bulk(master.host()), Reply.bulk(master.port())));
  }

  Reply masters() {
    return topology.master().isChosen() ? new Reply.Array(List.of(master())) : Reply.EMPTY_ARRAY;
  }

  Reply master() {
    if (!topology.master().isChosen()) {
      return Reply.err("No master has been chosen yet: this node does not serve");
    }
    String runId = topology.masterNode().map(node -> node.report().runId()).orElse("");
    return new Fields(
            masterName, topology.master().address(), runId, "master", topology.isMasterUp())
        .with("role-reported", "master")
        .with("config-epoch", topology.master().epoch())
        .with("num-slaves", topology.replicas().size())
        .with("num-other-sentinels", topology.otherSentinels().size())
        .with("quorum", topology.nodes().stream().filter(Node::isUp).count())
        .with("failover-timeout", 0)
        .with("parallel-syncs", 0)
        .reply();
  }

  Reply replicas() {
    return topology.master().isChosen()
        ? new Reply.Array(topology.replicas().stream().map(this::replica).toList())
        : Reply.EMPTY_ARRAY;
  }

  private Reply replica(Node node) {
    Endpoint master = Endpoint.of(topology.master().address());
    return new Fields(node.address(), node.address(), node.report().runId(), "slave", node.isUp())
        .with("role-reported", "slave")
        .with("master-link-down-time", 0)
        .with("master-link-status", node.isUp() ? "ok" : "err")
        .with("master-host", master.host())
        .with("master-port", master.port())
        .with("slave-priority", 100)
        .with("slave-repl-offset", 0)
        .with("replica-announced", 1)
        .reply();
  }

  Reply sentinels() {
    return new Reply.Array(
        topology.otherSentinels().stream().map(SentinelReplies::sentinel).toList());
  }

  private static Reply sentinel(Node node) {
    Report report = node.report();
    return new Fields(
            report.runId(), report.address(), report.runId(), "sentinel", node.isReachable())
        .with("last-hello-message", 0)
        .with("voted-leader", "?")
        .with("voted-leader-epoch", 0)
        .reply();
  }

  /** The lines of INFO's section. */
  List<String> infoLines() {
    if (!topology.master().isChosen()) {
      return List.of("sentinel_masters:0", "sentinel_tilt:0");
    }
    return List.of(
        "sentinel_masters:1",
        "sentinel_tilt:0",
        "master0:name=%s,status=%s,address=%s,slaves=%s,sentinels=%s"
            .formatted(
                masterName,
                topology.isMasterUp() ? "ok" : "sdown",
                topology.master().address(),
                topology.replicas().size(),
                topology.otherSentinels().size() + 1));
  }

  /** The description of a master, a replica or a Sentinel. */
  private static final class Fields {
    /** They describe Redis Sentinel's own connections. Some clients require them to be numbers. */
    private static final List<String> ALWAYS_ZERO =
        List.of(
            "link-pending-commands",
            "link-refcount",
            "last-ping-sent",
            "last-ok-ping-reply",
            "last-ping-reply",
            "info-refresh",
            "role-reported-time");

    private final List<Reply> items = new ArrayList<>();

    Fields(String name, String address, String runId, String role, boolean isUp) {
      with("name", name);
      with("ip", Endpoint.of(address).host());
      with("port", Endpoint.of(address).port());
      with("runid", runId);
      with("flags", isUp ? role : "s_down," + role + ",disconnected");
      ALWAYS_ZERO.forEach(field -> with(field, 0));
      with("down-after-milliseconds", Sentinel.DOWN_AFTER_MILLIS);
    }

    Fields with(String field, Object value) {
      items.add(Reply.bulk(field));
      items.add(Reply.bulk(value.toString()));
      return this;
    }

    Reply reply() {
      return new Reply.Map(items);
    }
  }
}
