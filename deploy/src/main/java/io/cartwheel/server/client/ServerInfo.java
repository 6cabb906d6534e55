package io.cartwheel.server.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.ring.Position;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What INFO and CONFIG GET tell of a server. Managed services hide some of it. */
public final class ServerInfo {
  /** The default of Cartwheel's {@code max-value-size}. */
  static final int DEFAULT_MAX_VALUE_BYTES = 16 << 20;

  static final int DEFAULT_DATABASES = 16;
  private static final Pattern KEYSPACE = Pattern.compile("(?m)^db(\\d{1,9}):keys=(\\d{1,18})");

  private final RedisConnection connection;
  private final Map<String, String> fields;

  /** Uses the connection again for each question that needs it. */
  public ServerInfo(RedisConnection connection) throws IOException {
    this.connection = connection;
    this.fields = Replies.infoFields(Replies.text(connection.call("INFO")));
    if (isCartwheel()) {
      requirePlainPort();
    }
  }

  /** At Cartwheel's port for cluster clients, SCAN would list only some of the keys. */
  private void requirePlainPort() throws IOException {
    String port = field("tcp_port");
    if (!Replies.text(connection.call("CLIENT", "INFO"))
        .matches("(?s).* laddr=\\S+:" + port + " .*")) {
      throw new IOException(
          connection.url() + " is the node's port for cluster clients; use its resp.port, " + port);
    }
  }

  /** Fails if the server is a Cartwheel node whose cluster lacks keys that it should have. */
  public void requireCompleteData() throws IOException {
    String reason = isCartwheel() ? ReportedState.ofInfo(fields).incompleteReason() : null;
    if (reason != null) {
      throw new IOException("the data is incomplete: " + reason);
    }
  }

  /** A field of INFO; empty if there is none. */
  public String field(String name) {
    return fields.getOrDefault(name, "");
  }

  public boolean isCartwheel() {
    return fields.containsKey("cartwheel_version");
  }

  /**
   * IDs that do not depend on the address by which the server was reached. Two servers share one if
   * they are the same process, replicate the same master, or are nodes of one Cartwheel cluster. A
   * server that hides its IDs has only its address.
   */
  public List<String> identities() {
    List<String> ids =
        (isCartwheel() ? Stream.of("cluster_id") : Stream.of("run_id", "master_replid"))
            .map(this::field)
            .filter(id -> id.matches("[\\w-]{1,64}") && !id.matches("0+"))
            .toList();
    return ids.isEmpty() ? List.of(connection.url().host() + ":" + connection.url().port()) : ids;
  }

  /**
   * Whether a Redis has restarted or failed over since an earlier INFO, which a proxy can hide by
   * keeping its clients' connections. A promotion sets the second replication ID; the first also
   * changes for harmless reasons, such as a first replica.
   */
  public boolean hasReplaced(ServerInfo earlier) {
    String formerHistory = field("master_replid2");
    return !isCartwheel()
        && (!field("run_id").equals(earlier.field("run_id"))
            || !(formerHistory.matches("0*")
                || formerHistory.equals(earlier.field("master_replid2"))));
  }

  public boolean isRedisCluster() {
    return !isCartwheel() && field("cluster_enabled").equals("1");
  }

  /** Null if the server does not tell. */
  public @Nullable String setting(String name) throws IOException {
    Reply reply = connection.ask("CONFIG", "GET", name);
    Reply value = reply instanceof Reply.Error ? null : Replies.fields(reply).get(name);
    return value == null ? null : Replies.text(value);
  }

  /** The classes of keyspace notifications that it sends; null if the server does not tell. */
  public @Nullable String keyspaceEvents() throws IOException {
    String flags = setting("notify-keyspace-events");
    // Kvrocks does not hide the setting: it has no notifications.
    return flags == null && fields.containsKey("kvrocks_version") ? "" : flags;
  }

  /** The longest string or element that the server stores. */
  public int maxValueBytes() throws IOException {
    return isCartwheel()
        ? numericSetting("max-value-size", DEFAULT_MAX_VALUE_BYTES)
        : RedisConnection.MAX_STRING_BYTES;
  }

  int databaseCount() throws IOException {
    return numericSetting("databases", DEFAULT_DATABASES);
  }

  private int numericSetting(String name, int otherwise) throws IOException {
    String text = Objects.requireNonNullElse(setting(name), "");
    long number = RedisNumbers.parseLong(text.getBytes(UTF_8)).orElse(otherwise);
    return (int) Math.min(Integer.MAX_VALUE, number);
  }

  /** The databases that may have keys, each with an estimate of how many. */
  public SortedMap<Integer, Long> keyCounts() throws IOException {
    return keyCounts(false);
  }

  /** As {@link #keyCounts()}, but fails instead of giving 0 for keys that cannot be counted. */
  public SortedMap<Integer, Long> confirmedKeyCounts() throws IOException {
    return keyCounts(true);
  }

  private SortedMap<Integer, Long> keyCounts(boolean mustCount) throws IOException {
    SortedMap<Integer, Long> counts = new TreeMap<>();
    if (isCartwheel()) {
      // Its INFO counts one node's keys, and its DBSIZE can miss some during a failure.
      boolean hasFailed = false;
      for (int database = 0, count = databaseCount(); database < count; database++) {
        connection.select(database);
        if (mustCount) {
          counts.put(database, Replies.number(connection.call("DBSIZE")));
        } else if (!hasFailed && connection.ask("DBSIZE") instanceof Reply.Int keys) {
          counts.put(database, keys.value());
        } else {
          // Each further DBSIZE would wait seconds for the same error.
          hasFailed = true;
          counts.put(database, 0L);
        }
      }
    } else {
      Matcher line = KEYSPACE.matcher(Replies.text(connection.call("INFO", "keyspace")));
      while (line.find()) {
        counts.put(Integer.parseInt(line.group(1)), Long.parseLong(line.group(2)));
      }
    }
    return counts;
  }

  /**
   * The masters of this server's Redis Cluster, in the order of their first slots.
   *
   * @throws SlotsUncoveredException if a slot has no master
   */
  public List<SlotOwner> slotOwners() throws IOException {
    Map<ServerUrl, SlotOwner> masters = new HashMap<>();
    for (Reply range : Replies.items(connection.call("CLUSTER", "SLOTS"))) {
      List<Reply> items = Replies.items(range, 3);
      List<ServerUrl> servers = new ArrayList<>();
      for (Reply server : items.subList(2, items.size())) {
        servers.add(urlOf(Replies.items(server, 2)));
      }
      List<ServerUrl> replicas = servers.subList(1, servers.size());
      masters
          .computeIfAbsent(servers.get(0), url -> new SlotOwner(url, new BitSet(), replicas))
          .slots()
          .set(slot(items.get(0)), slot(items.get(1)) + 1);
    }
    int covered = masters.values().stream().mapToInt(master -> master.slots().cardinality()).sum();
    if (covered != Position.SLOTS) {
      throw new SlotsUncoveredException(connection.url(), covered);
    }
    return masters.values().stream()
        .sorted(Comparator.comparingInt(master -> master.slots().nextSetBit(0)))
        .toList();
  }

  private static int slot(Reply number) throws IOException {
    return Math.floorMod(Replies.number(number), Position.SLOTS);
  }

  /** A server without a host is on the same one as the server that names it. */
  private ServerUrl urlOf(List<Reply> server) throws IOException {
    String host = Replies.isNull(server.get(0)) ? "" : Replies.text(server.get(0));
    ServerUrl own = connection.url();
    Map<String, Reply> announced = server.size() > 3 ? Replies.fields(server.get(3)) : Map.of();
    if (host.equals("?")) { // The cluster prefers host names, and this server has none.
      host = Replies.text(Replies.field(announced, "ip"));
    }
    host = host.isEmpty() ? own.host() : host;
    int port = (int) Replies.number(server.get(1));
    Reply name = announced.get("hostname");
    return name == null ? own.at(host, port) : own.at(host, port, Replies.text(name));
  }
}
