package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.DEBIAN;
import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static io.cartwheel.conformance.migration.MigrationKit.url;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import java.io.InputStream;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mistakes and outages that must neither harm data nor look like success, at whichever node. */
@Tag("long")
@Tag("migration")
class MigrationMistakesTest extends SourceFixture {
  private final ImportControl otherNode = new ImportControl(cluster.node(1));

  @Test
  void exportIntoTheSourceOfAnImport_isRefused_alsoAtItsMaster() throws Exception {
    try (RealRedis master = source(DEBIAN);
        RealRedis replica = source(DEBIAN);
        RealRedis unrelated = source(DEBIAN)) {
      ask(replica.port(), "REPLICAOF 127.0.0.1 " + master.port());
      awaitLink(replica);
      here("SET own 1");
      otherNode.start(url(replica));
      control.awaitFollowing();

      String refusal = cartwheel("export --follow " + url(master)).expect(1).err();

      assertTrue(refusal.contains("is the source of the running import"), refusal);
      assertEquals(":0", ask(master.port(), "DBSIZE"));
      cartwheel("export " + url(unrelated)).expect(0);
    }
  }

  @Test
  void importFromTheTargetOfAnExport_isRefused_untilTheExportEnds() throws Exception {
    try (RealRedis target = source(DEBIAN);
        RawClient eavesdropper = new RawClient(cluster.node(2).port())) {
      eavesdropper.ask("PSUBSCRIBE", "*");
      here("SET own 1");
      MigrationKit.Run export = cartwheel("export --follow " + url(target));
      try {
        awaitReply(target, "DBSIZE", ":1");

        otherNode.start("redis://localhost:" + target.port());

        String error = otherNode.awaitEnd().summary().text("error");
        assertTrue(error.contains("is the target of a running export"), error);
        here("SET later 1");
        awaitReply(target, "DBSIZE", ":2");
      } finally {
        export.process().destroy();
      }
      export.expect(0);
      follow(target, "");
    }
  }

  @Test
  void keptKeysThatDiffer_areProblems_unlessKeepWasAskedFor() throws Exception {
    try (RealRedis old = source(DEBIAN)) {
      ask(old.port(), "MSET same 1 changed old", "SADD set a b", "SET renewed 1 EX 1000");
      here("MSET same 1 changed new", "SADD set b a", "SET renewed 1 EX 2000");

      for (String command : List.of("export ", "import --once ")) {
        String out = cartwheel(command + url(old)).expect(1).out();
        assertTrue(
            out.contains("\"changed\"")
                && out.contains("\"renewed\"")
                && out.contains("problems: 2 conflict"),
            out);
        cartwheel(command + url(old) + " --on-conflict keep").expect(0);
      }

      assertEquals("$3 old", ask(old.port(), "GET changed"));
      assertEquals("$3 new", here("GET changed"));
    }
  }

  @Test
  void importWithoutItsSource_isStalled_untilThatReturns() throws Exception {
    try (RealRedis source = source(DEBIAN)) {
      otherNode.start(url(source));
      control.awaitFollowing();

      ask(source.port(), "CONFIG SET requirepass changed", "CLIENT KILL TYPE replica");
      control.await(
          "a stall",
          line -> line.text("state").equals("stalled") && line.number("lag-seconds") >= 3);

      assertTrue(cartwheel("import status").expect(1).out().contains("NOAUTH"));
      assertTrue(cartwheel("doctor").expect(1).out().contains("the import is stalled"));
      try (InputStream metrics =
          URI.create("http://" + cluster.node(0).httpAddress() + "/metrics").toURL().openStream()) {
        String text = new String(metrics.readAllBytes(), UTF_8);
        assertTrue(text.contains("\ncartwheel_import_stalled 1.0"), text);
        assertTrue(text.matches("(?s).*\ncartwheel_import_lag_seconds [1-9]\\d{0,2}\\.0.*"), text);
      }
      ask(source.port(), "AUTH changed", "ACL SETUSER default nopass");
      control.await(
          "recovery",
          line -> line.text("state").equals("following") && line.number("lag-seconds") < 3);
    }
  }
}
