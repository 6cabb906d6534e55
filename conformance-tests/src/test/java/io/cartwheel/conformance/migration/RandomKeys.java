package io.cartwheel.conformance.migration;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.conformance.kit.RawClient;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** Writes random keys to any server, and reads them back without the migration's own code. */
@NullMarked
final class RandomKeys {
  static final List<Integer> DATABASES = List.of(0, 1, 9);

  /** Few names, so that the same ones occur in several databases, and on both sides. */
  private static final int NAMES_PER_TYPE = 4;

  /** With the padding, so many elements are read in pages and written in batches. */
  private static final int LARGE_ELEMENTS = 1_100;

  private static final String PADDING = "x".repeat(1_000);

  /** By type. The first adds the unique TEXT; SMALL is a number that recurs. */
  private static final SortedMap<String, List<String>> WRITES =
      new TreeMap<>(
          Map.of(
              "string",
                  List.of(
                      "APPEND KEY TEXT",
                      "SET KEY TEXT",
                      "SETBIT KEY SMALL 1",
                      "SET KEY SMALL PXAT TIME",
                      "INCR KEY"),
              "hash",
                  List.of(
                      "HSET KEY TEXT SMALL",
                      "HINCRBY KEY fSMALL 1",
                      "HDEL KEY fSMALL",
                      "HPEXPIREAT KEY TIME FIELDS 2 f0 f1"),
              "list",
                  List.of(
                      "RPUSH KEY TEXT",
                      "LPUSH KEY SMALL",
                      "LPOP KEY",
                      "LMOVE KEY OTHER LEFT RIGHT"),
              "set",
                  List.of(
                      "SADD KEY TEXT", "SADD KEY SMALL", "SPOP KEY", "SUNIONSTORE KEY KEY OTHER"),
              "zset", List.of("ZADD KEY SMALL.5 TEXT", "ZINCRBY KEY 0.25 mSMALL", "ZPOPMIN KEY"),
              "stream",
                  List.of(
                      "XADD KEY * field TEXT",
                      "XGROUP CREATE KEY workers 0 MKSTREAM",
                      "XREADGROUP GROUP workers cSMALL COUNT 1 STREAMS KEY >")));

  private static final List<String> GENERIC_WRITES =
      List.of("DEL KEY", "DEL KEY", "PEXPIREAT KEY TIME", "PERSIST KEY", "RENAME KEY OTHER");

  record Key(int database, String name) {}

  private final Random random;
  private final Set<Key> written = new HashSet<>();
  private Set<Key> spared = Set.of();

  RandomKeys(Random random) {
    this.random = random;
  }

  /** The keys that may have existed at some time. */
  Set<Key> written() {
    return written;
  }

  /** No later command names these keys. */
  void spare(Set<Key> keys) {
    spared = keys;
  }

  /** Adds elements whose texts no other key has. */
  void fill(int port, int elements) throws IOException {
    try (RawClient client = new RawClient(port, 60_000)) {
      for (int i = 0; i < elements; i++) {
        String type = anyType();
        Key key = anyKey(any(DATABASES), type);
        send(client, WRITES.get(type).get(0), key, key, 1);
      }
    }
  }

  void addLargeKey(int port) throws IOException {
    String type = any(WRITES.keySet().stream().filter(one -> !one.equals("string")).toList());
    Key key = anyKey(any(DATABASES), type);
    try (RawClient client = new RawClient(port, 60_000)) {
      send(
          client,
          WRITES.get(type).get(0).replace("TEXT", "TEXT" + PADDING),
          key,
          key,
          LARGE_ELEMENTS);
    }
  }

  /** Some of the commands fail, or change nothing. */
  void change(int port, int commands) throws IOException {
    try (RawClient client = new RawClient(port, 60_000)) {
      for (int i = 0; i < commands; i++) {
        String type = anyType();
        Key key = anyKey(any(DATABASES), type);
        Key other = anyKey(key.database, type);
        String command = any(random.nextInt(4) == 0 ? GENERIC_WRITES : WRITES.get(type));
        send(client, command, key, other, 1);
      }
    }
  }

  private void send(RawClient client, String command, Key key, Key other, int times)
      throws IOException {
    if (spared.contains(key) || spared.contains(other)) {
      return;
    }
    client.send("SELECT", "" + key.database);
    for (int i = 0; i < times; i++) {
      client.send(
          command
              .replace("KEY", key.name)
              .replace("OTHER", other.name)
              .replace("TEXT", "t" + random.nextLong())
              .replace("SMALL", "" + random.nextInt(3))
              .replace("TIME", "" + (4_000_000_000_000L + random.nextInt()))
              .split(" ", -1));
    }
    for (int i = 0; i <= times; i++) {
      client.read();
    }
    if (!GENERIC_WRITES.contains(command)) {
      written.add(key);
    }
    if (command.contains("OTHER")) {
      written.add(other);
    }
  }

  private String anyType() {
    return any(List.copyOf(WRITES.keySet()));
  }

  private Key anyKey(int database, String type) {
    return new Key(
        database, any(List.of("a:", "a:", "b:\u00ff")) + type + random.nextInt(NAMES_PER_TYPE));
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Describes each key's type, value and expiry. */
  static Map<Key, String> readAll(int port) throws IOException {
    Map<Key, String> all = new HashMap<>();
    try (RawClient client = new RawClient(port, 60_000)) {
      for (int database : DATABASES) {
        read(client, "SELECT " + database);
        for (String name : texts(read(client, "KEYS *"))) {
          String type = RawClient.text(read(client, "TYPE " + name));
          String described =
              type + " " + valueOf(client, type, name) + read(client, "PEXPIRETIME " + name);
          all.put(new Key(database, name), RawClient.shown(described).replace(PADDING, "..."));
        }
      }
    }
    return all;
  }

  private static String valueOf(RawClient client, String type, String key) throws IOException {
    return switch (type) {
      case "string" -> read(client, "GET " + key);
      case "list" -> read(client, "LRANGE " + key + " 0 -1");
      case "set" -> new TreeSet<>(texts(read(client, "SMEMBERS " + key))).toString();
      case "zset" -> read(client, "ZRANGE " + key + " 0 -1 WITHSCORES");
      case "hash" ->
          fields(read(client, "HGETALL " + key))
              + read(client, "HPEXPIRETIME " + key + " FIELDS 2 f0 f1");
      default -> streamOf(client, key);
    };
  }

  private static String streamOf(RawClient client, String key) throws IOException {
    StringBuilder text = new StringBuilder(read(client, "XRANGE " + key + " - +"));
    for (String reply : RawClient.elements(read(client, "XINFO GROUPS " + key))) {
      Map<String, String> group = fields(reply);
      text.append(group.get("last-delivered-id"))
          .append(read(client, "XPENDING " + key + " " + group.get("name")));
    }
    return text.toString();
  }

  private static SortedMap<String, String> fields(String reply) {
    List<String> texts = texts(reply);
    SortedMap<String, String> fields = new TreeMap<>();
    for (int i = 0; i < texts.size(); i += 2) {
      fields.put(texts.get(i), texts.get(i + 1));
    }
    return fields;
  }

  private static List<String> texts(String reply) {
    return RawClient.elements(reply).stream().map(RawClient::text).toList();
  }

  private static String read(RawClient client, String command) throws IOException {
    String reply = client.call(command.split(" ", -1));
    assertFalse(reply.startsWith("-"), command + ": " + reply);
    return reply;
  }
}
