package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.version.HeldExpiry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** IMPORTER on three whole nodes, in virtual time. {@link ImportWorkload} adds faults. */
class ImporterCommandsTest {
  private static final String STALE = "-STALE";

  private Simulation cluster;
  private int version;

  /** The node that gets the commands; null for any. */
  private @Nullable SimulatedNode node;

  @BeforeEach
  void start(@TempDir Path directory) {
    cluster = Simulation.start(new Setup(1, 3, 1, Set.of(), true), directory);
    assertEquals("OK", run("IMPORTER OPEN job"));
  }

  @AfterEach
  void stop() {
    cluster.nodes.forEach(SimulatedNode::close);
  }

  private static Call call(String command) {
    return new Call(List.of(command.split(" "))).orError("");
  }

  /** The scalars of the last reply, each up to its first space. */
  private String send(List<Call> calls) {
    cluster.query(node == null ? cluster.connect() : new Connection(cluster, node), calls);
    return String.join(
        " ", Call.last(calls).texts().stream().map(text -> text.split(" ", -1)[0]).toList());
  }

  private String run(String... commands) {
    return send(Stream.of(commands).map(ImporterCommandsTest::call).toList());
  }

  private String exec(String... commands) {
    List<Call> calls =
        Call.transaction(Stream.of(commands).map(ImporterCommandsTest::call).toList());
    Call.last(calls).orError("");
    return send(calls);
  }

  /** Sends the next batch of the stream {@code a}. */
  private String batch(String options, String... commands) {
    String advance = "IMPORTER ADVANCE job a %d at%d %s".formatted(version, version + 1, options);
    String reply =
        exec(Stream.concat(Stream.of(advance), Stream.of(commands)).toArray(String[]::new));
    version += reply.startsWith("-") ? 0 : 1;
    return reply;
  }

  /** Follows a cursor to its end, and returns the sum of the counts. */
  private int sweep(String format) {
    int changed = 0;
    String cursor = "0";
    do {
      String[] reply = run(format.formatted(cursor)).split(" ", -1);
      cursor = reply[0];
      changed += Integer.parseInt(reply[1]);
    } while (!cursor.equals("0"));
    return changed;
  }

  private int end() {
    assertEquals("OK", run("IMPORTER CLOSE job"));
    return sweep("IMPORTER RELEASE %s");
  }

  private void restartAll() {
    cluster.nodes.forEach(SimulatedNode::kill);
    cluster.nodes.forEach(SimulatedNode::start);
    cluster.awaitConvergence();
  }

  private long now() {
    return cluster.nodes.get(0).process().node().coordinator().nowMillis();
  }

  @Test
  void repeatedBatch_isAppliedOnce_andReportsItsFailuresAgain() {
    String[] first = {
      "IMPORTER ADVANCE job a 0 one",
      "INCR n",
      "LPUSH n x",
      "SET s v EX never",
      "SELECT 2",
      "INCR n"
    };
    assertEquals("1 WRONGTYPE 2 ERR", exec(first));
    assertEquals("1 WRONGTYPE 2 ERR", exec(first));
    assertEquals(STALE, exec("IMPORTER ADVANCE job a 0 other", "INCR n"));
    assertEquals("1 one", run("IMPORTER POSITION job a"));
    assertEquals("0", run("IMPORTER POSITION job b"));

    assertEquals("", exec("IMPORTER ADVANCE job a 1 two"));
    assertEquals(STALE, exec(first));
    assertEquals("1", run("GET n"));
    assertEquals("1", run("SELECT 2", "GET n"));
  }

  @Test
  void marked_tellsImportedKeysFromThoseOfClients_alsoWithinABatch() {
    assertEquals(
        "", batch("", "SET long " + "x".repeat(100_000), "HSET shared a 1", "HSET own a 1"));
    run("HSET shared b 2");

    assertEquals("1", run("IMPORTER MARKED long"));
    assertEquals("0", run("IMPORTER MARKED shared"));
    assertEquals(
        "0 UNMARKED 2 UNMARKED",
        batch(
            "UPDATE",
            "IMPORTER MARKED shared",
            "IMPORTER MARKED own",
            "IMPORTER MARKED new",
            "SADD new a",
            "IMPORTER MARKED new"));
    assertEquals("0", run("IMPORTER MARKED shared"));
    assertEquals("1", run("IMPORTER MARKED own"));
  }

  @Test
  void script_writesAsTheImport_alsoToUndeclaredKeys() {
    String[] batch = {
      "IMPORTER ADVANCE job a 0 one",
      "EVAL redis.call('INCR','n');redis.call('PEXPIREAT','n',1000) 0",
      "EVAL redis.call('LPUSH',KEYS[1],'x') 1 n"
    };
    assertEquals("1 WRONGTYPE", exec(batch));
    assertEquals("1 WRONGTYPE", exec(batch));
    assertEquals("1", run("GET n"));
    end();
    assertEquals("0", run("EXISTS n"));
  }

  @Test
  void batchThatCannotBeFenced_writesNothing() {
    assertEquals("-ERR", batch("", "SET k v", "FLUSHALL"));
    assertEquals("-ERR", batch("", "SELECT 99999", "SET k v"));
    assertEquals("-ERR", exec("SET k v", "IMPORTER ADVANCE job a 0 one"));
    assertEquals("-ERR", run("IMPORTER ADVANCE job a 0 one"));
    assertEquals("-ERR", run("IMPORTER OPEN other"));
    assertEquals(STALE, run("IMPORTER RELEASE 0"));

    assertEquals("OK", run("IMPORTER CLOSE job"));
    assertEquals(STALE, batch("", "SET k v"));
    assertEquals("-ERR", run("IMPORTER OPEN job"));
    assertEquals("OK", run("IMPORTER OPEN other"));
    assertEquals(STALE, batch("", "SET k v"));
    assertEquals("0", run("DBSIZE"));
  }

  @Test
  void importedKeysAndFields_expireOnlyAfterTheImport_alsoAfterRestarts() {
    long soon = now() + 100;
    long later = now() + 60_000;
    batch(
        "",
        "SET past v PXAT 1000",
        "SET later v PXAT " + later,
        "RPUSH list x",
        "PEXPIRE list 100",
        "HSET hash lasting 1 field 2",
        "HPEXPIREAT hash " + soon + " FIELDS 1 field");
    run("SET own v PX 100");
    restartAll();
    cluster.time.advanceMillis(12_000);

    assertEquals("4", run("DBSIZE"));
    assertEquals("v v", run("MGET past later own"));
    assertEquals("x", run("LRANGE list 0 -1"));
    assertEquals("2", run("HGET hash field"));
    assertEquals(
        "0 1000 0 " + soon,
        exec(
            "TTL past",
            "PEXPIRETIME past",
            "HTTL hash FIELDS 1 field",
            "HPEXPIRETIME hash FIELDS 1 field"));

    assertEquals(4, end());
    assertEquals("0", run("EXISTS past list"));
    assertEquals("lasting 1", run("HMGET hash field", "HKEYS hash") + " " + run("HLEN hash"));
    assertEquals(Long.toString(later), run("PEXPIRETIME later"));
    cluster.time.advanceMillis(later - now());
    assertEquals("0", run("EXISTS later"));
  }

  @Test
  void clientsWrite_keepsTheHold_unlessItSetsAnExpiryOrCopiesTheKey() {
    batch(
        "",
        "SET counter 1 PX 500",
        "SET renewed v PX 500",
        "SET text v PX 500",
        "HSETEX hash PX 500 FIELDS 1 field 1");
    run("INCR counter", "COPY text copy", "COPY hash hash-copy", "HINCRBY hash field 1");
    assertEquals("1", run("PEXPIRE renewed 600 GT"));
    cluster.time.advanceMillis(1_000);

    assertEquals("2 v 2", exec("GET counter", "GET text", "HGET hash field"));
    assertEquals("0 0", exec("EXISTS copy renewed", "HLEN hash-copy"));
    end();
    assertEquals("0 0", exec("EXISTS counter text", "HLEN hash"));
  }

  @Test
  void batchOnBothSidesOfAPartition_demandsAFullResync(@TempDir Path directory) {
    stop();
    cluster = Simulation.start(new Setup(1, 4, 1, Set.of(), true), directory);
    run("IMPORTER OPEN job");
    batch("", "INCR n");
    List<SimulatedNode> left = cluster.nodes.subList(0, 2);
    List<SimulatedNode> right = cluster.nodes.subList(2, 4);
    left.forEach(a -> right.forEach(b -> cluster.network.cut(a.address, b.address)));
    cluster.time.advanceMillis(3_000);
    for (List<SimulatedNode> side : List.of(left, right)) {
      node = side.get(0);
      assertEquals("", exec("IMPORTER ADVANCE job a 1 two", "INCR n"));
    }
    cluster.network.heal();
    cluster.awaitConvergence();

    assertEquals("3", run("IMPORTER POSITION job a"));
    version = 3;
    assertEquals(STALE, batch("", "INCR n"));
    assertEquals("", batch("RESYNC KEEP", "SET n 2"));
    assertEquals("", batch("", "INCR n"));
    assertEquals("3", run("GET n"));
  }

  @Test
  void release_takesSmallerPages_ifOneExceedsTheMemoryOfATransaction() {
    List<String> keys = IntStream.range(0, 60).mapToObj(i -> "SET " + i + " v PXAT 1000").toList();
    batch("", keys.toArray(String[]::new));
    cluster.nodes.forEach(one ->
        one.nodeLimits = TestSettings.limits(1 << 10, 10, 100, 86_400_000, 5_000, 0, 0, 128 << 10));
    restartAll();
    assertEquals(60, end());
    assertEquals("", run("KEYS *"));
  }

  @Test
  void dump_hasTheRealExpiriesOfFields() {
    String set = " PXAT " + (now() + 60_000) + " FIELDS 1 field 1";
    batch("", "HSETEX imported" + set);
    run("HSETEX own" + set);
    assertEquals(cluster.query("DUMP", "own").texts(), cluster.query("DUMP", "imported").texts());
  }

  @Test
  void clientsExpiryInTheRangeOfHeldOnes_isNotReleased() {
    run("SET far v PXAT " + HeldExpiry.of(1_000));
    end();
    assertEquals("v", run("GET far"));
  }

  @Test
  void release_reachesAllFieldsOfALargeHash() {
    List<String> words = new ArrayList<>(List.of("HSETEX hash PXAT 1000 FIELDS 1100"));
    IntStream.range(0, 1_100).forEach(i -> words.add(i + " v"));
    batch("", String.join(" ", words));
    assertEquals("1100", run("HLEN hash"));
    assertEquals(1, end());
    assertEquals("0", run("HLEN hash"));
  }

  @Test
  void snapshot_keepsOrReplacesOnlyWhatClientsHaveWritten() {
    run("SET own 1", "SET counter 1");
    batch("", "SET old 1", "SADD touched a", "INCR counter");
    run("SADD touched b");

    assertEquals(
        "0 KEPT 2 KEPT 3 KEPT",
        batch(
            "RESYNC KEEP", "SET own 5", "SET old 5", "DEL touched", "SET counter 5", "SET new 5"));
    assertEquals("1 5 2 5", run("MGET own old counter new"));
    assertEquals("2", run("SCARD touched"));

    assertEquals("0 REPLACED", batch("REPLACE", "SET own 6", "SET old 6"));
    assertEquals("", batch("KEEP", "SET own 7"));
    assertEquals("7 6", run("MGET own old"));
  }

  @Test
  void releasedKey_countsAsImportedInTheNextImport_whichDoesNotPruneIt() {
    batch("", "SET key 1 EX 100", "SET other 1");
    end();
    run("IMPORTER OPEN next");
    assertEquals("", exec("IMPORTER ADVANCE next a 0 one RESYNC KEEP", "SET key 2"));
    assertEquals(0, sweep("IMPORTER PRUNE next a 1 %s"));
    assertEquals("2 1", run("MGET key other"));
  }

  @Test
  void prune_deletesWhatTheResyncOfThisStreamHasNotBrought() {
    batch("", "MSET gone 1 stays 1 touched 1", "SELECT 3", "HSET gone f 1", "SET flushed 1");
    exec("IMPORTER ADVANCE job b 0 one", "SET of-b 1");
    run("INCR touched", "SET own 1");
    batch("RESYNC KEEP", "SET stays 2", "SELECT 3", "SET flushed 2");

    assertEquals(STALE, run("IMPORTER PRUNE job a 1 0"));
    assertEquals(2, sweep("IMPORTER PRUNE job a 2 %s"));
    assertEquals(1, sweep("IMPORTER PRUNE job a 2 %s FLUSH 3"));
    assertEquals("2 2 1 1", run("MGET gone stays touched of-b own"));
    assertEquals("0", run("SELECT 3", "DBSIZE"));
    assertEquals(1, sweep("IMPORTER PRUNE job a 2 %s FLUSH ALL"));
  }
}
