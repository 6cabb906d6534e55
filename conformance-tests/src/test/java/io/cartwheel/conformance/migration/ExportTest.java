package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.DEBIAN;
import static io.cartwheel.conformance.migration.MigrationKit.WAIT_MILLIS;
import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static io.cartwheel.conformance.migration.MigrationKit.redis;
import static io.cartwheel.conformance.migration.MigrationKit.url;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.migration.MigrationKit.Run;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The way back to Redis: to a file, through {@code redis-cli --rdb}, and while clients write. */
@Tag("long")
@Tag("migration")
class ExportTest extends MigrationFixture {
  @Test
  void jsonDocuments_returnFromAnExportedFile() throws Exception {
    String large = "[\"" + "x".repeat(2 << 20) + "\"]";
    here(
        "JSON.MSET small $ {\"z\":1.0,\"a\":[]} number $ 7 large $ " + large,
        "PEXPIREAT small " + MigrationKit.EXPIRY);
    String documents = here("JSON.MGET small number large .");

    cartwheel("export dump.rdb").expect(0);
    here("FLUSHALL");
    cartwheel("import dump.rdb").expect(0);

    assertTrue(
        documents.contains(large) && documents.equals(here("JSON.MGET small number large .")));
    assertEquals(":" + MigrationKit.EXPIRY, here("PEXPIRETIME small"));
    try (RealRedis withoutJson = redis(DEBIAN, directory.resolve("target"))) {
      String report = cartwheel("export " + url(withoutJson)).expect(1).out();
      assertTrue(report.contains("problems: 3 refused"), report);
    }
    Process check =
        new ProcessBuilder("redis-check-rdb", directory.resolve("dump.rdb").toString()).start();
    String verdict = new String(check.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, check.waitFor(), verdict);
  }

  @Test
  void siblings_areListed_orTheNewestIsExported() throws Exception {
    here("SET plain 1");
    makeSiblings("twins");

    assertEquals(
        """
        {"problem":"siblings","db":0,"key":"twins","detail":"2 concurrent values"}
        keys written: 1
        problems: 1 siblings
        """,
        cartwheel("export dump.rdb").expect(1).out());
    assertTrue(
        cartwheel("export dump.rdb --newest").expect(1).err().contains("--force overwrites"));
    cartwheel("export dump.rdb --newest --force").expect(0);
    try (RealRedis back = redis(DEBIAN, directory)) {
      assertEquals("*2 $1 1 $5 newer", ask(back.port(), "MGET plain twins"));
    }
  }

  @Test
  void redisCli_getsASnapshot_unlessAKeyWouldBeMissing() throws Exception {
    try (RealRedis source = redis(DEBIAN, directory.resolve("source"))) {
      MigrationKit.fill(source, false);
      cartwheel("import --once " + url(source)).expect(0);
      ProcessBuilder fetch =
          new ProcessBuilder("redis-cli", "-p", "" + cluster.node(1).port(), "--rdb", "dump.rdb")
              .directory(directory.toFile())
              .redirectErrorStream(true);

      makeSiblings("twins");
      String refused = new String(fetch.start().getInputStream().readAllBytes(), UTF_8);
      assertTrue(refused.contains("2 concurrent values"), refused);
      here("DEL twins");
      assertEquals(0, fetch.start().waitFor());

      try (RealRedis back = redis(DEBIAN, directory)) {
        assertEquals(ask(source.port(), "DEBUG DIGEST"), ask(back.port(), "DEBUG DIGEST"));
      }
      Path files = cluster.node(1).dataDirectory().resolve("migration");
      assertEquals(List.of(), List.of(files.toFile().list()));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {DEBIAN, "valkey-9.1.0"})
  void exportThatFollows_hasTheLastWrite_whenItIsTerminated(String version) throws Exception {
    try (RealRedis target = redis(version, directory)) {
      ask(target.port(), "SET stale 1", "SET before old");
      here("SET before 1", "HSET fields a 1 b 2", "XADD s 1-1 a " + "x".repeat(16_378));
      if (!version.equals(DEBIAN)) {
        here("HPEXPIREAT fields " + MigrationKit.EXPIRY + " FIELDS 1 a");
      }
      Run export = cartwheel("export --follow --on-conflict replace --delete-extra " + url(target));
      Await.until(
          "the scan ends", WAIT_MILLIS, () -> ask(target.port(), "EXISTS stale").equals(":0"));
      try (BusyWriter writer = new BusyWriter(cluster.node(2).port())) {
        writer.awaitMoreRounds();
        Await.until(
            "changes arrive", WAIT_MILLIS, () -> ask(target.port(), "EXISTS count").equals(":1"));
      }

      export.process().destroy();

      export.expect(0);
      assertEquals(here("GET count"), ask(target.port(), "GET count"));
      assertEquals(
          here("SELECT 5", "HGETALL tally"), ask(target.port(), "SELECT 5", "HGETALL tally"));
      cartwheel("import verify " + url(target)).expect(0);
    }
  }
}
