package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.DEBIAN;
import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static io.cartwheel.conformance.migration.MigrationKit.redis;
import static io.cartwheel.conformance.migration.MigrationKit.statistic;
import static io.cartwheel.conformance.migration.MigrationKit.url;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.injection.LinkProxy;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Imports a source that is being written to, while the importing node is killed or paused and the
 * link is cut. Node 0 starts each import, and so runs it first.
 */
@Tag("long")
@Tag("migration")
class ImportUnderFaultsTest extends MigrationFixture {
  private static final int KEYS = Integer.getInteger("import.keys", Tier.size(100_000, 1_000_000));
  private static final int FIELDS =
      Integer.getInteger("import.fields", Tier.size(200_000, 2_000_000));
  private static final int WRITES_PER_SECOND = Integer.getInteger("import.writes", 2_000);
  private static final int FEW_WRITES_PER_SECOND = 100;

  private static final String[] OPTIONS = {
    "--repl-backlog-size",
    "256mb",
    "--repl-diskless-sync-delay",
    "0",
    "--notify-keyspace-events",
    "EA"
  };

  private final TestNode first = cluster.node(0);
  private final ImportControl control = new ImportControl(cluster.node(2));

  @Test
  @Timeout(3_600)
  void largeBusySource_arrivesWhole_thoughItsImporterIsKilledMidway() throws Exception {
    restartWithTheOptimizingCompiler();
    ImportControl patient =
        new ImportControl(cluster.node(2), MigrationKit.WAIT_MILLIS + 2L * KEYS);
    try (RealRedis source = redis(DEBIAN, directory, OPTIONS);
        LinkProxy link =
            new LinkProxy(loopback(TestCluster.freePorts(1).get(0)), loopback(source.port()))) {
      MigrationKit.fill(source, false);
      MigrationKit.fillMany(source, KEYS, FIELDS);
      try (SteadyWriter writer = new SteadyWriter(source.port(), "", WRITES_PER_SECOND)) {
        new ImportControl(first).start("redis://127.0.0.1:" + link.port());
        patient.await("midway", line -> line.number("written") > KEYS / 3);
        killUntilTakenOver();
        patient.awaitFollowing();
        cut(link, writer);
        System.out.println("the source took " + writer.writesPerSecond() + " writes per second");
      }

      assertTrue(patient.cutOver(0).summary().number("written") >= KEYS);

      assertEquals(List.of(), control.differencesFrom(source));
      assertTrue(statistic(source, "sync_full") <= 2 && statistic(source, "sync_partial_ok") > 0);
      assertFalse(
          Files.readString(directory.resolve("redis.log"))
              .matches("(?s).*(buffer limits|timedout).*"));
    }
  }

  @Test
  void problemsAndWarningsOfTheSnapshot_outliveTheirImporter() throws Exception {
    ask(first.port(), "MSET conflicting here extra here");
    try (RealRedis source = redis(DEBIAN, directory, OPTIONS)) {
      ask(source.port(), "SET conflicting there");
      ImportControl atFirst = new ImportControl(first);
      atFirst.start("redis://127.0.0.1:" + source.port() + " COMPARE");
      atFirst.awaitFollowing();
      killUntilTakenOver();

      String end = control.cutOver(1).toString();

      assertTrue(end.contains("--delete-extra"), end);
      assertEquals(1, statistic(source, "sync_full"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "redis-6.2.6, psync, no, false",
    "redis-7.0, psync, yes, false",
    "redis-7.2.11, psync, no, false",
    "redis-8.8.0, psync, yes, true",
    "valkey-9.1.0, psync, yes, true",
    "redis-7.4.7, scan, no, true"
  })
  void smallBusySource_arrivesWhole_withoutASecondSnapshot(
      String version, String mode, String isDiskless, boolean fieldsExpire) throws Exception {
    try (RealRedis source = redis(version, directory, OPTIONS);
        LinkProxy link =
            new LinkProxy(loopback(TestCluster.freePorts(1).get(0)), loopback(source.port()))) {
      ask(source.port(), "CONFIG SET repl-diskless-sync " + isDiskless);
      MigrationKit.fill(source, fieldsExpire);
      try (SteadyWriter writer = new SteadyWriter(source.port(), "", FEW_WRITES_PER_SECOND)) {
        new ImportControl(first).start("redis://127.0.0.1:" + link.port() + " MODE " + mode);
        control.awaitFollowing();
        killUntilTakenOver();
        MigrationKit.changeEveryType(source, fieldsExpire);
        cut(link, writer);
      }

      control.cutOver(0);

      assertEquals(List.of(), control.differencesFrom(source));
      assertEquals(mode.equals("psync") ? 1 : 0, statistic(source, "sync_full"));
    }
  }

  /** A correction in a later batch would be lost with its importer. */
  @Test
  void durationThatArrivesLate_isCorrectedInItsOwnBatch_alsoUnderANewName() throws Exception {
    try (RealRedis source = redis("redis-6.2.6", directory, OPTIONS);
        LinkProxy link =
            new LinkProxy(loopback(TestCluster.freePorts(1).get(0)), loopback(source.port()));
        RawClient atSource = new RawClient(source.port(), 60_000);
        RawClient atTarget = first.connect(60_000)) {
      new ImportControl(first).start("redis://127.0.0.1:" + link.port());
      control.awaitFollowing();
      link.cut();
      ask(
          source.port(),
          "SETEX old 1000 v",
          "RENAME old renamed",
          "SETEX gone 1000 v",
          "COPY gone copied",
          "DEL gone",
          "SET last v EX 1000");
      Await.until("a lag", MigrationKit.WAIT_MILLIS, () -> millisLeft(atSource, "last") < 997_000);

      link.heal();
      Await.until("the keys", MigrationKit.WAIT_MILLIS, () -> millisLeft(atTarget, "last") > 0);

      for (String key : List.of("last", "renamed", "copied")) {
        long leftAtSource = millisLeft(atSource, key);
        long leftAtTarget = millisLeft(atTarget, key);
        assertTrue(
            leftAtTarget > 0 && leftAtTarget < leftAtSource + 1_000, key + ": " + leftAtTarget);
      }
      control.cutOver(0);
    }
  }

  private static long millisLeft(RawClient client, String key) throws IOException {
    return Long.parseLong(client.ask("PTTL", key).substring(1));
  }

  @Test
  void busyRedisCluster_arrivesWhole() throws Exception {
    try (RedisCluster source = new RedisCluster(3, directory, OPTIONS).assignSlots(true)) {
      try (SteadyWriter a = writerOf(source, 0);
          SteadyWriter b = writerOf(source, 1);
          SteadyWriter c = writerOf(source, 2)) {
        a.outlastSessions();
        new ImportControl(first).start(url(source.server(1)));
        control.awaitFollowing();
        killUntilTakenOver();
        b.outlastSessions();
        for (int i = 0; i < 3; i++) {
          ask(source.server(i).port(), "CLIENT KILL TYPE replica");
        }
        c.outlastSessions();
      }

      control.cutOver(0);

      assertEquals(List.of(), control.differencesFrom(source.server(0)));
      assertEquals(1, statistic(source.server(2), "sync_full"));
    }
  }

  private static SteadyWriter writerOf(RedisCluster source, int master) {
    return new SteadyWriter(
        source.server(master).port(), RedisCluster.TAGS.get(master), FEW_WRITES_PER_SECOND);
  }

  /** It wakes up with commands in its socket that its successor has applied meanwhile. */
  @Test
  void pausedImporter_appliesNothingTwice_andThePasswordShowsNowhere() throws Exception {
    try (RealRedis source = redis(DEBIAN, directory, OPTIONS)) {
      ask(source.port(), "ACL SETUSER importer on >w0rd ~* &* +@all");
      try (SteadyWriter writer = new SteadyWriter(source.port(), "", FEW_WRITES_PER_SECOND)) {
        new ImportControl(first).start(url(source).replace("//", "//importer:w0rd@"));
        control.awaitFollowing();
        first.pause();
        try {
          awaitTakeOver();
          Await.until(
              "a successor's link",
              MigrationKit.WAIT_MILLIS,
              () -> statistic(source, "sync_partial_ok") > 0);
          writer.outlastSessions();
        } finally {
          first.resume();
        }
        Await.until(
            "one link", MigrationKit.WAIT_MILLIS, () -> statistic(source, "connected_slaves") == 1);
      }

      control.cutOver(0);

      assertEquals(List.of(), control.differencesFrom(source));
      for (TestNode node : cluster.nodes()) {
        assertFalse((new ImportControl(node).status() + node.log()).contains("w0rd"));
      }
    }
  }

  /** Other tests are over before it pays. */
  private static void restartWithTheOptimizingCompiler() throws IOException {
    cluster.nodes().forEach(TestNode::stop);
    cluster.nodes().forEach(node -> node.withOptimizingCompiler().start());
    cluster.nodes().forEach(TestNode::awaitServing);
    FaultyCluster.awaitReachable(cluster, cluster.size());
  }

  private void killUntilTakenOver() throws IOException {
    first.kill();
    try {
      awaitTakeOver();
    } finally {
      first.start().awaitServing();
      FaultyCluster.awaitReachable(cluster, cluster.size());
    }
  }

  private void awaitTakeOver() throws IOException {
    control.await("a takeover", line -> !line.text("node").endsWith(":" + first.port()));
  }

  private void cut(LinkProxy link, SteadyWriter writer) throws IOException {
    writer.outlastSessions();
    link.cut();
    control.await("the cut is noticed", line -> line.has("waiting"));
    writer.outlastSessions();
    link.heal();
    control.await("the link is back", line -> !line.has("waiting"));
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }
}
