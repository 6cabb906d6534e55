package io.cartwheel.conformance.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.backup.BackupTool;
import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.resp.command.type.DataType;
import io.cartwheel.resp.command.type.DataTypes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Takes every registered data type through the features that handle keys of any type. */
@Tag("long")
@Tag("migration")
@Tag("safety")
@Timeout(600)
class DataTypeContractTest {
  private static final List<SampleKey> SAMPLES = SampleKey.all();

  /** Where Sentinel clients would be served, so the port is known to be free. */
  private static final int SITE_OFFSET = 3_000;

  private static TestCluster cluster;

  /** Holds the samples, which no test changes. */
  private static TestNode source;

  @TempDir private Path directory;

  @BeforeAll
  static void start() throws IOException {
    cluster = TestCluster.start(1, KillTest.PATIENT);
    source = cluster.node(0);
    createSamples(source);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @FieldSource("SAMPLES")
  void dump_isRestored(SampleKey sample) throws IOException {
    String expiry = source.ask("PEXPIRETIME", sample.name()).substring(1);
    try (RawClient client = source.connect(60_000)) {
      String payload = RawClient.text(client.call("DUMP", sample.name()));
      assertEquals("+OK", client.ask("RESTORE", "copy", expiry, payload, "ABSTTL", "REPLACE"));
    }

    assertEquals(sample.read(source), sample.named("copy").read(source));
  }

  @ParameterizedTest
  @FieldSource("SAMPLES")
  void copy_isEqual_andIndependent(SampleKey sample) throws IOException {
    SampleKey copy = sample.named("copy");
    assertEquals(":1", source.ask("COPY", sample.name(), copy.name(), "REPLACE"));
    String copied = copy.read(source);

    copy.change(source);

    assertEquals(copied, sample.read(source));
  }

  @ParameterizedTest
  @FieldSource("SAMPLES")
  void expiry_leavesNothingToTheNextValue(SampleKey sample) throws IOException {
    SampleKey expired = sample.named("expired:" + sample);
    SampleKey fresh = sample.named("fresh:" + sample);
    expired.create(source);
    assertEquals(":1", source.ask("PEXPIRE", expired.name(), "50"));
    Await.until("it expires", 30_000, () -> source.ask("TYPE", expired.name()).equals("+none"));

    expired.change(source);
    fresh.change(source);

    assertEquals(fresh.read(source), expired.read(source));
  }

  @Test
  void backup_isRestored() throws Exception {
    BackupTool.succeed("backup", "create", directory, "--port", source.port());
    try (TestCluster target = TestCluster.start(1, KillTest.PATIENT)) {
      BackupTool.succeed("restore", directory, "--port", target.node(0).port());

      assertEquals(readSamples(source), readSamples(target.node(0)));
    }
  }

  @Test
  void export_isImported_andVerificationFindsEveryChange() throws Exception {
    String warnings = MigrationKit.cartwheel(source, directory, "export all.rdb").expect(0).err();
    for (DataType type : DataTypes.ALL) {
      assertEquals(
          type.module() != null, warnings.contains("(type " + type.name() + ")"), warnings);
    }
    try (TestCluster other = TestCluster.start(1, KillTest.PATIENT)) {
      TestNode target = other.node(0);
      MigrationKit.cartwheel(target, directory, "import all.rdb").expect(0);
      assertEquals(readSamples(source), readSamples(target));

      String verify = "import verify --rate 0 redis://127.0.0.1:" + source.port();
      MigrationKit.cartwheel(target, directory, verify).expect(0);
      changeSamples(target);
      String differences = MigrationKit.cartwheel(target, directory, verify).expect(1).out();
      SAMPLES.forEach(sample -> assertTrue(differences.contains(sample.name()), differences));
    }
  }

  @Test
  void repair_bringsMissedChanges() throws IOException {
    try (TestCluster pair = TestCluster.prepare(2, KillTest.PATIENT)) {
      pair.nodes()
          .forEach(node -> node.with("keyspaces.default.r=1", "keyspaces.default.w=1").start());
      FaultyCluster.awaitWhole(pair);
      TestNode current = pair.node(0);
      TestNode stale = pair.node(1);
      createSamples(current);
      stale.stop();
      changeSamples(current);
      List<String> expected = readSamples(current);
      String peer = current.ask("RING", "SYNC").replaceFirst("(?s).*peer=(\\S+).*", "$1");
      MigrationKit.ask(current.port(), "RING HINTS DROP " + peer + " CONFIRM");

      stale.start();
      FaultyCluster.awaitWhole(pair);
      assertEquals("+OK", stale.ask("RING", "REPAIR"));
      Await.until(
          "the repair ends",
          60_000,
          () -> stale.ask("RING", "SYNC").matches("(?s).*state=idle .*not-current=0.*"));
      // Both nodes begin an exchange when they meet, and each counts only the rows of its own.
      Await.until(
          "an exchange has brought rows",
          60_000,
          () ->
              !stale.ask("RING", "SYNC").contains("rows-taken=0")
                  || !current.ask("RING", "SYNC").contains("rows-given=0"));
      current.stop();

      assertEquals(expected, readSamples(stale));
    }
  }

  @Test
  void linkedSite_isFilled_andShipsChangesBack() throws IOException {
    try (TestCluster first = TestCluster.prepare(1, KillTest.PATIENT);
        TestCluster second = TestCluster.prepare(1, KillTest.PATIENT)) {
      TestNode east = startSite(first.node(0), "east");
      TestNode west = startSite(second.node(0), "west");
      createSamples(east);

      String id = west.ask("RING", "SITE", "STATUS").replaceFirst("(?s).*? id=(\\w+).*", "$1");
      assertEquals("+OK", east.ask("RING", "SITE", "ADD", "west", id, siteAddress(west)));
      assertEquals("+OK", west.ask("RING", "SITE", "JOIN", siteAddress(east)));
      Await.until(
          "the site is filled",
          120_000,
          () -> west.ask("RING", "SITE", "STATUS").contains("state=active local=yes"));
      assertEquals(readSamples(source), readSamples(west));

      changeSamples(west);
      Await.until(
          "the changes cross",
          120_000,
          () -> west.ask("RING", "SITE", "WAIT", "1", "1000").equals(":1"));
      assertEquals(readSamples(west), readSamples(east));
    }
  }

  private static TestNode startSite(TestNode node, String name) {
    return node.with(
            "site.name=" + name,
            "site.secret=shared",
            "site.port=" + (node.port() + SITE_OFFSET),
            "site.announce=" + siteAddress(node),
            "cluster.secret=" + name,
            "keyspaces.default.consistency=eventual")
        .start()
        .awaitServing();
  }

  private static String siteAddress(TestNode node) {
    return "127.0.0.1:" + (node.port() + SITE_OFFSET);
  }

  private static void createSamples(TestNode node) throws IOException {
    for (SampleKey sample : SAMPLES) {
      sample.create(node);
    }
  }

  private static void changeSamples(TestNode node) throws IOException {
    for (SampleKey sample : SAMPLES) {
      sample.change(node);
    }
  }

  private static List<String> readSamples(TestNode node) {
    return SAMPLES.stream().map(sample -> sample.read(node)).toList();
  }
}
