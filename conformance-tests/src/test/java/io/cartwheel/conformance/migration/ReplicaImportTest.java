package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.DEBIAN;
import static io.cartwheel.conformance.migration.MigrationKit.WAIT_MILLIS;
import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static io.cartwheel.conformance.migration.MigrationKit.statistic;
import static io.cartwheel.conformance.migration.MigrationKit.url;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.server.migration.report.Status;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an import as a replica makes of each thing that a source can do. */
@Tag("long")
@Tag("migration")
@MigrationFixture.OneNode
class ReplicaImportTest extends SourceFixture {

  /** The source counts the import as a replica that has what it has applied. */
  private static void replicate(RealRedis source, String... lines) throws IOException {
    String[] all =
        Stream.concat(Stream.of(lines), Stream.of("WAIT 1 50000")).toArray(String[]::new);
    assertEquals(":1", ask(source.port(), all));
  }

  @Test
  void replicaOf_startsAnImport_thatSentinelCannotPromote() throws Exception {
    try (RealRedis source = source(DEBIAN)) {
      ask(source.port(), "SET before 1");

      here("REPLICAOF 127.0.0.1 " + source.port());
      control.awaitFollowing();
      replicate(source, "SET during 1");

      assertTrue(ask(source.port(), "INFO replication").contains(",port=0,"));
      assertTrue(here("INFO replication").contains("slave_priority:0"));
      assertTrue(control.status().toString().contains("repl-backlog-size%20is%20only%201024"));
      here("REPLICAOF NO ONE");
      assertEquals("stopped", control.awaitEnd().summary().text("state"));
      assertEquals("*2 $1 1 $1 1", here("MGET before during"));
      assertEquals(0, statistic(source, "connected_slaves"));
    }
  }

  @Test
  void expiredKey_staysUntilTheSourceDeletesIt_orTheImportStops() throws Exception {
    try (RealRedis source = source(DEBIAN)) {
      ask(source.port(), "DEBUG SET-ACTIVE-EXPIRE 0", "SET saved 1 PX 1");
      follow(source, "");
      replicate(
          source, "SET streamed 1 PX 1", "SET deleted 1 PX 1", "DEBUG SLEEP 0.01", "GET deleted");

      assertEquals("*3 $1 1 $1 1 $-1", here("MGET saved streamed deleted"));
      control.cutOver(0);
      assertEquals(":0", here("EXISTS saved streamed"));
    }
  }

  @Test
  void fullResync_removesWhatTheSourceHasDeleted_andKeepsTheKeysOfClients() throws Exception {
    try (RealRedis source = source(DEBIAN, "--repl-backlog-size", "16kb")) {
      ask(source.port(), "MSET changed 1 deleted 1 both theirs");
      here("MSET own mine both mine");
      follow(source, "");

      ask(
          source.port(),
          "MULTI",
          "CLIENT KILL TYPE replica",
          "DEBUG CHANGE-REPL-ID",
          "INCR changed",
          "DEL deleted",
          "EXEC");
      Status.Line end = control.cutOver(0).summary();

      assertEquals(2, statistic(source, "sync_full"));
      assertEquals("*4 $1 2 $-1 $4 mine $4 mine", here("MGET changed deleted own both"));
      assertEquals(
          List.of(1L, 1L, 1L), Stream.of("written", "kept", "deleted").map(end::number).toList());
    }
  }

  @Test
  void snapshotThatAnotherReplaces_isTakenOutOfTheProgress() throws Exception {
    try (RealRedis source = source(DEBIAN, "--rdbcompression", "no")) {
      ask(source.port(), "DEBUG POPULATE 100 key 40000");
      control.start(url(source) + " RATE 20");
      control.await("some keys", line -> line.number("keys") >= 50);

      ask(source.port(), "MULTI", "CLIENT KILL TYPE replica", "DEBUG CHANGE-REPL-ID", "EXEC");

      control.await(
          "fewer keys", line -> line.text("stage").equals("copying") && line.number("keys") < 50);
      assertEquals(100, control.cutOver(0).summary().number("written"));
    }
  }

  @Test
  void flushesAndSwaps_concernOnlyImportedKeys() throws Exception {
    try (RealRedis source = source(DEBIAN)) {
      ask(source.port(), "MSET a 0 both theirs", "SELECT 1", "SET b 1", "SELECT 2", "SET c 2");
      here("MSET own mine both mine");
      follow(source, " REPLACE");
      assertEquals(1, control.status().summary().number("replaced"));

      replicate(source, "MULTI", "SET gone 1", "FLUSHDB", "SET after 1", "EXEC");
      assertEquals("*4 $-1 $-1 $1 1 $4 mine", here("MGET both gone after own"));
      replicate(source, "SWAPDB 1 2");
      assertEquals("*2 $-1 $1 2", here("SELECT 1", "MGET b c"));
      ask(source.port(), "FLUSHALL");
      control.cutOver(0);

      assertEquals("*1 $3 own", here("KEYS *"));
      assertEquals("*0", here("SELECT 2", "KEYS *"));
    }
  }

  @Test
  void whatCannotBeApplied_isListedByKey_andMakesTheExitCode1() throws Exception {
    try (RealRedis source = source("redis-8.8.0")) {
      ask(source.port(), "ARSET in:saved 0 x");
      MigrationKit.Run watcher = cartwheel("import --match in:* " + url(source));
      control.awaitFollowing();
      here("SADD in:clash x");

      ask(
          source.port(),
          "ARSET in:streamed 0 x",
          "INCR in:clash",
          "MSET in:a 1 out:a 1",
          "SET out:b 1",
          "RENAME out:b in:b");
      ask(source.port(), "SETRANGE in:long 17000000 x", "INCR in:a");
      cartwheel("import stop --wait").expect(1);

      String out = watcher.expect(1).out();
      for (String key : List.of("saved", "streamed", "clash", "long")) {
        assertTrue(out.contains("\"key\":\"in:" + key + "\""), out);
      }
      assertEquals("*3 $1 2 $1 1 $-1", here("MGET in:a in:b out:a"));
      assertEquals("*1 $1 x", here("SMEMBERS in:clash"));
    }
  }

  @Test
  void scriptsOfAnOldSource_runHere() throws Exception {
    try (RealRedis source = source("redis-6.2.6");
        RawClient client = new RawClient(source.port())) {
      client.ask("DEBUG", "LUA-ALWAYS-REPLICATE-COMMANDS", "0");
      client.ask("CONFIG", "SET", "lua-replicate-commands", "no");
      String sha =
          client.ask("SCRIPT", "LOAD", "return redis.call('INCR', KEYS[1])").split(" ", 2)[1];
      follow(source, "");

      ask(
          source.port(),
          "EVALSHA " + sha + " 1 n",
          "EVALSHA " + sha + " 1 n",
          "EVALSHA " + sha + " 1 n");
      control.cutOver(0);

      assertEquals("$1 3", here("GET n"));
      assertEquals(":1", here("SCRIPT EXISTS " + sha).substring(3));
    }
  }

  @Test
  void libraries_arriveBySnapshotAndStream_andLeaveByExport() throws Exception {
    try (RealRedis source = source(DEBIAN);
        RawClient client = new RawClient(source.port())) {
      String library =
          "#!lua name=%1$s\nredis.register_function('%1$s', function() return '%1$s' end)";
      client.ask("FUNCTION", "LOAD", library.formatted("saved"));
      client.ask("FUNCTION", "LOAD", library.formatted("deleted"));
      follow(source, "");
      client.ask("FUNCTION", "LOAD", library.formatted("streamed"));
      client.ask("FUNCTION", "DELETE", "deleted");
      control.cutOver(0);

      cartwheel("export dump.rdb").expect(0);

      assertEquals("*0", here("FUNCTION LIST LIBRARYNAME deleted"));
      try (RealRedis back = MigrationKit.redis(DEBIAN, directory)) {
        assertEquals("$5 saved", ask(back.port(), "FCALL saved 0"));
        assertEquals("$8 streamed", ask(back.port(), "FCALL streamed 0"));
      }
    } finally {
      here("FUNCTION FLUSH");
    }
  }

  @Test
  void sourceWithoutPsync_getsAdvice() throws Exception {
    try (RealRedis source = source(DEBIAN, "--rename-command", "PSYNC", "xsync")) {
      control.start(url(source));
      assertTrue(control.awaitEnd().summary().text("error").contains("use --mode scan"));

      String error = cartwheel("import --psync-command xsync " + url(source)).expect(1).err();

      assertTrue(error.contains("does not answer as to PSYNC; use --mode scan"), error);
    }
  }

  @Test
  void fullSpool_isAnnounced_andLosesNothing() throws Exception {
    try (RealRedis source = source(DEBIAN, "--rdbcompression", "no")) {
      ask(source.port(), "DEBUG POPULATE 100 key 40000");

      follow(source, " SPOOL 1 RATE 50");

      assertTrue(control.cutOver(0).toString().contains("spool%20is%20full"));
      assertEquals(List.of(), control.differencesFrom(source));
    }
  }

  @Test
  void promotedReplica_isFollowed_withoutASnapshot() throws Exception {
    try (RealRedis replica = source(DEBIAN)) {
      try (RealRedis master = source(DEBIAN)) {
        ask(replica.port(), "REPLICAOF 127.0.0.1 " + master.port());
        awaitLink(replica);
        follow(master, "");
        assertEquals(":2", ask(master.port(), "INCR n", "WAIT 2 50000"));
      }

      ask(replica.port(), "REPLICAOF NO ONE", "INCR n");
      control.cutOver(0);

      assertEquals("$1 2", here("GET n"));
      assertEquals(0, statistic(replica, "sync_full"));
    }
  }

  @Test
  void redisCluster_isFollowedThroughAFailover_andAMovedSlot() throws Exception {
    try (RedisCluster source = new RedisCluster(4, directory, PROMPT).assignSlots(true)) {
      RealRedis from = source.server(1);
      RealRedis to = source.server(2);
      RealRedis promoted = source.server(3);
      ask(promoted.port(), "CLUSTER REPLICATE " + source.idOf(0));
      awaitLink(promoted);
      ask(from.port(), "RPUSH {c}moved 1");
      follow(source.server(0), "");
      assertEquals(":2", ask(source.server(0).port(), "INCR {b}n", "WAIT 2 50000"));

      source.server(0).close();
      ask(promoted.port(), "CLUSTER FAILOVER TAKEOVER");
      Await.until(
          "the failover", WAIT_MILLIS, () -> ask(promoted.port(), "INCR {b}n").equals(":2"));
      Await.until("its write", WAIT_MILLIS, () -> here("GET {b}n").equals("$1 2"));
      assertEquals(0, statistic(promoted, "sync_full"));

      ask(to.port(), "CLUSTER SETSLOT 7365 IMPORTING " + source.idOf(1));
      ask(from.port(), "CLUSTER SETSLOT 7365 MIGRATING " + source.idOf(2));
      ask(from.port(), "MIGRATE 127.0.0.1 " + to.port() + " {c}moved 0 50000");
      ask(to.port(), "CLUSTER SETSLOT 7365 NODE " + source.idOf(2), "RPUSH {c}moved 2");
      ask(from.port(), "CLUSTER SETSLOT 7365 NODE " + source.idOf(2));
      control.cutOver(0);

      assertEquals("*2 $1 1 $1 2", here("LRANGE {c}moved 0 -1"));
      assertEquals(List.of(), control.differencesFrom(to));
    }
  }
}
