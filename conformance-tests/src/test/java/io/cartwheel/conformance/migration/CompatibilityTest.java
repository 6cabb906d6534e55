package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.DEBIAN;
import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static io.cartwheel.conformance.migration.MigrationKit.url;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an import says will not work after the cut-over, and how to leave keys at Redis. */
@Tag("long")
@Tag("migration")
@MigrationFixture.OneNode
class CompatibilityTest extends SourceFixture {
  private static void assertHas(String text, String... parts) {
    for (String part : parts) {
      assertTrue(text.contains(part), part + " is not in " + text);
    }
  }

  @Test
  void commandsThatClientsUse_areNamedByTheDryRunAndTheImport() throws Exception {
    try (RealRedis old = source(DEBIAN)) {
      ask(
          old.port(),
          "SET a 1",
          "SWAPDB 3 4",
          "SWAPDB 3 4",
          "KEYS *",
          "DEBUG SLEEP 0",
          "MODULE LIST",
          "CLIENT LIST");

      for (String options : List.of("--dry-run ", "--once ", "--once --mode scan ")) {
        String said = cartwheel("import " + options + url(old)).expect(0).err();

        assertHas(
            said, "commands that Cartwheel lacks: SWAPDB (calls: 2)\n", "use KEYS (calls: 1)");
        assertFalse(said.contains("make them equal") || said.contains("not all checked"), said);
      }
    }
  }

  @Test
  void settingsThatDiffer_areNamedUntilTheirCommandsHaveRun() throws Exception {
    try (RealRedis old =
        source(
            DEBIAN,
            "--notify-keyspace-events",
            "Ex",
            "--timeout",
            "300",
            "--rename-command",
            "FLUSHDB",
            "")) {
      ask(old.port(), "SET a 1", "ACL SETUSER default -keys");

      assertHas(
          cartwheel("import --dry-run " + url(old)).expect(0).err(),
          "cartwheel config set notify-keyspace-events 'xE'\n",
          "cartwheel config set timeout 300\n",
          "ACL SETUSER default -flushdb -keys\n");

      here(
          "CONFIG SET notify-keyspace-events xE timeout 300", "ACL SETUSER default -flushdb -keys");
      String said = cartwheel("import --dry-run " + url(old)).expect(0).err();
      assertFalse(said.contains("make them equal"), said);
    } finally {
      try (RawClient client = new RawClient(cluster.node(0).port())) {
        client.ask("CONFIG", "SET", "notify-keyspace-events", "", "timeout", "0");
        client.ask("ACL", "SETUSER", "default", "+@all");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"psync", "scan"})
  void excludedKeys_areNeitherCopiedNorComparedNorDeleted(String mode) throws Exception {
    try (RealRedis old = source(DEBIAN, "--notify-keyspace-events", "EA")) {
      ask(old.port(), "MSET cart:1 a vector:1 b cache:1 c");
      here("MSET vector:own 1 extra 1");
      String exclusions = " --exclude vector:* --exclude cache:* ";

      cartwheel("import --detach --delete-extra --mode " + mode + exclusions + url(old)).expect(0);
      control.awaitFollowing();
      ask(old.port(), "SET vector:2 b", "SET cart:2 a");
      cartwheel("import stop --wait").expect(0);

      assertEquals(":3", here("DBSIZE"));
      assertEquals(":3", here("EXISTS cart:1 cart:2 vector:own"));
      cartwheel("import verify").expect(0);
      cartwheel("import verify " + url(old)).expect(1);
      cartwheel("export --delete-extra" + exclusions + url(old)).expect(0);
      assertEquals(":5", ask(old.port(), "DBSIZE"));
      assertEquals(":0", ask(old.port(), "EXISTS vector:own"));
    }
  }
}
