package io.cartwheel.server.migration.replica;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.client.SlotOwner;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds a source's current masters, also after a failover. It remembers the servers that the source
 * has named, and asks those when the last one no longer leads. For one thread.
 *
 * <p>Outside of a Redis Cluster, another server is taken only if it continues the same replication
 * history. That tells a promoted replica from a master that has come back empty.
 */
final class SourceLocator {
  private static final int REPLY_MILLIS = 5_000;

  /** They must fit into a stored position. */
  private static final int MAX_KNOWN_CHARS = 3_000;

  private static final Pattern REPLICA = Pattern.compile("ip=([^,]+),port=([1-9]\\d{0,4}),.*");
  private static final Pattern ADDRESS = Pattern.compile("([^,]+):(\\d{1,5})");

  private final ServerUrl named;

  /** The server that answered last, then the others. */
  private List<ServerUrl> known = new ArrayList<>();

  private String replicationId;
  private volatile List<String> identities = List.of();

  /**
   * @param named the user's URL
   * @param remembered what {@link #describe} has written, or nothing
   */
  SourceLocator(ServerUrl named, Status.Line remembered) {
    this.named = named;
    this.replicationId = remembered.text("id");
    Matcher address = ADDRESS.matcher(remembered.text("servers"));
    while (address.find()) {
      known.add(named.at(address.group(1), Integer.parseInt(address.group(2))));
    }
  }

  Status.Line describe(Status.Line line) {
    StringBuilder servers = new StringBuilder();
    for (int i = 0; i < known.size() && servers.length() < MAX_KNOWN_CHARS; i++) {
      ServerUrl url = known.get(i);
      servers.append(url.host()).append(':').append(url.port()).append(',');
      if (url.tlsAlias() != null && !url.tlsAlias().equals(named.host())) {
        // A successor cannot check this server's certificate by its address alone.
        servers.append(url.tlsAlias()).append(':').append(url.port()).append(',');
      }
    }
    return line.put("id", replicationId).put("servers", servers);
  }

  /** Of the server that was located last. From any thread. */
  List<String> identities() {
    return identities;
  }

  /** The masters, in the order of their first slots. */
  List<SlotOwner> locate() throws IOException {
    Set<ServerUrl> candidates = new LinkedHashSet<>(known);
    candidates.add(named);
    ServerUrl last = candidates.iterator().next();
    ServerInfo atLast = null;
    IOException failure = null;
    for (ServerUrl url : candidates) {
      Retries.checkCancelled();
      try (RedisConnection connection = RedisConnection.open(url, REPLY_MILLIS)) {
        ServerInfo info = new ServerInfo(connection);
        if (info.isRedisCluster()) {
          identities = info.identities();
          return adoptCluster(url, info.slotOwners());
        } else if (leads(url, info)) {
          return adopt(url, info);
        }
        atLast = url.equals(last) ? info : atLast;
      } catch (IOException e) {
        failure = failure == null ? e : failure;
      }
    }
    if (atLast == null) {
      throw Objects.requireNonNull(failure);
    }
    // It has restarted, or is a replica whose master is out of reach. A Redis would follow it too.
    return adopt(last, atLast);
  }

  private boolean leads(ServerUrl url, ServerInfo info) {
    boolean continuesHistory =
        replicationId.isEmpty()
            || replicationId.equals(info.field("master_replid"))
            || replicationId.equals(info.field("master_replid2"));
    // Users name a replica to spare its master the snapshot.
    return continuesHistory
        && (!isReplica(info)
            || (url.equals(named) && info.field("master_link_status").equals("up")));
  }

  private static boolean isReplica(ServerInfo info) {
    return !info.field("master_host").isEmpty();
  }

  private List<SlotOwner> adopt(ServerUrl url, ServerInfo info) {
    Set<ServerUrl> servers = new LinkedHashSet<>(List.of(url));
    if (isReplica(info)) {
      servers.add(masterOf(url, info));
    }
    for (int i = 0; !info.field("slave" + i).isEmpty(); i++) {
      Matcher replica = REPLICA.matcher(info.field("slave" + i));
      if (replica.matches()) {
        servers.add(url.at(replica.group(1), Integer.parseInt(replica.group(2))));
      }
    }
    known = List.copyOf(servers);
    replicationId = info.field("master_replid");
    identities = info.identities();
    return List.of(SlotOwner.ofAll(url));
  }

  private List<SlotOwner> adoptCluster(ServerUrl url, List<SlotOwner> masters) {
    Set<ServerUrl> servers = new LinkedHashSet<>(List.of(url));
    masters.forEach(master -> servers.add(master.url()));
    masters.forEach(master -> servers.addAll(master.replicas()));
    known = List.copyOf(servers);
    return masters;
  }

  private static ServerUrl masterOf(ServerUrl replica, ServerInfo info) {
    return replica.at(info.field("master_host"), Integer.parseInt(info.field("master_port")));
  }

  /**
   * The end of all that a server has acknowledged to its clients. For a replica that is its
   * master's offset, if the master tells it.
   */
  static StreamOffset acknowledgedBy(ServerUrl url, Report report) throws IOException {
    ServerInfo info = infoOf(url);
    if (isReplica(info)) {
      try {
        return offsetOf(infoOf(masterOf(url, info)));
      } catch (LinkException | ErrorReplyException e) {
        report.warn(
            url + " is a replica, and may lack its master's last writes: " + e.getMessage());
      }
    }
    return offsetOf(info);
  }

  static StreamOffset offsetOf(ServerInfo info) throws IOException {
    String offset = info.field("master_repl_offset");
    if (!offset.matches("\\d{1,18}")) {
      throw Replies.unexpected("a replication offset in INFO");
    }
    return new StreamOffset(info.field("master_replid"), Long.parseLong(offset));
  }

  static ServerInfo infoOf(ServerUrl url) throws IOException {
    try (RedisConnection connection = RedisConnection.open(url, REPLY_MILLIS)) {
      return new ServerInfo(connection);
    }
  }
}
