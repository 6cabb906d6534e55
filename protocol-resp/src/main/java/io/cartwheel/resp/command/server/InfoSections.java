package io.cartwheel.resp.command.server;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.ring.DepartedGateway;
import io.cartwheel.cluster.ring.KeyCount;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.RefusedPeer;
import io.cartwheel.cluster.state.NodeState;
import io.cartwheel.resp.command.Migrations;
import io.cartwheel.resp.command.PeerProbe;
import io.cartwheel.resp.command.SentinelRole;
import io.cartwheel.resp.command.ServerFacts;
import io.cartwheel.resp.command.ServerMode;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.backup.LatestBackup;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The sections of INFO, as of now. Fields that have no meaning here, but that clients look for, are
 * zero.
 */
public final class InfoSections {
  private static final String NO_REPLICATION_ID = "0".repeat(40);

  private final Services services;
  private final Optional<List<KeyCount>> keys;
  private final InfoSample sample;

  /**
   * @param keys how many there are, as counted by DBSIZE; empty if they cannot be counted now
   */
  InfoSections(Services services, Optional<List<KeyCount>> keys, InfoSample sample) {
    this.services = services;
    this.keys = keys;
    this.sample = sample;
  }

  /** The fields of some sections other than {@code keyspace}, by name. */
  public static Map<String, String> fieldsOf(Services node, String... sections) {
    InfoSections info =
        new InfoSections(
            node, Optional.empty(), new InfoSample(node.metrics(), node.clock().monotonicNanos()));
    Map<String, String> texts = new LinkedHashMap<>();
    for (String section : sections) {
      info.fields(section).forEach((name, value) -> texts.put(name, String.valueOf(value)));
    }
    return texts;
  }

  /** The lines of a section, its heading first. */
  String render(String section) {
    Map<String, Object> fields = fields(section);
    StringBuilder text = new StringBuilder("# ").append(title(section)).append("\r\n");
    fields.forEach((name, value) -> text.append(name).append(':').append(value).append("\r\n"));
    return text.toString();
  }

  private boolean isCluster() {
    return services.mode() == ServerMode.CLUSTER;
  }

  private static String title(String section) {
    return section.equals("cpu")
        ? "CPU"
        : section.substring(0, 1).toUpperCase(Locale.ROOT) + section.substring(1);
  }

  private Map<String, Object> fields(String section) {
    return switch (section) {
      case "server" -> server();
      case "clients" -> clients();
      case "memory" -> InfoMemory.fields(services, sample.memory());
      case "persistence" -> InfoPersistence.fields(services);
      case "stats" -> InfoStats.fields(services);
      case "replication" -> replication();
      case "cpu" -> cpu();
      case "commandstats" -> Statistics.commands(services.frontMetrics());
      case "errorstats" -> Statistics.errors(services.frontMetrics());
      case "latencystats" -> Statistics.latencies(services.frontMetrics());
      case "cluster" -> Map.of("cluster_enabled", isCluster() ? 1 : 0);
      case "ring" -> ring();
      case "keyspace" -> keyspace();
      default -> Map.of();
    };
  }

  /** Redis leaves out an empty database, so one whose size is unknown must say so. */
  private Map<String, Object> keyspace() {
    if (keys.isEmpty()) {
      return Map.of("keys", "unknown");
    }
    Map<String, Object> fields = new LinkedHashMap<>();
    for (KeyCount count : keys.get()) {
      // Keys beyond a lowered `databases` are shown too: they still take space.
      if (count.database() == 0 || !services.databases().isClusterPort()) {
        fields.put(
            "db" + count.database(),
            "keys=" + count.live() + ",expires=" + count.expiring() + ",avg_ttl=0");
      }
    }
    return fields;
  }

  private Map<String, Object> server() {
    ServerFacts facts = services.facts();
    long nowMillis = services.coordinator().nowMillis();
    long upSeconds = facts.uptimeSeconds();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("redis_version", services.config().redisVersion());
    fields.put("cartwheel_version", facts.cartwheelVersion());
    fields.put("cartwheel_commit", facts.cartwheelCommit());
    fields.put("redis_git_sha1", "00000000");
    fields.put("redis_git_dirty", 0);
    fields.put("redis_build_id", "0");
    fields.put("redis_mode", services.mode().text());
    fields.put(
        "os",
        System.getProperty("os.name")
            + " "
            + System.getProperty("os.version")
            + " "
            + System.getProperty("os.arch"));
    fields.put("arch_bits", 64);
    fields.put("multiplexing_api", facts.io());
    fields.put("java_version", System.getProperty("java.version"));
    fields.put("process_id", ProcessHandle.current().pid());
    fields.put("process_supervised", "no");
    // Applications take a new run_id for a restart that may have lost writes, and nodes lose none.
    String ofCluster =
        HexFormat.of().toHexDigits(services.ring().clusterId()).repeat(3).substring(0, 40);
    fields.put("run_id", services.clusterFace() ? facts.runId() : ofCluster);
    fields.put("node_run_id", facts.runId());
    fields.put("tcp_port", facts.respPort());
    fields.put("server_time_usec", nowMillis * 1000);
    fields.put("uptime_in_seconds", upSeconds);
    fields.put("uptime_in_days", upSeconds / 86_400);
    fields.put("hz", 10);
    fields.put("configured_hz", 10);
    fields.put("executable", "");
    fields.put("config_file", facts.configFile());
    fields.put("io_threads_active", facts.loops() > 1 ? 1 : 0);
    return fields;
  }

  private Map<String, Object> clients() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("connected_clients", services.clients().count());
    fields.put(
        "cluster_connections", isCluster() ? Math.max(0, services.ring().members().size() - 1) : 0);
    fields.put("maxclients", services.config().maxClients());
    fields.put("max_file_descriptors", ProcessFigures.maxFileDescriptors());
    fields.put("client_recent_max_input_buffer", services.clients().recentInputBytes());
    fields.put("client_recent_max_output_buffer", services.clients().recentOutputBytes());
    fields.put("blocked_clients", services.clients().blocked());
    fields.put("tracking_clients", services.switchboard().trackers().counts().clients());
    fields.put("clients_in_timeout_table", 0);
    fields.put("total_blocking_keys", 0);
    fields.put("total_blocking_keys_on_nokey", 0);
    return fields;
  }

  private Map<String, Object> replication() {
    Map<String, Object> fields = new LinkedHashMap<>();
    SentinelRole.Master master = services.masterBeyondCut();
    fields.put("role", master == null ? "master" : "slave");
    if (master != null) {
      fields.put("master_host", master.host());
      fields.put("master_port", master.port());
      fields.put("master_link_status", "down");
      // Monitoring agents expect these of every replica. Redis has -1 for a link that never was up.
      fields.put("master_last_io_seconds_ago", -1);
      fields.put("master_sync_in_progress", 0);
      fields.put("slave_repl_offset", 0);
      fields.put("master_link_down_since_seconds", -1);
      fields.put("slave_read_only", 0);
    }
    // For tools that find an importing node among a Redis's replicas: never promote it.
    fields.put("slave_priority", 0);
    fields.put("connected_slaves", 0);
    fields.put("master_failover_state", "no-failover");
    fields.put("master_replid", NO_REPLICATION_ID);
    fields.put("master_replid2", NO_REPLICATION_ID);
    fields.put("master_repl_offset", 0);
    fields.put("second_repl_offset", -1);
    fields.put("repl_backlog_active", 0);
    fields.put("repl_backlog_size", 0);
    fields.put("repl_backlog_first_byte_offset", 0);
    fields.put("repl_backlog_histlen", 0);
    return fields;
  }

  private Map<String, Object> cpu() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("used_cpu_sys", sample.cpu().systemSeconds());
    fields.put("used_cpu_user", sample.cpu().userSeconds());
    fields.put("used_cpu_sys_children", "0.000000");
    fields.put("used_cpu_user_children", "0.000000");
    return fields;
  }

  private Map<String, Object> ring() {
    RingView ring = services.ring();
    Ownership ownership = ring.ownership();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("cluster_name", ring.clusterName());
    fields.put("cluster_id", ClusterIdentity.text(ring.clusterId()));
    fields.put("node_name", ring.self());
    fields.put("members", ring.members().size());
    fields.put(
        "members_reachable", ring.members().stream().filter(RingView.Peer::reachable).count());
    fields.put(
        PeerProbe.GatewayReport.SEED_NODES,
        String.join(",", ring.seedNodes().stream().map(NodeName::value).toList()));
    List<RefusedPeer> refused = ring.refusedPeers();
    for (int i = 0; i < refused.size(); i++) {
      fields.put("refused_peer" + i, describe(refused.get(i)));
    }
    fields.put(
        "waiting_nodes",
        String.join(
            ",", ring.admin().waitingSeats().stream().map(seat -> seat.name().value()).toList()));
    putDepartedGateways(ring.departedGateways(), fields);
    fields.put("partitions", ownership == null ? 0 : ownership.partitions());
    NodeState state = ring.state().snapshot();
    fields.put("state", Objects.requireNonNullElse(state.unreadyReason(), "ok"));
    fields.put("health", state.severity().word());
    state.byCode().forEach((code, reason) -> fields.put("reason_" + code, reason));
    fields.put("login_required", services.acl().users().isOpen() ? 0 : 1);
    fields.put("users_changed", services.acl().store().hasStoredUsers() ? 1 : 0);
    fields.put("defaults", ring.admin().keyspaces().defaults().name().toLowerCase(Locale.ROOT));
    fields.put("unsaved_keyspace_events", services.config().hasUnsavedEvents() ? 1 : 0);
    fields.put("backup_age_seconds", Math.floorDiv(LatestBackup.ageMillis(services), 1000));
    fields.put("backup_last_good", LatestBackup.lastGood(services));
    fields.put("overridden_settings", String.join(",", services.config().overridden()));
    fields.putAll(services.config().setupFields());
    Migrations.ImportHealth imported = services.process().migrations().importHealth();
    fields.put("import_state", imported.state());
    fields.put("import_stalled", imported.isStalled() ? 1 : 0);
    fields.put("import_lag_seconds", imported.lagSeconds());
    fields.put("import_source_ids", imported.sourceIds());
    fields.putAll(sample.metricFields());
    fields.putAll(services.frontMetrics().siblingReplies.fields());
    return fields;
  }

  private static void putDepartedGateways(
      List<DepartedGateway> departed, Map<String, Object> fields) {
    List<String> stopped = new ArrayList<>();
    int lost = 0;
    for (DepartedGateway gateway : departed) {
      if (gateway.isLost()) {
        fields.put(
            "lost_gateway" + lost++,
            "name=%s,address=%s,lost-ms=%s"
                .formatted(gateway.name(), gateway.address(), gateway.agoMillis()));
      } else {
        stopped.add(gateway.name().value());
      }
    }
    fields.put("stopped_gateways", String.join(",", stopped));
  }

  private static String describe(RefusedPeer peer) {
    String host = "host=" + peer.host();
    return peer.name() == null
        ? host
        : host + ",name=" + peer.name() + ",role=" + (peer.isGateway() ? "gateway" : "member");
  }
}
