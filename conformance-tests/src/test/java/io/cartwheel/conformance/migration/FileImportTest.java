package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.DEBIAN;
import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static io.cartwheel.conformance.migration.MigrationKit.eval;
import static io.cartwheel.conformance.migration.MigrationKit.redis;
import static io.cartwheel.conformance.migration.MigrationKit.url;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code cartwheel import} of the files that real servers have written, and the way back. */
@Tag("long")
@Tag("migration")
class FileImportTest extends MigrationFixture {
  /**
   * Redis's own digest of all data is the judge, so import and export cannot share a mistake. The
   * digest of scores changed with Redis 7.2.
   */
  @ParameterizedTest
  @CsvSource({
    "redis-6.2.6, false, redis-7.0",
    "redis-7.0, false, redis-7.0",
    "redis-7.2.11, false, redis-7.2.11",
    "redis-7.4.7, true, redis-7.4.7",
    "redis-8.8.0, true, redis-8.8.0",
    "valkey-9.1.0, false, valkey-9.1.0"
  })
  void snapshot_isImported_andExportedWithTheSameDigest(
      String version, boolean fieldsExpire, String loader) throws Exception {
    try (RealRedis source = redis(version, directory)) {
      MigrationKit.fill(source, fieldsExpire);
      ask(source.port(), "SAVE");

      assertEquals(
          "keys written: 632\nproblems: none\n", cartwheel("import dump.rdb").expect(0).out());
      assertEquals("", cartwheel("import verify --rate 0 " + url(source)).expect(0).out());
      cartwheel("export back.rdb").expect(0);

      try (RealRedis back = redis(loader, directory, "--dbfilename", "back.rdb")) {
        assertEquals(ask(source.port(), "DEBUG DIGEST"), ask(back.port(), "DEBUG DIGEST"));
        for (String line :
            List.of(
                "XPENDING stream:large workers",
                "XPENDING stream:0 workers",
                "TYPE stream:empty")) {
          assertEquals(ask(source.port(), line), ask(back.port(), line));
        }
        assertEquals(":" + MigrationKit.EXPIRY, ask(back.port(), "PEXPIRETIME list:large"));
      }
    }
  }

  @Test
  void snapshotOfASlightlyNewerVersion_isImportedWithOneWarning() throws Exception {
    String file = "VALKEY081\0\1k\1v\377" + "\0".repeat(Long.BYTES);
    Files.writeString(directory.resolve("dump.rdb"), file, ISO_8859_1);

    String log = cartwheel("import dump.rdb").expect(0).err();

    assertEquals(1, log.lines().filter(line -> line.contains("RDB version 81")).count(), log);
    assertEquals("$1 v", here("GET k"));
  }

  @Test
  void exportThatIsImportedAgain_givesEqualData() throws Exception {
    try (RealRedis source = redis(DEBIAN, directory)) {
      MigrationKit.fill(source, false);
      ask(source.port(), "SAVE");
      cartwheel("import dump.rdb").expect(0);

      cartwheel("export back.rdb").expect(0);
      here("FLUSHALL");
      cartwheel("import back.rdb").expect(0);

      cartwheel("import verify --rate 0 " + url(source)).expect(0);
    }
  }

  @Test
  void selection_dryRun_andConflicts_decideWhatIsWritten() throws Exception {
    try (RealRedis source = redis(DEBIAN, directory)) {
      eval(
          source,
          "for i = 1, 17000 do redis.call('RPUSH', 'a:large', i) redis.call('RPUSH', 'a:cut', i) end");
      ask(
          source.port(),
          "MSET a:1 new a:2 new b:1 new",
          "SADD a:set new",
          "SELECT 1",
          "SET a:1 new");
      ask(source.port(), "DEBUG SET-ACTIVE-EXPIRE 0", "SET a:expired new PX 1", "SAVE");
    }
    here("SET a:1 old", "SET a:set old", "SET a:large old");
    // As an import that was killed in this key has left it.
    here("RPUSH a:cut 1", "SET cartwheel:incomplete:a:cut 1");

    String dryRun = cartwheel("import dump.rdb --dry-run").expect(0).out();
    assertTrue(
        dryRun.matches("(?s)type +keys.*string +4 +24 B.*list +2 .*keys to copy: 7\n.*"), dryRun);
    assertEquals(":0", here("EXISTS a:2"));

    assertEquals(
        """
        keys written: 2
        keys kept, because the target had them (see --on-conflict): 3
        keys left out, because they had expired: 1
        problems: none
        """,
        cartwheel("import dump.rdb --match a:* --db 0 --on-conflict keep").expect(0).out());
    String unasked = cartwheel("import dump.rdb --match a:* --db 0").expect(1).out();
    assertTrue(
        unasked.contains("--on-conflict): 5") && unasked.endsWith("problems: 3 conflict\n"),
        unasked);
    assertEquals("*5 $3 old $3 old $3 old $3 new $-1", here("MGET a:1 a:set a:large a:2 b:1"));
    assertEquals(":17000", here("LLEN a:cut"));
    assertEquals(":0", here("EXISTS cartwheel:incomplete:a:cut"));
    assertEquals(":0", here("SELECT 1", "DBSIZE"));

    cartwheel("import dump.rdb --on-conflict replace").expect(0);
    assertEquals("$3 new", here("GET a:1"));
    assertEquals(":1", here("SCARD a:set"));
    assertEquals(":17000", here("LLEN a:large"));
  }

  @Test
  void whatCannotBeImported_isListed_andTheRestArrives() throws Exception {
    try (RealRedis source = redis("redis-8.8.0", directory, "--databases", "20")) {
      ask(source.port(), "SET fits 1", "SETRANGE huge 16777216 x", "VADD vectors VALUES 1 1 a");
      ask(source.port(), "ARINSERT array x", "SELECT 17", "SET far 1");
      eval(
          source,
          "for i = 1, 20000 do redis.call('RPUSH', 'late', i) end redis.call('RPUSH', 'late', redis.call('GET', 'huge'))");
      ask(source.port(), "SAVE");

      for (String command :
          List.of(
              "dump.rdb --dry-run", "dump.rdb", url(source) + " --once --on-conflict replace")) {
        String out = cartwheel("import " + command).expect(1).out();

        for (String line :
            List.of(
                "{\"problem\":\"too-large\",\"db\":0,\"key\":\"huge\",\"detail\":\"16777217 bytes exceed",
                "{\"problem\":\"too-large\",\"db\":0,\"key\":\"late\",",
                "{\"problem\":\"unsupported-type\",\"db\":0,\"key\":\"vectors\",",
                "{\"problem\":\"unsupported-type\",\"db\":0,\"key\":\"array\",",
                "{\"problem\":\"refused\",\"db\":17,\"key\":\"far\",",
                "problems: 2 unsupported-type, 2 too-large, 1 refused\n")) {
          assertTrue(out.contains(line), command + " lacks " + line + " in " + out);
        }
        assertEquals(command.contains("dry") ? "*0" : "*1 $4 fits", here("KEYS *"));
      }
    }
  }

  @Test
  void damagedFile_isRefusedWithItsOffset_beforeAnythingIsWritten() throws Exception {
    try (RealRedis source = redis(DEBIAN, directory)) {
      ask(source.port(), "MSET a 1 b value", "SAVE");
    }
    Path file = directory.resolve("dump.rdb");
    Files.writeString(
        file, Files.readString(file, ISO_8859_1).replace("value", "Value"), ISO_8859_1);

    assertEquals(
        "cartwheel: dump.rdb cannot be read: a checksum that does not match the bytes before it at offset "
            + (Files.size(file) - 8)
            + "\n",
        cartwheel("import dump.rdb").expect(1).err().replaceAll("checking: .*\n", ""));
    assertEquals(":0", here("DBSIZE"));
  }

  @ParameterizedTest
  @CsvSource({
    "redis-6.2.6, appendonly.aof",
    "redis-7.0, appendonlydir",
    "redis-8.8.0, appendonlydir"
  })
  void appendOnlyFile_givesWhatRedisHad_andSparesOtherKeys(String version, String path)
      throws Exception {
    try (RealRedis source =
        redis(version, directory, "--appendonly", "yes", "--appendfsync", "always")) {
      int port = source.port();
      ask(
          port,
          "DEBUG SET-ACTIVE-EXPIRE 0",
          "SET renewed:base 1 PX 3000",
          "RPUSH queue a b",
          "BGREWRITEAOF");
      Await.until(
          "the base is written",
          20_000,
          () -> ask(port, "INFO").contains("aof_rewrite_in_progress:0"));
      ask(
          port,
          "PERSIST renewed:base",
          "SET renewed:log 1 PX 3000",
          "PEXPIREAT renewed:log " + MigrationKit.EXPIRY);
      ask(port, "SET over 1 PX 3000", "INCR over", "SET clock 1 PX 3000");
      ask(
          port,
          "MULTI",
          "INCR count",
          "INCR count",
          "LPOP queue",
          "EXEC",
          "RENAME queue renamed",
          "INCR mine");
      ask(port, "XADD s * a 1", "XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >");
      ask(port, "SELECT 2", "SET flushed 1", "FLUSHDB", "SET other 2");
      if (version.equals("redis-8.8.0")) {
        ask(
            port,
            "HSETEX h PX 3000 FIELDS 2 a 1 b 2",
            "HPEXPIREAT h " + MigrationKit.EXPIRY + " FIELDS 1 a");
        ask(port, "HDEL h b");
      }
      Await.until("the first expiries pass", 20_000, () -> ask(port, "EXISTS clock").equals(":0"));
      here("SET mine 100", "SELECT 2", "SET spared 1");

      String out = cartwheel("import --on-conflict keep --temp-dir . " + path).expect(0).out();

      assertTrue(out.contains("because they had expired: 1\n"), out);
      assertEquals(
          "*5 $1 1 $1 1 $-1 $1 2 $3 100", here("MGET renewed:base renewed:log over count mine"));
      here("SET mine 1");
      assertEquals(":1", here("SELECT 2", "DEL spared"));
      cartwheel("import verify " + url(source)).expect(0);
      assertTrue(
          Stream.of(directory.toFile().list()).noneMatch(name -> name.startsWith("cartwheel")));
    }
  }

  @Test
  void unknownCommand_andACutTransaction_areListed() throws Exception {
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    for (String line : List.of("SET a 1", "CF.ADD doc secret", "INCR a", "MULTI", "INCR a")) {
      log.writeBytes(RawClient.encode(line.split(" ")));
    }
    Files.write(directory.resolve("log.aof"), log.toByteArray());

    String out = cartwheel("import log.aof").expect(1).out();

    assertTrue(out.contains("the 36 bytes from offset 85 are left out"), out);
    assertTrue(
        out.contains("\"key\":\"doc\",\"detail\":\"CF.ADD: ERR unknown command 'CF.ADD'\"}"), out);
    assertEquals("$1 2", here("GET a"));
  }

  @Test
  void keyThatIsLargerThanTheHeap_goesInAndOut() throws Exception {
    try (RealRedis source = redis(DEBIAN, directory)) {
      eval(
          source, "for i = 1, 6000 do redis.call('HSET', 'h', i, string.rep('x', 10000) .. i) end");
      ask(source.port(), "SAVE");
      String[] smallHeap = {"CARTWHEEL_JAVA_OPTS", "-Xmx24m -XX:TieredStopAtLevel=1"};

      cartwheel("import dump.rdb", smallHeap).expect(0);
      cartwheel("export back.rdb", smallHeap).expect(0);

      try (RealRedis back = redis(DEBIAN, directory, "--dbfilename", "back.rdb")) {
        assertEquals(ask(source.port(), "DEBUG DIGEST"), ask(back.port(), "DEBUG DIGEST"));
      }
    }
  }
}
