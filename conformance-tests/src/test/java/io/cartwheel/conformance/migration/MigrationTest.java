package io.cartwheel.conformance.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.differential.Script;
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
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys move between a real {@code redis-server} and three nodes, and to other names there. */
@Tag("long")
@Tag("migration")
@ExtendWith(SharedCluster.class)
@Timeout(120)
class MigrationTest {
  private static final String EXPIRY_MILLIS = "4000000000123";

  /** So many elements are renamed and restored in slices. */
  private static final int MANY = 16_000;

  @TempDir Path directory;

  /** On both sides of each border between encodings; what Redis compresses, and what it cannot. */
  private static List<String> values() {
    List<String> values = new ArrayList<>(List.of("", "0", "-0", "007", "x".repeat(1 << 20)));
    for (long border : new long[] {1L << 7, 1L << 15, 1L << 31}) {
      Stream.of(border - 1, border, -border, -border - 1).forEach(n -> values.add(n.toString()));
    }
    SplittableRandom random = new SplittableRandom(1);
    for (int length : new int[] {63, 64, 16_383, 16_384, 100_000}) {
      for (int letters : new int[] {2, 16, 256}) {
        values.add(new String(random.ints(length, 0, letters).toArray(), 0, length));
      }
    }
    return values;
  }

  /** A Redis Cluster sends RESTORE-ASKING where another sends RESTORE. */
  @ParameterizedTest
  @ValueSource(strings = {"no", "yes"})
  void keysThatRedisMigrates_arrive_andCanBeRestoredThere(String clustered, TestCluster cluster)
      throws IOException {
    assumeTrue(RealRedis.isInstalled(), "redis-server is not installed");
    try (RealRedis server = RealRedis.start(directory, "--cluster-enabled", clustered);
        RawClient redis = new RawClient(server.port());
        RawClient node = new RawClient(cluster.node(1).port())) {
      if (clustered.equals("yes")) {
        assertEquals("+OK", redis.ask("CLUSTER", "ADDSLOTSRANGE", "0", "16383"));
        Await.until("Redis has its slots", 20_000, () -> redis.ask("EXISTS", "k").equals(":0"));
      }
      String key = "migrated:" + clustered;
      String migrate = "MIGRATE 127.0.0.1 " + cluster.node(0).port() + " " + key + " 0 20000";
      for (String value : values()) {
        assertEquals("+OK", redis.ask("SET", key, value, "EX", "1000"));
        assertEquals("+OK", redis.ask(Script.words(migrate + " REPLACE")));
        assertEquals(value, RawClient.text(node.call("GET", key)));
        assertEquals(1000, Double.parseDouble(RawClient.text(node.call("TTL", key))), 120);

        assertEquals("+OK", redis.ask("RESTORE", key, "0", RawClient.text(node.call("DUMP", key))));
        assertEquals(value, RawClient.text(redis.call("GET", key)));
      }
      String refused = "-ERR Target instance replied with error: ";
      assertEquals(
          refused + "BUSYKEY Target key name already exists.", redis.ask(Script.words(migrate)));

      assertEquals(":1", node.ask("DEL", key));
    }
  }

  @Test
  void renamedKey_movesBetweenKeyspacesOfOtherQuorums(TestCluster cluster) throws IOException {
    List<String> names = List.of("{renamed}", "one:{renamed}", "all:{renamed}", "{renamed}");
    for (TestNode at : cluster.nodes()) {
      try (RawClient client = new RawClient(at.port())) {
        assertEquals("+OK", client.ask("SET", names.get(0), "v", "PXAT", EXPIRY_MILLIS));
        for (int i = 1; i < names.size(); i++) {
          assertEquals("+OK", client.ask("RENAME", names.get(i - 1), names.get(i)));
          assertEquals("*2 $-1 $1 v", client.ask("MGET", names.get(i - 1), names.get(i)));
          assertEquals(":" + EXPIRY_MILLIS, client.ask("PEXPIRETIME", names.get(i)));
        }
      }
    }
  }

  @Test
  void collectionsOfEachEncoding_arrive_areRenamed_andGoBackUnchanged(TestCluster cluster)
      throws IOException {
    List<String> integers =
        List.of("0", "127", "-4096", "4096", "-8388608", "8388608", "-9223372036854775808");
    List<String> borders =
        IntStream.of(0, 63, 64, 125, 126, 4095, 4096, 16_377, 16_378, 16_379)
            .mapToObj("x"::repeat)
            .toList();
    try (RealRedis server = RealRedis.reference(directory, "--enable-debug-command", "yes");
        RawClient redis = new RawClient(server.port());
        RawClient node = new RawClient(cluster.node(1).port())) {
      for (String adding : List.of("RPUSH", "SADD", "HSET", "ZADD")) {
        for (List<String> names :
            List.of(integers, borders, numbers(adding.equals("HSET") ? MANY : 600))) {
          redis.call("DEL", "{moved}");
          redis.call(filling(adding, "{moved}", names));
          String digest = redis.ask("DEBUG", "DIGEST-VALUE", "{moved}");
          String encoding = redis.ask("OBJECT", "ENCODING", "{moved}");
          assertEquals(
              "+OK",
              redis.ask(
                  Script.words(
                      "MIGRATE 127.0.0.1 " + cluster.node(0).port() + " {moved} 0 60000")));
          assertEquals("+OK", node.ask("RENAME", "{moved}", "all:{moved}"));
          assertEquals(encoding, node.ask("OBJECT", "ENCODING", "all:{moved}"));

          assertEquals(
              "+OK",
              redis.ask(
                  "RESTORE", "{moved}", "0", RawClient.text(node.call("DUMP", "all:{moved}"))));
          assertEquals(
              digest, redis.ask("DEBUG", "DIGEST-VALUE", "{moved}"), adding + " as " + encoding);
        }
      }
      assertEquals("*1 $11 all:{moved}", scan(node, "zset"));
      assertEquals("", scan(node, "string"));
      assertEquals(":1", node.ask("DEL", "{moved}", "all:{moved}"));
    }
  }

  @Test
  void whatIsAddedWhileALargeSetIsRenamed_isUnderExactlyOneName(TestCluster cluster)
      throws Exception {
    try (RawClient renamer = new RawClient(cluster.node(0).port());
        RawClient writer = new RawClient(cluster.node(1).port())) {
      for (int from = 0; from < MANY; from += 1_000) {
        assertEquals(
            ":1000",
            writer.ask(filling("SADD", "{busy}a", numbers(MANY).subList(from, from + 1_000))));
      }
      FutureTask<String> renamed =
          new FutureTask<>(() -> renamer.ask("RENAME", "{busy}a", "{busy}b"));
      new Thread(renamed).start();
      int members = MANY;
      while (!renamed.isDone()) {
        assertEquals(":1", writer.ask("SADD", "{busy}a", Integer.toString(members++)));
      }
      assertEquals("+OK", renamed.get());
      String both = writer.call("SMEMBERS", "{busy}a") + writer.call("SMEMBERS", "{busy}b");
      assertEquals(
          IntStream.range(0, members).boxed().toList(),
          both.lines()
              .filter(line -> Character.isDigit(line.charAt(0)))
              .map(Integer::valueOf)
              .sorted()
              .toList());
      writer.call("DEL", "{busy}a", "{busy}b");
    }
  }

  /** The pages that show a moved key. */
  private static String scan(RawClient node, String type) throws IOException {
    StringBuilder found = new StringBuilder();
    String cursor = "0";
    do {
      List<String> page =
          RawClient.elements(
              node.call("SCAN", cursor, "MATCH", "*{moved}", "TYPE", type, "COUNT", "10000"));
      cursor = RawClient.text(page.get(0));
      found.append(RawClient.shown(page.get(1)).replace("*0", ""));
    } while (!cursor.equals("0"));
    return found.toString();
  }

  private static List<String> numbers(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).toList();
  }

  private static String[] filling(String command, String key, List<String> names) {
    List<String> words = new ArrayList<>(List.of(command, key));
    for (String name : names) {
      if (command.equals("HSET") || command.equals("ZADD")) {
        words.add(words.size() + ".1");
      }
      words.add(name);
    }
    return words.toArray(String[]::new);
  }
}
