package io.cartwheel.conformance.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.RealRedis;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An import after a rehearsal deletes what the source has deleted since, or warns of it. */
@Tag("long")
@Tag("migration")
@Timeout(300)
@MigrationFixture.OneNode
@NullMarked
class SecondImportTest extends SourceFixture {
  enum Mode {
    PSYNC,
    SCAN,
    FILE
  }

  private RealRedis redis;

  @BeforeEach
  void rehearse() throws Exception {
    redis = source(MigrationKit.DEBIAN, "--dir", directory.toString());
    there("MSET a:stays 1 a:gone 1 b:gone 1", "SELECT 2", "RPUSH a:stays done");
    assertEquals(0, run(Mode.PSYNC, ""));
    assertEquals(
        List.of(),
        control.status().lines("warning").stream()
            .filter(line -> line.text("warning").contains("target"))
            .toList());
    there("DEL a:gone b:gone", "SELECT 2", "LPOP a:stays");
  }

  @AfterEach
  void stopRedis() {
    if (redis != null) {
      redis.close();
    }
  }

  private void there(String... lines) throws IOException {
    MigrationKit.ask(redis.port(), lines);
  }

  private String command(Mode mode, String options) throws IOException {
    there("SAVE");
    return switch (mode) {
          case PSYNC -> "import --once " + MigrationKit.url(redis);
          case SCAN -> "import --once --mode scan " + MigrationKit.url(redis);
          case FILE ->
              "import "
                  + directory.resolve("dump.rdb")
                  + (options.contains("--delete-extra") ? " --force" : "");
        }
        + options;
  }

  private int run(Mode mode, String options) throws Exception {
    return InProcessTools.run(cluster.node(0), command(mode, options));
  }

  @ParameterizedTest
  @EnumSource
  void withoutTheOption_extraKeysStay_withAWarning(Mode mode) throws Exception {
    String log = cartwheel(command(mode, "")).expect(0).err();

    assertTrue(
        log.matches("(?s).*warning: [^\n]*source lacks .3, such as[^\n]*--delete-extra.*"), log);
    assertTrue(log.contains("resp.mode = standalone"), log);
    assertEquals(":2", here("EXISTS a:gone b:gone"));
  }

  @ParameterizedTest
  @EnumSource
  void deletion_takesOnlySelectedKeysThatTheSourceLacks(Mode mode) throws Exception {
    here("MSET a:own mine a:kept mine");
    there("SET a:kept theirs");

    assertEquals(0, run(mode, " --delete-extra --match a:* --on-conflict keep"));

    assertEquals("*5 $1 1 $4 mine $1 1 $-1 $-1", here("MGET a:stays a:kept b:gone a:gone a:own"));
    assertEquals(":0", here("SELECT 2", "EXISTS a:stays"));
  }

  @ParameterizedTest
  @EnumSource
  void problem_preventsAllDeletions(Mode mode) throws Exception {
    here("SET a:stays conflicting");

    assertEquals(1, run(mode, " --delete-extra"));

    assertEquals(":2", here("EXISTS a:gone b:gone"));
  }

  @ParameterizedTest
  @EnumSource(names = {"PSYNC", "SCAN"})
  void emptySource_needsForce(Mode mode) throws Exception {
    there("FLUSHALL");

    assertEquals(1, run(mode, " --delete-extra"));
    assertTrue(control.status().summary().text("error").endsWith("--force"));
    assertEquals(":3", here("DBSIZE"));

    assertEquals(0, run(mode, " --delete-extra --force"));
    assertEquals(":0", here("DBSIZE"));
  }

  @Test
  void sourceThatRefusesToTellOfExtraKeys_failsNoImport_andCausesNoDeletion() throws Exception {
    there("ACL SETUSER default resetkeys ~a:*");

    assertEquals(0, run(Mode.SCAN, ""));
    assertTrue(
        control.status().lines("warning").stream()
            .anyMatch(line -> line.text("warning").contains("NOPERM")));

    assertEquals(1, run(Mode.SCAN, " --delete-extra"));
    assertEquals(":1", here("EXISTS b:gone"));
  }

  @ParameterizedTest
  @EnumSource(names = {"PSYNC", "SCAN"})
  void deletion_sparesAndNamesTheTypesThatTheSourceLacks(Mode mode) throws Exception {
    here("JSON.SET document $ [1]", "BF.ADD filter a");

    assertEquals(0, run(mode, " --delete-extra"));

    assertEquals(":2", here("EXISTS document filter"));
    assertEquals(":0", here("EXISTS a:gone b:gone"));
    String warnings =
        control.status().lines("warning").stream().map(line -> line.text("warning")).toList() + "";
    assertTrue(warnings.contains("\"document\"} is not deleted"), warnings);
    assertTrue(warnings.contains("\"filter\"} is not deleted"), warnings);
  }

  @Test
  void file_alwaysNeedsForce() throws Exception {
    assertEquals(
        2, InProcessTools.run(cluster.node(0), command(Mode.FILE, "") + " --delete-extra"));
    assertEquals(":3", here("DBSIZE"));
  }

  @Test
  void replica_deletesByTheSnapshot_beforeItAppliesCommands() throws Exception {
    there("DEBUG POPULATE 20");
    control.start(MigrationKit.url(redis) + " DELETEEXTRA RATE 10");
    control.await("the snapshot", line -> line.number("keys") > 0);

    there("RENAME a:stays a:renamed", "SELECT 2", "RPUSH a:stays new");

    assertEquals(3, control.cutOver(0).summary().number("deleted"));
    assertEquals(List.of(), control.differencesFrom(redis));
  }

  @Test
  void mastersOfARedisCluster_deleteInTheirOwnSlots_andOnlyIfNoneHadAProblem() throws Exception {
    try (RedisCluster source = new RedisCluster(3, directory, PROMPT).assignSlots(true)) {
      MigrationKit.ask(source.server(0).port(), "SET {b} 1");
      MigrationKit.ask(
          source.server(1).port(), "SET {c} 1", "CONFIG SET repl-diskless-sync-delay 2");
      here("MSET {c} conflicting {a}gone 1 {b}gone 1 {c}gone 1");
      String command = "import --once --delete-extra " + MigrationKit.url(source.server(0));

      assertEquals(1, InProcessTools.run(cluster.node(0), command));
      assertEquals(":3", here("EXISTS {a}gone {b}gone {c}gone"));

      assertEquals(0, InProcessTools.run(cluster.node(0), command + " --on-conflict replace"));
      // A Redis Cluster has only database 0, so the keys of the others are no extra keys.
      assertEquals(":1", here("SELECT 2", "DEL a:stays"));
      assertEquals(List.of(), control.differencesFrom(source.server(0)));
    }
  }

  @Test
  void export_warnsOfTheRedissExtraKeys() throws Exception {
    there("SET theirs 1");

    String log = cartwheel("export " + MigrationKit.url(redis)).expect(0).err();

    assertTrue(log.contains("source lacks (1, such as {\"db\":0,\"key\":\"theirs\"})"), log);
  }
}
