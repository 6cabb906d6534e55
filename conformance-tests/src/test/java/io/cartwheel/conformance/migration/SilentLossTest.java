package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static io.cartwheel.conformance.migration.MigrationKit.url;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.migration.InProcessTools.FollowingExport;
import io.cartwheel.conformance.migration.InProcessTools.Options;
import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.migration.sink.OnConflict;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes that no server announces are copied all the same, or make the exit code 1. */
@Tag("long")
@Tag("migration")
@Tag("safety")
@Timeout(300)
@MigrationFixture.OneNode
@NullMarked
class SilentLossTest extends SourceFixture {
  private static final Options KEEPING = new Options("", List.of(), OnConflict.KEEP, false);

  private RealRedis redis;
  private RedisProxy proxy;

  @BeforeEach
  void startRedis() throws IOException {
    redis = source(MigrationKit.DEBIAN, "--notify-keyspace-events", "EA");
    proxy = new RedisProxy(redis);
  }

  @AfterEach
  void stopRedis() throws IOException {
    if (redis != null) {
      proxy.close();
      redis.close();
    }
  }

  private String there(String... lines) throws IOException {
    return ask(redis.port(), lines);
  }

  private void followByScan() throws IOException {
    control.start(proxy.url() + " MODE SCAN");
    control.awaitFollowing();
  }

  private FollowingExport export(String url, Options options) {
    FollowingExport export = new FollowingExport(cluster.node(0), url, options);
    export.awaitFirstScan();
    return export;
  }

  private static List<String> texts(Status status, String line, String field) {
    return status.lines(line).stream().map(one -> one.text(field)).sorted().toList();
  }

  @Test
  void cutOver_namesKeysWhoseChangesWereNotAnnounced_alsoOfARareType() throws Exception {
    there("HSET changed f 1", "SADD deleted a", "SELECT 2", "DEBUG POPULATE 3000", "RPUSH rare a");
    followByScan();
    proxy.dropNotifications();
    there("HSET changed f 2", "DEL deleted", "SET created 1", "SELECT 2", "RPUSH rare b");

    assertEquals(1, InProcessTools.run(cluster.node(0), "import stop --wait"));

    assertEquals(
        List.of("changed", "created", "deleted", "rare"),
        texts(control.status(), "problem", "key"));
    assertEquals("$1 1", here("HGET changed f"));
  }

  @Test
  void cutOverOfAReplica_namesAKeyWhoseWriteWasNotReplicated() throws Exception {
    follow(redis, "");
    there("SELECT 2", "MULTI", "HSET hash f 1", "HSET hash g 1", "EXEC");
    MigrationKit.eval(
        redis,
        "redis.set_repl(redis.REPL_NONE) redis.call('SELECT', 2) redis.call('HSET', 'hash', 'f', 2)");

    assertEquals(List.of("hash"), texts(control.cutOver(1), "problem", "key"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " MODE SCAN"})
  void cutOver_ignoresWhatClientsAndKeyspacesExplain(String mode) throws Exception {
    there(
        "CONFIG SET hll-sparse-max-bytes 0",
        "MSET written 1 deleted 1 hour:ttl 1 cache:evicted 1",
        "HSET hash f 1",
        "XADD kept 1-1 f theirs");
    here("RING KEYSPACE SET cache: MAX-SIZE 64mb", "SET kept mine");
    follow(redis, mode);
    here("INCR written", "HSET hash g 2", "DEL deleted cache:evicted");
    there("SET brief 1 PX 300", "PFADD dense a");

    String warnings = texts(control.cutOver(0), "warning", "warning").toString();

    assertTrue(
        warnings.contains("1 of its keys, such as {\"db\":0,\"key\":\"deleted\"}"), warnings);
    assertTrue(warnings.contains("resp.mode = standalone"), warnings);
    assertEquals("$4 mine", here("GET kept"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " MODE SCAN"})
  void cutOver_succeedsWhileTheSourceIsWrittenTo(String mode) throws Exception {
    follow(redis, mode);
    try (BusyWriter writer = new BusyWriter(redis.port())) {
      writer.awaitMoreRounds();
      control.cutOver(0);
    }
  }

  @Test
  void cutOverOfAReplica_onlyWarnsOfKeysThatBuildOnAClientsChanges() throws Exception {
    there("RPUSH jobs first", "SADD set a", "HSET shared a 1");
    follow(redis, "");
    here("LPOP jobs", "SADD set b", "HSET shared b 2");
    there("RPUSH jobs second", "SUNIONSTORE union set", "HSET shared c 3");

    String warnings = texts(control.cutOver(0), "warning", "warning").toString();

    assertTrue(warnings.contains("cannot judge 2 of its keys"), warnings);
  }

  @Test
  void cutOverByScan_copiesFiltersAgain() throws Exception {
    try (TestCluster module = TestCluster.start(1)) {
      int filters = module.node(0).port();
      proxy.route(
          words -> words.contains("seen") || words.contains("MBbloom--") ? filters : redis.port());
      there("SET seen listed-by-scan");
      ask(filters, "BF.ADD seen early");
      followByScan();
      ask(filters, "BF.ADD seen late");

      control.cutOver(0);

      assertEquals("*2 :1 :1", here("BF.MEXISTS seen early late"));
    }
  }

  @Test
  void sourceThatFailsOverBehindAProxy_isScannedAgain() throws Exception {
    there("SET key saved", "SAVE", "SET key lost");
    followByScan();
    proxy.failOver();

    control.cutOver(0);

    assertEquals("$5 saved", here("GET key"));
  }

  @Test
  void targetThatFailsOverBehindAProxy_isFilledAgain() throws Exception {
    here("MSET a 1 b 2");
    try (FollowingExport export = export(proxy.url(), Options.WAY_BACK)) {
      proxy.failOver();

      assertEquals(0, export.finish(), export::output);
    }
    assertEquals("*2 $1 1 $1 2", there("MGET a b"));
  }

  @Test
  void export_namesKeysThatTheRedisHasLost_andWritesNothingForThat() throws Exception {
    here("MSET lost 1 intact 2", "RPUSH long" + " x".repeat(11_000));
    try (FollowingExport export = export(url(redis), Options.WAY_BACK)) {
      there("DEL lost", "RPOP long");

      assertEquals(1, export.finish(), export::output);
      assertEquals(
          List.of("long", "lost"),
          export
              .output()
              .lines()
              .map(line -> line.replaceFirst(".*\"key\":\"(\\w+).*", "$1"))
              .sorted()
              .toList());
    }
    assertEquals(":0", there("EXISTS lost"));
  }

  @Test
  void exportThatMayNotReadTheRedis_warns() throws Exception {
    here("SET key 1");
    there("ACL SETUSER writer on >secret +@write +info +ping ~*");
    try (FollowingExport export =
        export(url(redis).replace("//", "//writer:secret@"), Options.DEFAULTS)) {
      assertEquals(0, export.finish(), export::output);
      assertTrue(export.output().contains("the final check cannot judge"), export::output);
    }
  }

  @Test
  void replacingExport_deletesOlderCopiesOfKeysDeletedDuringTheScan_andNoOtherKey()
      throws Exception {
    here("SET first new", "SELECT 1", "SET late new");
    there("MSET settings theirs unknown theirs", "SELECT 1", "SET late old");
    CompletableFuture<Boolean> scanning = new CompletableFuture<>();
    CompletableFuture<Boolean> deleted = new CompletableFuture<>();
    // The search for temporary keys comes after the subscription, and before any key is read.
    proxy.route(words -> {
      if (words.contains("SCAN") && scanning.complete(true)) {
        deleted.join();
      }
      return redis.port();
    });
    Options replacing = new Options("", List.of(), OnConflict.REPLACE, false);
    try (FollowingExport export = new FollowingExport(cluster.node(0), proxy.url(), replacing)) {
      scanning.get(MigrationKit.WAIT_MILLIS, TimeUnit.MILLISECONDS);
      here("DEL unknown", "SELECT 1", "DEL late", "SET settings ours");
      deleted.complete(true);

      assertEquals(0, export.finish(), export::output);
    }
    assertEquals(":0", there("SELECT 1", "EXISTS late"));
    assertEquals("*3 $3 new $6 theirs $6 theirs", there("MGET first settings unknown"));
  }

  @Test
  void keepingExport_givesADeletedNameToTheSideThatWritesItNext() throws Exception {
    there("SET freed theirs");
    here("MSET freed 1 rewritten 1 taken 1 back 1");
    try (FollowingExport export = export(url(redis), KEEPING)) {
      here("DEL rewritten taken back");
      awaitReply(redis, "EXISTS rewritten taken back", ":0");
      there("DEL freed", "MSET rewritten theirs taken theirs");
      here("MSET freed 2 rewritten 2 back 2");
      awaitReply(redis, "EXISTS freed back", ":2");
      here("MSET freed 3 rewritten 3 back 3");

      assertEquals(0, export.finish(), export::output);
    }
    assertEquals("*4 $1 3 $1 3 $6 theirs $6 theirs", there("MGET freed back rewritten taken"));
  }

  @Test
  void keepingExport_namesAKeptKeyThatIsGone() throws Exception {
    there("SET gone theirs");
    here("SET gone ours");
    try (FollowingExport export = export(url(redis), KEEPING)) {
      there("DEL gone");

      assertEquals(1, export.finish(), export::output);
      assertTrue(export.output().contains("differs (missing)"), export::output);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " COMPARE"})
  void cutOverByScan_overwritesAClientsWriteToAStream_onlyIfTheSourceChangedIt(String option)
      throws Exception {
    for (String stream : List.of("read", "idle")) {
      there(
          "XADD " + stream + " 1-1 f v",
          "XGROUP CREATE " + stream + " g 0",
          "XGROUP CREATECONSUMER " + stream + " g c");
    }
    follow(redis, " MODE SCAN" + option);
    here("XADD read 2-1 f mine", "XADD idle 2-1 f mine");
    there("XREADGROUP GROUP g c STREAMS read >");

    control.cutOver(0);

    assertEquals(":1", here("XACK read g 1-1"));
    assertEquals(":2", here("XLEN idle"));
  }

  @Test
  void cutOverByScan_keepsAForeignStream_andWarns() throws Exception {
    there("XADD own 1-1 f v", "XGROUP CREATE own g 0", "XGROUP CREATECONSUMER own g c");
    here("XADD own 5-1 f mine", "XADD own 6-1 f mine");
    followByScan();
    there("XREADGROUP GROUP g c STREAMS own >");

    String warnings = texts(control.cutOver(0), "warning", "warning").toString();

    assertTrue(warnings.contains("own keys of the type stream"), warnings);
    assertEquals(":2", here("XLEN own"));
  }

  @Test
  void replacingScan_takesNoMissedReadForADeletion() throws Exception {
    there("CONFIG SET notify-keyspace-events EAm");
    here("SET own mine");
    follow(redis, " MODE SCAN REPLACE");
    there("GET own");

    control.cutOver(0);

    assertEquals("$4 mine", here("GET own"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " MODE SCAN"})
  void cutOver_failsAfterAFlushOfTheCluster(String mode) throws Exception {
    there("DEBUG POPULATE 50");
    follow(redis, mode);
    here("FLUSHALL");
    there("SET later 1");

    String details = texts(control.cutOver(1), "problem", "detail").toString();

    assertTrue(details.contains("sampled keys are missing"), details);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " MODE SCAN"})
  void cutOver_failsAfterAFlush_thoughAllKeysOfABusyTypeHaveReturned(String mode) throws Exception {
    there("DEBUG POPULATE 500");
    follow(redis, mode);

    here("FLUSHALL");
    for (int i = 0; i < 10; i++) {
      there("HSET worker:" + i + " beat 1");
    }

    String details = texts(control.cutOver(1), "problem", "detail").toString();
    assertTrue(details.contains("sampled keys are missing"), details);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " MODE SCAN"})
  void cutOver_failsAfterAFlushOfASmallDatabase_besideALargeOne(String mode) throws Exception {
    there("DEBUG POPULATE 3000", "SELECT 1", "DEBUG POPULATE 20");
    follow(redis, mode);
    here("SELECT 1", "FLUSHDB");

    Status status = control.cutOver(1);

    assertEquals(List.of("1"), texts(status, "problem", "db"));
    String details = texts(status, "problem", "detail").toString();
    assertTrue(details.contains("this and 19 other sampled keys are missing"), details);
  }

  @Test
  void cutOver_warnsOfEachDatabaseWhoseCountDiffers() throws Exception {
    there("SET equal 1", "SELECT 2", "DEBUG POPULATE 500");
    follow(redis, "");

    here("SELECT 2", "DEL key:1 key:2");

    String warnings = texts(control.cutOver(0), "warning", "warning").toString();
    assertTrue(
        warnings.contains("differ: database 2 has 500 at the source and 498 at the target;"),
        warnings);
  }

  @Test
  void deletingExport_namesAKeyThatOnlyTheRedisHas() throws Exception {
    here("SET key 1");
    try (FollowingExport export = export(url(redis), Options.WAY_BACK)) {
      there("SET stray 1");

      assertEquals(1, export.finish(), export::output);
      assertTrue(export.output().matches(".*stray.*differs .extra.*"), export::output);
    }
  }

  @Test
  void export_leavesTheKeysOfOtherApplicationsAlone() throws Exception {
    here("MSET kept 1 equal 1", "SELECT 1", "SET unrelated 1");
    there("MSET settings theirs kept theirs later theirs equal 1");
    try (FollowingExport export = export(url(redis), KEEPING)) {
      here("MSET kept 2 later 2 equal 2", "DEL settings", "SELECT 1", "SET settings ours");

      assertEquals(0, export.finish(), export::output);
    }
    assertEquals("*4 $6 theirs $6 theirs $6 theirs $1 2", there("MGET settings kept later equal"));
    assertEquals("$4 ours", there("SELECT 1", "GET settings"));
  }
}
