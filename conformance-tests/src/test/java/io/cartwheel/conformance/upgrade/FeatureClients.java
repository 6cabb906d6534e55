package io.cartwheel.conformance.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.workload.StrictLoad;
import java.io.IOException;
import java.util.stream.Stream;

/**
 * Further clients for a {@link StrictLoad} at one node: all types, consumer groups, functions,
 * pub/sub and commands on a whole database. They check each reply, and keep their keys from one
 * load to the next, so one build goes on with what another has stored.
 */
final class FeatureClients {
  static final String LIBRARY =
      "#!lua name=counting\nredis.register_function('count', function(keys) return redis.call('INCR', keys[1]) end)";

  /** Of each type, so that all nodes coordinate some. */
  private static final int KEYS = 4;

  private static final int STREAM_LENGTH = 5;
  private static final int TIMEOUT_MILLIS = 30_000;

  private final TestNode node;
  private final int database;
  private int typeRounds;
  private int streamRounds;

  /**
   * @param database one that nobody else uses
   */
  FeatureClients(TestNode node, int database) {
    this.node = node;
    this.database = database;
  }

  /**
   * @param subscribed the node at which published messages must arrive
   */
  void addTo(StrictLoad load, TestNode subscribed) {
    load.add(node, KEYS, (client, round) -> changeTypes(client, typeRounds++));
    load.add(node, KEYS, (client, round) -> consume(client, streamRounds++));
    load.add(node, KEYS, (client, round) -> publish(client, subscribed, round));
    load.add(node, 1, this::flush);
  }

  private void changeTypes(RawClient client, int round) throws IOException {
    String key = key(round);
    int visit = round / KEYS + 1;
    String count = ":" + visit;
    expect(":1", client, "SADD", "set" + key, visit);
    expect(count, client, "SCARD", "set" + key);
    expect(":1", client, "ZADD", "zset" + key, visit, "m" + visit);
    expect(count, client, "ZCOUNT", "zset" + key, 1, visit);
    expect(":1", client, "HSET", "hash" + key, visit, "value");
    expect("*1 :1", client, "HEXPIRE", "hash" + key, 86_400, "FIELDS", 1, visit);
    expect(count, client, "HLEN", "hash" + key);
    expect(count, client, "LPUSH", "list" + key, visit);
    expect(":1", client, "EXPIRE", "list" + key, 86_400);
    expect(":0", client, "SETBIT", "bits" + key, visit, 1);
    expect(count, client, "BITCOUNT", "bits" + key);
    expect(":1", client, "GEOADD", "places" + key, 13.4, 52.5, visit);
    expect(visit == 1 ? ":1" : ":0", client, "PFADD", "visitors" + key, "ann");
    expect(count, client, "FCALL", "count", 1, "calls" + key);
  }

  /** Each entry stays pending until the next visit, in which another consumer claims it. */
  private void consume(RawClient client, int round) throws IOException {
    String stream = "stream" + key(round);
    int visit = round / KEYS + 1;
    String id = visit + "-1";
    if (visit == 1) {
      expect("+OK", client, "XGROUP", "CREATE", stream, "group", 0, "MKSTREAM");
    } else {
      String pending = (visit - 1) + "-1";
      expect("*1 " + bulk(pending), client, "XCLAIM", stream, "group", "bob", 0, pending, "JUSTID");
      expect(":1", client, "XACK", stream, "group", pending);
    }
    expect(bulk(id), client, "XADD", stream, "MAXLEN", STREAM_LENGTH, id, "f", "v");
    String entry = "*1 *2 " + bulk(stream) + " *1 *2 " + bulk(id) + " *2 $1 f $1 v";
    expect(entry, client, "XREADGROUP", "GROUP", "group", "ann", "STREAMS", stream, ">");
    expect(entry, client, "XREADGROUP", "GROUP", "group", "ann", "STREAMS", stream, 0);
    String summary = "*4 :1 " + bulk(id) + " " + bulk(id) + " *1 *2 $3 ann $1 1";
    expect(summary, client, "XPENDING", stream, "group");
    expect(":" + Math.min(visit, STREAM_LENGTH), client, "XLEN", stream);
  }

  private void publish(RawClient client, TestNode subscribed, int round) throws IOException {
    String channel = "news" + key(round);
    try (RawClient subscriber = subscribed.connect(TIMEOUT_MILLIS)) {
      StrictLoad.call(subscriber, round % 3 == 0 ? "PSUBSCRIBE" : "SUBSCRIBE", channel);
      StrictLoad.call(client, "PUBLISH", channel, "m" + round);
      String message = RawClient.shown(subscriber.read());
      assertTrue(message.endsWith(bulk(channel) + " " + bulk("m" + round)), message);
    }
  }

  private void flush(RawClient client, int round) throws IOException {
    expect("+OK", client, "SELECT", database);
    expect("+OK", client, "SET", key(round), "value");
    expect("*1 " + bulk(key(round)), client, "KEYS", "*");
    expect("+OK", client, "FLUSHDB");
  }

  private String key(int round) {
    return ":" + node.port() + ":" + round % KEYS;
  }

  private static String bulk(String text) {
    return "$" + text.length() + " " + text;
  }

  private static void expect(String reply, RawClient client, Object... command) throws IOException {
    String[] words = Stream.of(command).map(Object::toString).toArray(String[]::new);
    assertEquals(reply, client.ask(words), String.join(" ", words));
  }
}
