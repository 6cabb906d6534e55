package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.DEBIAN;
import static io.cartwheel.conformance.migration.MigrationKit.WAIT_MILLIS;
import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static io.cartwheel.conformance.migration.MigrationKit.redis;
import static io.cartwheel.conformance.migration.MigrationKit.url;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.migration.MigrationKit.Run;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.client.TargetLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports from running servers by scan, and their verification. */
@Tag("long")
@Tag("migration")
class LiveImportTest extends MigrationFixture {
  private static void awaitStatus(String pattern) {
    Await.until(
        pattern, WAIT_MILLIS, () -> here("RING IMPORT STATUS").matches("(?s).*" + pattern + ".*"));
  }

  @ParameterizedTest
  @CsvSource({
    "redis-6.2.6, false, EA",
    "redis-7.0, false, KA",
    "redis-8.8.0, true, EA",
    "valkey-9.1.0, true, EA"
  })
  void sourceThatIsWrittenTo_isEqualAfterTheCutOver(
      String version, boolean fieldsExpire, String events) throws Exception {
    try (RealRedis source = redis(version, directory, "--notify-keyspace-events", events)) {
      MigrationKit.fill(source, fieldsExpire);
      Run watcher;
      try (BusyWriter writer = new BusyWriter(source.port())) {
        watcher = cartwheel("import --mode scan " + url(source));
        awaitStatus("state=following");
        writer.awaitMoreRounds();
      }
      // Redis announces neither of these.
      ask(
          source.port(),
          "XACK stream:0 workers 1-1",
          "XREADGROUP GROUP workers ann COUNT 1 STREAMS stream:0 >");

      // Any node controls the import.
      MigrationKit.cartwheel(cluster.node(2), directory, "import stop --wait").expect(0);

      assertEquals(ask(source.port(), "GET count"), here("GET count"));
      assertEquals(ask(source.port(), "LRANGE queue 0 -1"), here("LRANGE queue 0 -1"));
      assertEquals(
          ask(source.port(), "XPENDING stream:0 workers"), here("XPENDING stream:0 workers"));
      if (fieldsExpire) {
        assertEquals(
            "*1 :" + MigrationKit.EXPIRY,
            here("HPEXPIRETIME hash:large FIELDS 1 f" + MigrationKit.MANY));
      }
      assertTrue(watcher.expect(0).err().contains("cannot see FLUSHDB"), watcher.err());
      cartwheel("import verify --rate 0").expect(0);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void cutLink_leadsToAnotherScan_whichDeletesKeysOfClientsOnlyIfAsked(boolean deletes)
      throws Exception {
    try (RealRedis source = redis(DEBIAN, directory, "--notify-keyspace-events", "EA")) {
      ask(source.port(), "MSET changed 1 deleted 1 both theirs");
      here("MSET own mine both mine");
      here("RING IMPORT START " + url(source) + " MODE SCAN" + (deletes ? " DELETEEXTRA" : ""));
      awaitStatus("state=following");

      ask(
          source.port(),
          "MULTI",
          "CLIENT KILL TYPE pubsub",
          "SET changed 2",
          "DEL deleted",
          "EXEC");
      awaitStatus("state=following.*warning=changes%20were%20missed");
      new ImportControl(cluster.node(0)).cutOver(0);

      assertEquals("*3 $1 2 $-1 $4 mine", here("MGET changed deleted both"));
      assertEquals(deletes ? "$-1" : "$4 mine", here("GET own"));
    }
  }

  @Test
  void sourceWithoutNotifications_isScannedOnce_withWarnings_andItsPasswordStaysSecret()
      throws Exception {
    String[] options = {
      "--requirepass", "p@ss/w0rd", "--maxmemory", "1gb", "--maxmemory-policy", "allkeys-lru"
    };
    try (RealRedis source = redis(DEBIAN, directory, options)) {
      ask(source.port(), "AUTH p@ss/w0rd", "SET a 1");
      here("CONFIG SET slowlog-log-slower-than 0");
      Files.writeString(directory.resolve("password"), "p@ss/w0rd\n");
      String withPassword = url(source).replace("//", "//default:p%40ss/w0rd@");

      assertTrue(cartwheel("import --mode scan " + url(source)).expect(1).err().contains("NOAUTH"));
      cartwheel("import --dry-run " + url(source), "CARTWHEEL_REDIS_PASSWORD", "p@ss/w0rd")
          .expect(0);
      assertEquals(":0", here("DBSIZE"));
      cartwheel("import --dry-run --password-file password " + url(source)).expect(0);
      Run run = cartwheel("import --mode scan " + withPassword).expect(0);

      assertEquals("$1 1", here("GET a"));
      assertTrue(run.err().contains("does not announce all changes"), run.err());
      assertTrue(run.err().contains("MAX-SIZE"), run.err());
      assertTrue(
          cartwheel("import stop --wait").expect(1).err().contains("did not follow its source"));
      String shown =
          here("RING IMPORT STATUS") + here("SLOWLOG GET -1") + cluster.node(0).log() + run.err();
      assertFalse(shown.contains("w0rd"), shown);
    } finally {
      here("CONFIG SET slowlog-log-slower-than 10000");
    }
  }

  @Test
  void clusterItself_isRefusedAsSourceAndAsTarget() throws Exception {
    String other = "redis://127.0.0.1:" + cluster.node(1).port();
    for (String command : List.of("import ", "export ")) {
      assertTrue(
          cartwheel(command + other).expect(1).err().contains("a node of this same cluster"));
    }
  }

  @Test
  void clusterPort_isRefused_becauseItListsOnlySomeKeys() {
    ServerUrl port = new ServerUrl("127.0.0.1", cluster.node(0).clusterPort(), null);

    String message = assertThrows(IOException.class, () -> TargetLimits.of(port)).getMessage();

    assertTrue(message.endsWith("use its resp.port, " + cluster.node(0).port()), message);
  }

  @Test
  void redisCluster_isImportedFromAllMasters_unlessASlotHasNone() throws Exception {
    try (RedisCluster source =
        new RedisCluster(3, directory, "--notify-keyspace-events", "EA").assignSlots(false)) {
      RealRedis first = source.server(0);
      assertTrue(
          cartwheel("import " + url(first)).expect(1).err().contains("only 16383 of 16384 slots"));
      ask(first.port(), "CLUSTER ADDSLOTS 0");
      source.awaitSlots(16_384);
      for (int i = 0; i < 3; i++) {
        ask(source.server(i).port(), "SET " + RedisCluster.TAGS.get(i) + "before 1");
      }

      here("RING IMPORT START " + url(first) + " MODE SCAN");
      awaitStatus("state=following");
      for (int i = 0; i < 3; i++) {
        ask(source.server(i).port(), "RPUSH " + RedisCluster.TAGS.get(i) + "after 1");
      }
      cartwheel("import stop --wait").expect(0);

      assertEquals(":6", here("DBSIZE"));
      here("SET {c}extra 1");
      assertTrue(
          cartwheel("import verify").expect(1).out().matches("\\{\"difference\":\"extra\".*\n"));
    }
  }

  @Test
  void verify_findsAPlantedDifferenceOfEachKind() throws Exception {
    try (RealRedis source = redis("redis-7.4.7", directory)) {
      MigrationKit.fill(source, true);
      ask(source.port(), "SET busy 0", "SET twins 1");
      cartwheel("import --mode scan " + url(source)).expect(0);
      ask(source.port(), "PFCOUNT counted");
      Map<String, String> planted = new TreeMap<>();
      for (String plant :
          List.of(
              "missing DEL string:1",
              "extra SET surplus 1",
              "type DEL string:2",
              "value SETRANGE string:3 0 x",
              "value LSET list:large 2000 x",
              "value LMOVE list:0 list:0 LEFT RIGHT",
              "value SREM set:large 77",
              "value ZINCRBY zset:0 0.001 m1",
              "value HSET hash:large f5 x",
              "value XDEL stream:large 700-1",
              "expiry PEXPIREAT string:4 4000000000000",
              "field-expiry HPERSIST hash:0 FIELDS 1 f5",
              "groups XACK stream:0 workers 2-1")) {
        String[] words = plant.split(" ", 3);
        here(words[1] + " " + words[2]);
        planted.put(words[2].split(" ", 2)[0], words[0]);
      }
      here("SADD string:2 x");
      makeSiblings("twins");
      planted.put("twins", "unreadable");
      planted.put("busy", "changing");

      String out;
      try (RawClient client = new RawClient(source.port())) {
        Run verify = cartwheel("import verify --rate 0");
        Await.quietly(
            "verify ends",
            WAIT_MILLIS,
            () -> !client.ask("INCR", "busy").isEmpty() && !verify.process().isAlive());
        out = verify.expect(1).out();
      }

      Map<String, String> found = new TreeMap<>();
      Matcher line =
          Pattern.compile("\\{\"difference\":\"(.*?)\",\"db\":0,\"key\":\"(.*?)\"").matcher(out);
      while (line.find()) {
        found.put(line.group(2), line.group(1));
      }
      assertEquals(planted, found);
      assertEquals(planted.size(), out.lines().count());

      here("RING IMPORT VERIFY");
      awaitStatus("verify=done compared=634 differences=" + planted.size() + " changing=0");
      Path file = cluster.node(0).dataDirectory().resolve("migration/differences.jsonl");
      assertEquals(planted.size(), Files.readAllLines(file).size());
    }
  }

  @Test
  void bloomFilterOfKvrocks_isReported() throws Exception {
    try (RealRedis source = RealRedis.kvrocks(directory)) {
      ask(source.port(), "BF.ADD filter item", "SET plain 1");
      String out = cartwheel("import --mode scan " + url(source)).expect(1).out();
      assertTrue(out.contains("\"unsupported-type\",\"db\":0,\"key\":\"filter\""), out);
      assertEquals(":1", here("EXISTS plain filter"));
    }
  }

  @Test
  void documents_areScannedFromKvrocks() throws Exception {
    String document = "{\"id\":9223372036854775807,\"tags\":[\"a\",null,1.5]}";
    try (RealRedis source = RealRedis.kvrocks(directory)) {
      ask(source.port(), "JSON.SET doc $ " + document, "EXPIRE doc 3600", "SET plain 1");
      cartwheel("import --mode scan " + url(source)).expect(0);
      assertEquals("$" + document.length() + " " + document, here("JSON.GET doc"));
      assertEquals(ask(source.port(), "PEXPIRETIME doc"), here("PEXPIRETIME doc"));
      cartwheel("import verify --rate 0").expect(0);
    }
  }
}
