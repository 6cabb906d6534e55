package io.cartwheel.conformance.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.bench.uses.Use;
import io.cartwheel.conformance.bench.uses.Uses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code deploy/bin/bench} as a user calls it, for as short a time as there is something to see.
 */
@Timeout(600)
@Tag("long")
@Tag("bench")
class BenchTest {
  private static final Path COMMAND = Path.of("..", "deploy", "bin", "bench").toAbsolutePath();

  @TempDir Path directory;

  private final Map<String, String> variables = new HashMap<>();

  private Ended run(String words) throws Exception {
    Process process = start(words);
    try {
      assertTrue(process.waitFor(9, TimeUnit.MINUTES), printed());
      return new Ended(process.exitValue(), printed());
    } finally {
      // The servers of a run that has timed out would slow down the next tests.
      process.destroy();
    }
  }

  private Process start(String words) throws IOException {
    List<String> command = new ArrayList<>(List.of(COMMAND.toString()));
    command.addAll(List.of(words.split(" ", -1)));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("TEST_CLASS_PATH", System.getProperty("java.class.path"));
    builder.environment().putAll(variables);
    if (words.startsWith("micro")) {
      // Else JMH waits for nobody, and refuses to run beside another on the same machine.
      builder.environment().put("JAVA_TOOL_OPTIONS", "-Djmh.ignoreLock=true");
    }
    return builder.redirectOutput(directory.resolve("printed").toFile()).start();
  }

  private String printed() throws IOException {
    return Files.readString(directory.resolve("printed"));
  }

  @Test
  void smallestRun_printsItsTablesAndLeavesNothingBehind() throws Exception {
    Path out = directory.resolve("out");
    Ended ended =
        run(
            "--quick --only throughput,coordination,engines --engines mvstore --nodes 1 --seconds"
                + " 0.1 --keys 500 --rounds 1 --out "
                + out);
    ended.assertHasRows(
        "redis-server, AOF everysec", "1 node, fsync everysec", "reads at any node", "mvstore");
    assertTrue(ended.output().endsWith("are in " + out + "\n"), ended.output());
    assertTrue(ended.output().contains(Files.readString(out.resolve("report.md"))), ended.output());
    assertTrue(Files.exists(out.resolve("throughput-100.png")));
    assertFalse(Files.exists(out.resolve("data")));
  }

  @Test
  void allParts_meetNoErrorsThoughNodesAreKilled() throws Exception {
    Ended ended =
        run("--quick --seconds 0.5 --keys 1000 --rates 200 --out " + directory.resolve("out"));
    ended.assertHasRows(
        "3 nodes, fsync everysec, one killed: later",
        "writes at the first owner",
        "3 nodes, fsync always",
        "3 nodes, fsync always, durable-replicas 1",
        "3 nodes, fsync everysec, one just killed");
    assertFalse(ended.output().contains("100.0000 %"), "clients never met: " + ended.output());
  }

  @Test
  void latency_isAlsoMeasuredWhileNodesCompactAndExchangeRows() throws Exception {
    Ended ended =
        run(
            "--only latency --nodes 3 --seconds 1 --keys 2000 --value-bytes 2000 --rates 2000 --out"
                + " "
                + directory.resolve("out"));
    ended.assertHasRows(
        "3 nodes, fsync everysec, during compactions",
        "3 nodes, fsync everysec, during a Merkle exchange");
    assertFalse(ended.output().contains("there is no figure"), ended.output());
  }

  @Test
  void footprintAndLargeData_printTheirTables() throws Exception {
    Ended ended =
        run(
            "--only footprint,large --nodes 1 --seconds 0.1 --keys 1000 --rounds 1 --out "
                + directory.resolve("out"));
    ended.assertHasRows("up to", "2000 connections, P16", "SET P16", "SET, Zipf, P1", "4 at once");
  }

  @Test
  void maintenance_timesEachProcedure_withoutErrorsAtClients() throws Exception {
    Ended ended = run("--only maintenance --data small --keys 2000 --rates 20" + briefly());

    ended.assertHasRows("backup", "restart after a kill", "refill", "join", "restore");
    assertTrue(ended.output().contains("**Estimate:**"), ended.output());
  }

  @Test
  void transactions_meetNoErrorsOnAHotQueue() throws Exception {
    Ended ended =
        run("--only transactions --seconds 0.2 --rounds 1 --out " + directory.resolve("out"));

    ended.assertHasRows("RPUSH and INCR, both keys shared", "RPUSH, and SET of a new key");
  }

  @Test
  void failover_afterAKill_findsLostWrites() throws Exception {
    Ended ended = failover("killed");

    // This master restarts empty before the Sentinels give it up, and its replicas follow it.
    assertTrue(ended.figure("killed: Redis, defaults", 1) > 0, ended.output());
  }

  @Test
  void failover_afterAPause_findsOutages() throws Exception {
    Ended ended = failover("paused");

    assertTrue(ended.figure("paused: Redis, WAIT", 2) >= 5, ended.output());
  }

  @Test
  void failover_afterACut_findsOutages() throws Exception {
    Ended ended = failover("cut off");

    ended.assertHasRows("cut off: Redis, WAIT, down after 1 s");
    // A cut stops the clients on the side without a master, or without a quorum.
    assertTrue(ended.figure("cut off: Redis, defaults", 2) >= 5, ended.output());
    assertTrue(ended.figure("cut off: Cartwheel, Sentinel", 3) >= 5, ended.output());
    assertTrue(ended.figure("cut off: Cartwheel, gateway", 3) >= 5, ended.output());
  }

  /** Runs the trials of one fault, in which Cartwheel must lose nothing. */
  private Ended failover(String fault) throws Exception {
    Ended ended =
        run(
            "--only failover --outage 6 --rounds 1 --faults %s --out %s"
                .formatted(fault.replace(' ', '-'), directory.resolve("out")));
    for (String way : List.of("Sentinel", "gateway", "recommended setup")) {
      assertTrue(ended.figure(fault + ": Cartwheel, " + way, 0) > 0, ended.output());
      assertEquals(0, ended.figure(fault + ": Cartwheel, " + way, 1), ended.output());
    }
    return ended;
  }

  @Test
  void tls_isComparedWithPlainSockets() throws Exception {
    Ended ended =
        run(
            "--only tls --nodes 1 --value-bytes 100 --seconds 0.1 --rounds 1 --out "
                + directory.resolve("out"));

    ended.assertHasRows("SET P1, 100 bytes", "GET P16, 100 bytes");
  }

  @Test
  void commands_runWithoutErrors() throws Exception {
    Ended ended =
        run(
            "--only commands --nodes 1 --seconds 0.02 --keys 300 --rounds 1 --out "
                + directory.resolve("out"));

    ended.assertHasRows("SET, P1", "INCR, P16", "EVAL, P1", "HGETALL, P16", "LPUSH, P16");
  }

  @Test
  void against_comparesTheCheckoutWithACommit() throws Exception {
    Ended ended =
        run(
            "--against 42c4515d --nodes 1 --seconds 0.02 --keys 300 --rounds 2 --out "
                + directory.resolve("out"));

    ended.assertHasRows("SET, P1", "EVAL, P1", "LPUSH, P16");
    assertTrue(ended.output().contains("against commit 42c4515d"), ended.output());
    assertEquals(new Ended(2, "cartwheel: unknown commit 'nope'\n"), run("--against nope"));
  }

  @Test
  void applications_runWithoutErrors_andArePlotted() throws Exception {
    Path out = directory.resolve("out");
    Ended ended =
        run("--only applications --nodes 1 --seconds 0.02 --keys 300 --rounds 1 --out " + out);

    ended.assertHasRows("sessions", "limiter", "queue", "leaderboard", "ycsb-a", "ycsb-b");
    ended.assertHasRows("reliable-queue", "hot-pages");
    ended.assertHasRows(
        "redis-server, AOF everysec, 50 connections", "1 node, fsync everysec, 1 connection");
    assertTrue(ended.output().contains("Kvrocks"), ended.output());
    assertTrue(Files.exists(out.resolve("applications-share.png")));
  }

  @Test
  void delay_slowsDownBothBuildsOfAComparison() throws Exception {
    Ended ended =
        run(
            "--against cc8aa438 --only applications --applications hot-pages --connections 1"
                + " --nodes 3 --delay 25 --keys 300"
                + briefly());

    ended.assertHasRows("hot-pages, 1 connection", "commit", "checkout");
    assertEachCallerAwaitsARoundTrip(ended, "commit|checkout", 2);
  }

  /** Fifty callers and a round trip of 50 ms allow at most 1,000 commands a second. */
  private static void assertEachCallerAwaitsARoundTrip(Ended ended, String rowPattern, int rows) {
    List<String> rates =
        Pattern.compile("(?m)^\\| (?:" + rowPattern + ") +\\| +([\\d,]+)")
            .matcher(ended.output())
            .results()
            .map(row -> row.group(1))
            .toList();
    assertEquals(rows, rates.size(), ended.output());
    rates.forEach(
        rate -> assertTrue(Integer.parseInt(rate.replace(",", "")) <= 1_000, ended.output()));
  }

  @Test
  void gateway_standsBesideAMember() throws Exception {
    Ended ended = run("--only gateway --gateways 2 --keys 300" + briefly());

    ended.assertHasRows(
        "SET",
        "GET",
        "HSET",
        "limiter",
        "two-key script",
        "HGETALL",
        "MGET of the same ten keys",
        "SET, P16",
        "GET, one client",
        "BullMQ",
        "redis-server, AOF everysec, 2 async replicas",
        "eventual, at a member",
        "transactional, at a gateway",
        "transactional, at 2 gateways");
  }

  @Test
  void uses_allSucceedOnCartwheel_andARefusalIsNamed() throws Exception {
    Ended ended = run("--only uses --keys 300 --warm-up 0.1" + briefly());

    ended.assertHasRows(Uses.all().stream().map(Use::name).toArray(String[]::new));
    for (Use use : Uses.all()) {
      assertTrue(ended.figure(use.name() + " ", 0) > 0, ended.output());
      assertTrue(ended.figure(use.name() + " ", 1) > 0, ended.output());
    }
    assertTrue(ended.figure("set ", 2) > 0, ended.output());
    assertTrue(ended.output().contains("`json-get-small`, Redis: ERR unknown"), ended.output());
  }

  @Test
  void durability_hasEachPeerBesideItsLike() throws Exception {
    Ended ended = run("--only durability --keys 300 --warm-up 0.1" + briefly());

    ended.assertHasRows(
        "Redis, always, WAITAOF",
        "Redis, always, async replicas",
        "Redis, everysec, async replicas",
        "Cartwheel, always, at a gateway",
        "Cartwheel, everysec, at a member");
    // A lone WAITAOF would wait for the replicas' heartbeat, and allow one write a second.
    String oneClient =
        ended.output().substring(ended.output().indexOf("| majority: SET, one client"));
    assertTrue(new Ended(0, oneClient).figure("Redis, always, WAITAOF", 0) > 3, ended.output());
  }

  @Test
  void growth_countsThePacketsOfEachSizeAndLevel() throws Exception {
    // A second spans several heartbeats, so the idle packets can be subtracted.
    Ended ended =
        run(
            "--only growth --keys 300 --warm-up 0.1 --seconds 1 --rounds 1 --out "
                + directory.resolve("out"));

    ended.assertHasRows("SET", "GET", "HSET", "two-key script", "3 members", "6 members");
    ended.assertHasRows("3 members, 3 times the loops", "eventual, 50 clients");
    assertTrue(ended.figure("9 members", 1) > ended.figure("3 members", 1), ended.output());
    // A lone client shares no packet: a lock round and a commit, against one round of copies.
    assertEquals(12, ended.figure("transactional, one client", 1), 3, ended.output());
    assertEquals(6, ended.figure("eventual, one client", 1), 2, ended.output());
  }

  @Test
  void delay_liesBetweenAGatewayAndItsMember() throws Exception {
    Ended ended = run("--only gateway --gateways 1 --delay 25 --keys 300" + briefly());

    ended.assertHasRows("SET");
    String withoutPipelines = ended.output().substring(0, ended.output().indexOf("| SET, P16"));
    assertEachCallerAwaitsARoundTrip(
        new Ended(ended.code(), withoutPipelines), "transactional, at a gateway", 7);
  }

  @Test
  void queues_runBesideReplicatedRedisAndACommit() throws Exception {
    Ended ended =
        run(
            "--only queues --against 42c4515d --libraries bullmq,sidekiq --nodes 1 --jobs 50"
                + briefly());
    ended.assertHasRows(
        "bullmq, concurrency 24",
        "sidekiq, concurrency 1",
        "redis-server, AOF everysec, 2 async replicas",
        "commit, 1 node, fsync everysec");
  }

  @Test
  void cacheAndJson_runWithoutErrors() throws Exception {
    run("--only cache,hitrates,json --nodes 1 --keys 1000" + briefly())
        .assertHasRows("full cache, new keys", "Zipf with scans", "JSON.SET, P1", "JSON.GET, P16");
  }

  @Test
  void consistencyLevels_meetNoErrorsThoughANodeIsKilled() throws Exception {
    run("--only consistency --keys 300" + briefly())
        .assertHasRows("transactional", "linearizable", "linearizable, from the kill on");
  }

  @Test
  void production_fillsTheCaches_andFindsThePausesOfTheChosenCollector() throws Exception {
    variables.put("CARTWHEEL_JAVA_OPTS", "-Xmx256m -XX:+UseG1GC");
    Ended ended = run("--only production --value-bytes 4000 --rates 100 --duration 10" + briefly());
    ended.assertHasRows("kill and restart", "resident MB");
    // The report names only the longest pause, which may be a collection or a step of marking.
    assertTrue(ended.output().matches("(?s).*Using G1.* G1(Collect|Pause).*"), ended.output());
  }

  private String briefly() {
    return " --seconds 0.1 --rounds 1 --out " + directory.resolve("out");
  }

  @Test
  void whenItIsStopped_soAreItsServers() throws Exception {
    Path out = directory.resolve("out");
    Process process = start("--only versions --nodes 1 --seconds 100 --out " + out);
    while (!printed().contains("warm-up")) {
      assertTrue(process.isAlive(), printed());
      process.waitFor(20, TimeUnit.MILLISECONDS);
    }
    List<ProcessHandle> servers = process.descendants().toList();
    assertFalse(servers.isEmpty());
    process.destroy();
    assertTrue(process.waitFor(1, TimeUnit.MINUTES));
    assertTrue(servers.stream().noneMatch(ProcessHandle::isAlive), printed());
    assertFalse(Files.exists(out.resolve("data")));
  }

  @Test
  void load_canComeAtAFixedRate() throws Exception {
    Ended ended = run("load --rate 300,400 --seconds 0.5 --keys 100 --nodes 1 --no-redis");
    ended.assertHasRows("300 per second", "400 per second");
  }

  @Test
  void microBenchmarks_allRun() throws Exception {
    Ended ended = run("micro . -f 0 -wi 0 -i 1 -r 1ms -foe true");
    assertEquals(0, ended.code(), ended.output());
    for (String name : List.of("RowBenchmark.mergeNewer", "RespCodecBenchmark.decodeSet")) {
      assertTrue(ended.output().contains(name + " "), ended.output());
    }
  }

  @Test
  void wrongUsage_isOneLineAndCodeTwo() throws Exception {
    for (String words : List.of("--frob", "load --frob", "--out " + directory)) {
      Ended ended = run(words);
      assertEquals(2, ended.code(), ended.output());
      assertTrue(ended.output().matches("cartwheel: .*; allowed: .*\n"), ended.output());
    }
  }
}
