package io.cartwheel.conformance.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients of three real nodes are told without asking, beside what a real Redis tells. */
@ExtendWith(SharedCluster.class)
@Timeout(120)
@Tag("slow")
class PushesTest {
  /** On keys of one slot, whose events keep their order. */
  private static final String WRITES =
      """
      SET @a 1;SET @a 2 EX 100;SET @a 3 KEEPTTL;SETNX @a 4;SETEX @b 100 1;INCR @a;DECRBY @c 2
      INCRBYFLOAT @a 1.5;INCR @a;APPEND @a x;SETRANGE @a 1 y;GETSET @a z;GETEX @a EX 50
      GETEX @a PERSIST;PERSIST @a;EXPIRE @a 100;PERSIST @a;EXPIRE @a -1;GETDEL @b;DEL @b
      UNLINK @c;MSETNX @a 1 @b 2;SETBIT @a 20 1;SETBIT @a 20 1;BITFIELD @b SET u8 0 7
      BITOP OR @c @a @b;BITOP NOT @c @none;PFADD @h x;PFADD @h x;PFMERGE @i @h
      MSET @a 5 @d 6;COPY @a @e;COPY @a @e;RENAME @e @f;RENAME @f @d;RENAMENX @a @d
      HSET @m a 1 b 2;HSETNX @m a 2;HINCRBY @m a 1;HINCRBYFLOAT @m b 1;HDEL @m x;HDEL @m a b
      SADD @s a b c;SADD @s a;SUNIONSTORE @v @s;SMOVE @s @v a;SREM @s b;SINTERSTORE @v @v @s
      SDIFFSTORE @v @v @s;SPOP @s
      HSET @H a 1 b 2;HSETNX @H a 2;HINCRBY @H a 1;HINCRBYFLOAT @H a 1.5;HDEL @H c;HDEL @H a b
      SADD @S 1;SADD @S 1;SMOVE @S @T 1;SUNIONSTORE @S @T;SINTERSTORE @S @T;SDIFFSTORE @S @T @T
      SADD @T 2 3;SREM @T 3;SORT @T STORE @L;SORT @T STORE @L;SPOP @T;SPOP @T 5;SORT @T STORE @L
      RPUSH @L a;LMOVE @L @M LEFT RIGHT;RPOPLPUSH @M @M;LPUSH @M b c d;LSET @M 0 e;LREM @M 0 b
      LINSERT @M AFTER e f;COPY @M @L;COPY @M @L REPLACE;RENAME @L @M;LPOP @M;LTRIM @M 1 0
      ZADD @Z 1 a 2 b 3 c;ZADD @Z 1 a;ZINCRBY @Z 1 a;ZRANGESTORE @Y @Z 0 0;ZUNIONSTORE @Y 1 @Z
      ZPOPMIN @Z;ZREM @Z b;ZREMRANGEBYRANK @Z 0 -1;EXPIRE @Y 100;RENAME @Y @d;SET @d v
      MULTI;RPUSH @L a;RENAME @L @M;RPOP @M;SADD @M a;DEL @M;EXEC
      ZADD @z 1 a 2 b 3 c 4 d 5 e 6 f;ZADD @z 1 a;ZINCRBY @z 0 a;ZADD @z INCR 1 f;ZREM @z x
      ZUNIONSTORE @y 1 @z;ZINTERSTORE @y 2 @y @z;ZDIFFSTORE @y 1 @z;ZRANGESTORE @y @z 0 0
      ZDIFFSTORE @y 2 @y @z;ZREM @z a;ZREMRANGEBYRANK @z 0 0;ZREMRANGEBYSCORE @z 3 3
      ZPOPMIN @z;BZMPOP 0 2 @y @z MAX;ZREMRANGEBYLEX @z - +;GEOADD @z 1 1 a
      GEORADIUS @z 1 1 1 km STORE @y;GEOSEARCHSTORE @y @z FROMMEMBER a BYRADIUS 1 m
      MULTI;SET @t 1;INCR @t;DEL @t;SET @u 1;EXEC;SET @last v PX 100\
      """;

  @TempDir Path directory;

  private static String ask(RawClient client, String line) throws IOException {
    return client.ask(line.split(" ", -1));
  }

  /** The next push, without its lengths. */
  private static String next(RawClient client) throws IOException {
    return RawClient.shown(client.read()).replaceAll("[*>$]\\d+ ", "");
  }

  private static RawClient connect(int port, String... lines) throws IOException {
    RawClient client = new RawClient(port);
    for (String line : lines) {
      String reply = ask(client, line);
      assertFalse(reply.startsWith("-"), reply);
    }
    return client;
  }

  @Test
  void messages_reachSubscribersAtAllNodes_inOrder_andAreCounted(TestCluster cluster)
      throws Exception {
    try (RawClient plain = connect(cluster.node(0).port(), "SUBSCRIBE push:c");
        RawClient pattern = connect(cluster.node(1).port(), "HELLO 3", "PSUBSCRIBE push:?");
        RawClient sharded = connect(cluster.node(1).clusterPort(), "SSUBSCRIBE push:c");
        RawClient speaker = connect(cluster.node(2).port())) {
      List<String> payloads =
          IntStream.range(0, 2_000).mapToObj(i -> i == 7 ? "x".repeat(3 << 20) : "m" + i).toList();
      for (String payload : payloads) {
        speaker.send("PUBLISH", "push:c", payload);
      }
      for (String payload : payloads) {
        assertEquals(":2", next(speaker));
        assertEquals("message push:c " + payload, next(plain));
        assertEquals("pmessage push:? push:c " + payload, next(pattern));
      }
      assertEquals(":1", ask(speaker, "SPUBLISH push:c s"));
      assertEquals("smessage push:c s", next(sharded));
    }
  }

  /** As Redis 8 has them. */
  @Test
  void aFieldWhoseTimeHasPassed_makesAKeyThatGoesAtOnce(TestCluster cluster) throws Exception {
    int port = cluster.node(0).port();
    try (RawClient listener =
        connect(port, "CONFIG SET notify-keyspace-events KAn", "SUBSCRIBE __keyspace@0__:late")) {
      connect(port, "HSETEX late EXAT 1 FIELDS 1 f v").close();
      for (String event : List.of("new", "hset", "hdel", "del")) {
        assertEquals("message __keyspace@0__:late " + event, next(listener));
      }
    } finally {
      connect(port, "CONFIG SET notify-keyspace-events ").close();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keyspaceNotifications_areThoseOfRedis(boolean inScript, TestCluster cluster)
      throws Exception {
    try (RealRedis redis = RealRedis.reference(directory)) {
      assertEquals(
          notifications(redis.port(), redis.port(), inScript),
          notifications(cluster.node(0).port(), cluster.node(1).port(), inScript));
    }
  }

  private static String scriptOf(List<String> lines) {
    return lines.stream()
        .map(line -> "redis.pcall('" + line.replace(" ", "', '") + "')")
        .collect(Collectors.joining("\n"));
  }

  private static String notifications(int listenerPort, int writerPort, boolean inScript)
      throws IOException {
    try (RawClient listener = connect(listenerPort);
        RawClient writer = connect(writerPort)) {
      List<String> heard = new ArrayList<>();
      for (String letters : List.of("q", "xE", "m$gK", "KEA")) {
        heard.add(ask(listener, "CONFIG SET notify-keyspace-events " + letters));
        heard.add(ask(listener, "CONFIG GET notify-keyspace-events"));
      }
      ask(listener, "CONFIG SET notify-keyspace-events KEAn");
      ask(listener, "PSUBSCRIBE __key*");
      String prefix = inScript ? "{event}script:" : "{event}";
      List<String> lines = List.of(WRITES.replace("@", prefix).split("[;\n]", -1));
      if (inScript) {
        writer.ask("EVAL", scriptOf(lines), "0");
      } else {
        for (String line : lines) {
          ask(writer, line);
        }
      }
      while (!heard.get(heard.size() - 1).endsWith("expired " + prefix + "last")) {
        Optional.of(next(listener)).filter(push -> push.contains(prefix)).ifPresent(heard::add);
      }
      connect(
              listenerPort,
              "CONFIG SET notify-keyspace-events Km",
              "GET {event}none",
              "LLEN {event}L")
          .close();
      heard.addAll(List.of(next(listener), next(listener)));
      return String.join("\n", heard);
    } finally {
      connect(listenerPort, "CONFIG SET notify-keyspace-events ").close();
    }
  }

  void clientOfRedisClusterThatListensAtAllNodes_hearsEachEventOnce(TestCluster cluster)
      throws Exception {
    List<String> keys = IntStream.range(10, 60).mapToObj(i -> "once:" + i).toList();
    List<String> heard = new ArrayList<>();
    // The same writes in each round, so each is heard in the round of exactly one node.
    for (TestNode node : cluster.nodes()) {
      try (RawClient all =
              connect(
                  node.port(),
                  "CONFIG SET notify-keyspace-events E$",
                  "SUBSCRIBE __keyevent@0__:set");
          RawClient own = connect(node.clusterPort(), "SUBSCRIBE __keyevent@0__:set");
          RawClient admin = connect(node.port())) {
        for (int i = 0; i < keys.size(); i++) {
          assertEquals("+OK", cluster.node(i % cluster.size()).ask("SET", keys.get(i), "v"));
          assertEquals("message __keyevent@0__:set " + keys.get(i), next(all));
        }
        ask(admin, "CONFIG SET notify-keyspace-events ");
        ask(admin, "PUBLISH __keyevent@0__:set end");
        for (String push = next(own); !push.endsWith("end"); push = next(own)) {
          heard.add(push.substring(push.indexOf("once:")));
        }
      }
    }
    assertEquals(keys, heard.stream().sorted().toList());
  }

  /** In each mode, {@code @quiet} changes first, and is not told of. */
  @ParameterizedTest
  @CsvSource({
    "read, ON;GET @told",
    "many, ON;MULTI;MGET @told @other;EXEC",
    "in, ON OPTIN;CLIENT CACHING YES;GET @told;GET @quiet",
    "block, ON OPTIN;CLIENT CACHING YES;MULTI;PING;GET @told;EXEC;GET @quiet",
    "out, ON OPTOUT;CLIENT CACHING NO;GET @quiet;GET @told",
    "fields, ON NOLOOP;HLEN @two;HSET @two f v;HGETALL @told",
    "prefix, ON BCAST PREFIX @t",
    "own, ON BCAST PREFIX @t NOLOOP;SET @two v;MSET @three v @ten v;MULTI;INCR @twelve;EXEC",
    "again, ON NOLOOP;GET @two;SET @two v;GET @told;SET @told v;GET @told"
  })
  void tracking_tellsOfWritesAtOtherNodes(String name, String lines, TestCluster cluster)
      throws Exception {
    String tag = "{track-" + name + "}";
    try (RawClient client =
        connect(
            cluster.node(0).port(),
            ("HELLO 3;CLIENT TRACKING " + lines).replace("@", tag).split(";", -1))) {
      connect(cluster.node(1).port(), "SET " + tag + "quiet 1", "SET " + tag + "told 1").close();
      assertEquals("invalidate " + tag + "told", next(client));
    }
  }

  @Test
  void tracking_isRedirected_tellsOfExpiry_andOfARedirectionThatHasBroken(TestCluster cluster)
      throws Exception {
    int port = cluster.node(2).port();
    try (RawClient target = connect(port);
        RawClient client = connect(port, "HELLO 3")) {
      String id = RawClient.text(target.call("CLIENT", "ID"));
      ask(target, "SUBSCRIBE __redis__:invalidate");
      ask(client, "CLIENT TRACKING ON REDIRECT " + id);
      ask(client, "SET track:brief v PX 1500 W 3");
      assertEquals("*2 $1 v _", ask(client, "MGET track:brief track:other"));
      assertEquals("message __redis__:invalidate track:brief", next(target));
      assertEquals("_", ask(client, "GET track:brief"));

      ask(client, "CLIENT KILL ID " + id);
      Await.until(
          "the target is gone", 10_000, () -> !ask(client, "CLIENT LIST ID " + id).contains("id="));
      ask(client, "SET track:other v");
      assertEquals("tracking-redir-broken :" + id, next(client));
    }
  }

  @Test
  void nodeThatIsKilled_flushesCaches_andMessagesAndTrackingGoOn() throws Exception {
    try (TestCluster cluster = TestCluster.start(3);
        RawClient client =
            connect(cluster.node(0).port(), "HELLO 3", "SUBSCRIBE c", "CLIENT TRACKING ON BCAST");
        RawClient other = connect(cluster.node(1).port())) {
      cluster.node(2).kill();
      assertEquals("invalidate _", next(client));
      assertEquals(":1", ask(other, "PUBLISH c m"));
      assertEquals("message c m", next(client));
      assertEquals("+OK", ask(other, "SET k v"));
      assertEquals("invalidate k", next(client));
    }
  }
}
