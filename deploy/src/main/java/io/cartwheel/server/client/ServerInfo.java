package io.cartwheel.server.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What INFO and CONFIG GET tell of a server. Managed services hide some of it. */
public final class ServerInfo {
  /** The default of Cartwheel's {@code max-value-size}. */
  static final int DEFAULT_MAX_VALUE_BYTES = 16 << 20;

  static final int DEFAULT_DATABASES = 16;
  private static final int SLOTS = 16_384;
  private static final Pattern KEYSPACE = Pattern.compile("(?m)^db(\\d{1,9}):keys=(\\d{1,18})");

  private final RedisConnection connection;
  private final Map<String, String> fields = new HashMap<>();

  /** Uses the connection again for each question that needs it. */
  public ServerInfo(RedisConnection connection) throws IOException {
    this.connection = connection;
    for (String line : Replies.text(connection.call("INFO")).lines().toList()) {
      String[] field = line.split(":", 2);
      if (field.length == 2) {
        fields.put(field[0], field[1]);
      }
    }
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

  /** A field of INFO; empty if there is none. */
  public String field(String name) {
    return fields.getOrDefault(name, "");
  }

  public boolean isCartwheel() {
    return fields.containsKey("cartwheel_version");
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
    SortedMap<Integer, Long> counts = new TreeMap<>();
    if (isCartwheel()) {
      // Its INFO counts one node's keys, and its DBSIZE can miss some during a failure.
      for (int database = 0, count = databaseCount(); database < count; database++) {
        connection.select(database);
        counts.put(database, connection.ask("DBSIZE") instanceof Reply.Int n ? n.value() : 0L);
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
   * The servers that together have all keys: the masters of a Redis Cluster, else this one.
   *
   * @throws IOException also if a slot has no master
   */
  public List<ServerUrl> shards() throws IOException {
    if (!isRedisCluster()) {
      return List.of(connection.url());
    }
    Set<ServerUrl> masters = new LinkedHashSet<>();
    long covered = 0;
    for (Reply range : Replies.items(connection.call("CLUSTER", "SLOTS"))) {
      List<Reply> items = Replies.items(range, 3);
      covered += Replies.number(items.get(1)) - Replies.number(items.get(0)) + 1;
      List<Reply> master = Replies.items(items.get(2), 2);
      String host = Replies.isNull(master.get(0)) ? "" : Replies.text(master.get(0));
      masters.add(
          connection
              .url()
              .at(
                  host.isEmpty() ? connection.url().host() : host,
                  (int) Replies.number(master.get(1))));
    }
    if (covered != SLOTS) {
      throw new IOException(
          "the Redis Cluster at "
              + connection.url()
              + " has masters for only "
              + covered
              + " of "
              + SLOTS
              + " slots");
    }
    return List.copyOf(masters);
  }
}
