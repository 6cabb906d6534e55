package io.cartwheel.conformance.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.backup.BackupTool;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tools with the rights that the manual gives them, and their warnings of common mistakes. */
@Tag("long")
@Tag("security")
class OperatorChecksTest {
  @AutoClose private static TestCluster cluster;
  @AutoClose private static RawClient admin;

  @TempDir Path directory;

  @BeforeAll
  static void start() throws IOException {
    cluster = TestCluster.start(3);
    admin = new RawClient(cluster.node(0).port(), 60_000);
    for (String command :
        List.of(
            "SET s v EX 9000",
            "HSET h f v",
            "HEXPIRE h 9000 FIELDS 1 f",
            "XADD x 1-1 f v",
            "XGROUP CREATE x g 0",
            "SELECT 1",
            "RPUSH cart:1 a")) {
      assertFalse(admin.ask(command.split(" ")).startsWith("-"), command);
    }
  }

  @Test
  void documentedRights_suffice_andAllowNoChange() throws Exception {
    BackupTool.runWith(userOf("backup create"), "backup", "create", directory).ok();
    BackupTool.runWith(userOf("ring status"), "ring", "status").ok();
    try (TestCluster other = TestCluster.start(1);
        RawClient target = new RawClient(other.node(0).port());
        BackupTool.Running export =
            BackupTool.start(
                userOf("export"),
                "export",
                "--follow",
                "redis://127.0.0.1:" + other.node(0).port())) {
      Await.until(
          "the copy",
          120_000,
          () -> !export.process().isAlive() || export.output().contains("following"));
      assertEquals(":3", target.ask("DBSIZE"), export.output());
      export.process().destroy();
      export.await().ok();
    }
    assertEquals("*0", admin.ask("ACL", "LOG"));
  }

  @Test
  void prefixWithAStarOrWithoutKeys_getsAWarning() throws Exception {
    for (String prefix : List.of("cart:", "crat:", "cart:*")) {
      String text =
          BackupTool.succeed(
                  "ring",
                  "keyspace",
                  "set",
                  prefix,
                  "default-ttl",
                  "1h",
                  "--wait",
                  "-p",
                  cluster.node(0).port())
              .text();
      assertEquals(!prefix.equals("cart:"), text.contains("warning: the prefix"), text);
    }
    String text = BackupTool.runWith(userOf("doctor"), "doctor").text();
    assertTrue(
        text.contains("'crat:' matches no key") && text.contains("'cart:*' is no pattern"), text);
    assertFalse(text.contains("'cart:'"), text);
  }

  @Test
  void unprotectedKeyspacesWithinAKeptOne_areNamed() throws Exception {
    assertEquals("+OK", admin.ask("RING", "KEYSPACE", "SET", "jobs:mail:", "FSYNC", "always"));
    assertEquals("+OK", admin.ask("RING", "KEYSPACE", "SET", "jobs:", "DB", "2", "FSYNC", "no"));
    int port = cluster.node(0).port();

    String set =
        BackupTool.succeed(
                "ring", "keyspace", "set", "jobs:", "flush", "keep", "--wait", "-p", port)
            .text();
    String doctor = BackupTool.runWith(userOf("doctor"), "doctor").text();

    for (String text : List.of(set, doctor)) {
      assertTrue(text.contains("within it: 'jobs:mail:', 'jobs:' DB 2"), text);
    }
  }

  @Test
  void unsavedSecret_makesAStopUnsafe_whicheverNodeIsAsked() throws IOException {
    try (RawClient rotated = new RawClient(cluster.node(1).port(), 60_000)) {
      String name = "127.0.0.1:" + cluster.node(1).port();
      assertEquals(
          "+OK", rotated.ask("CONFIG", "SET", "cluster.secret", "a long new secret of the test"));
      assertTrue(rotated.ask("INFO", "ring").contains("transport_unsaved_secret:1"));
      assertTrue(rotated.ask("RING", "OKTOSTOP").contains("former cluster.secret"));
      Await.until(
          "a refusal",
          60_000,
          () -> admin.ask("RING", "OKTOSTOP", name).contains("former cluster.secret"));

      assertEquals("+OK", rotated.ask("CONFIG", "SET", "cluster.secret-saved", "yes"));
      Await.until("a safe stop", 60_000, () -> admin.ask("RING", "OKTOSTOP", name).equals("+OK"));
    }
  }

  /** Makes the manual's user for a tool, checks that it is read-only, and returns its variables. */
  private static Map<String, String> userOf(String tool) throws IOException {
    Matcher row =
        Pattern.compile("(?m)^\\| `" + tool + "`.* \\| `(.*)` \\|$")
            .matcher(Files.readString(Path.of("../docs/operating/tools.md")));
    assertTrue(row.find(), tool);
    assertEquals(
        "+OK",
        admin.ask(("ACL SETUSER tool reset on >pw " + row.group(1).replace("\\", "")).split(" ")));
    for (String change :
        List.of(
            "DEL s",
            "FLUSHALL",
            "RING HINTS PAUSE",
            "RING KEYSPACE SET a n 1",
            "CONFIG SET timeout 1",
            "FUNCTION FLUSH")) {
      assertTrue(
          admin.ask(("ACL DRYRUN tool " + change).split(" ")).contains("no permissions"), change);
    }
    return Map.of("CARTWHEEL_CLI_URL", "redis://tool:pw@127.0.0.1:" + cluster.node(0).port());
  }
}
