package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.WAIT_MILLIS;
import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static io.cartwheel.conformance.migration.MigrationKit.redis;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RealRedis;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes that reach a replica or a log in a form that no client could send to Cartwheel. */
@Tag("long")
@Tag("migration")
@MigrationFixture.OneNode
class PropagatedWritesTest extends SourceFixture {
  private static final String REDIS_8 = "redis-8.8.0";

  private static final String OF_ALL_VERSIONS =
      """
      XADD s 1-0 a 1
      XADD s MAXLEN ~ 1000 LIMIT 100 2-0 LIMIT 1
      XADD s NOMKSTREAM MINID ~ 0 LIMIT 5 3-0 a 1
      XADD s 4-0 a 1
      XADD s 5-0 a 1
      XADD trimmed 1-1 a 1
      XTRIM trimmed MAXLEN ~ 0 LIMIT 100
      XGROUP CREATE s g 0
      XREADGROUP GROUP g ann COUNT 3 STREAMS s >
      XGROUP CREATE s unreplicated 0
      XREADGROUP GROUP unreplicated ann STREAMS s >
      XREADGROUP GROUP unreplicated ann STREAMS s 0
      XAUTOCLAIM s unreplicated bob 9999999 0
      """;

  private static final String OF_REDIS_8 =
      """
      XNACK s g SILENT IDS 1 1
      XNACK s g fail IDS 2 2-0 4-0
      XNACK s g FATAL IDS 1 3-0
      XNACK s g FAIL IDS 2 4-0 9-0 FORCE
      XNACK s g SILENT IDS 1 5-0 RETRYCOUNT 7 FORCE
      XCFGSET s IDMP-DURATION 50
      ZADD z 5 a 6 b 7 c
      SADD set b c d e
      ZUNIONSTORE union 3 z set absent AGGREGATE COUNT
      ZUNIONSTORE infinite 2 z set WEIGHTS inf -inf AGGREGATE COUNT
      ZINTERSTORE z 3 set z union AGGREGATE COUNT WEIGHTS 0.1 0.2 0.3
      INCREX n BYINT 2 EX 86400
      SET n 3 IFEQ 2 GET
      HSETEX h FIELDS 2 a 1 b 2 EX 86400
      HEXPIRE h 96400 FIELDS 1 a GT
      """;

  /**
   * The import may not use DUMP or MEMORY, so that copying a key again cannot hide a wrong
   * translation.
   */
  @ParameterizedTest
  @ValueSource(strings = {"redis-6.2.6", REDIS_8, "valkey-9.1.0"})
  void propagatedForms_applyFromTheStream(String version) throws Exception {
    try (RealRedis source =
        source(
            version,
            "--rename-command",
            "DUMP",
            "hidden",
            "--rename-command",
            "MEMORY",
            "hidden2")) {
      follow(source, "");

      run(source, OF_ALL_VERSIONS + (version.equals(REDIS_8) ? OF_REDIS_8 : ""));
      control.cutOver(0);

      assertEquals(List.of(), control.differencesFrom(source));
      assertEquals(deliveries(source.port()), deliveries(cluster.node(0).port()));
    }
  }

  @Test
  void propagatedForms_applyFromTheLog_whereNoFieldExpiresEarly() throws Exception {
    try (RealRedis source =
        redis(REDIS_8, directory, "--appendonly", "yes", "--appendfsync", "always")) {
      run(source, OF_ALL_VERSIONS + OF_REDIS_8);
      MigrationKit.eval(
          source,
          """
          redis.call('HSETEX', 'brief', 'FIELDS', 1, 'a', 1, 'PX', 100)
          redis.call('RESTORE', 'restored', 0, redis.call('DUMP', 'brief'))
          redis.call('HPERSIST', 'brief', 'FIELDS', 1, 'a')
          redis.call('HPERSIST', 'restored', 'FIELDS', 1, 'a')
          """);
      ask(source.port(), "XADD once IDMP producer 1 * a 1", "XADD once IDMPAUTO producer * a 2");

      String out = cartwheel("import appendonlydir").expect(1).out();

      assertTrue(out.contains("idempotency keys") && out.endsWith("problems: 1 incomplete\n"), out);
      assertEquals("$1 1", here("HGET restored a"));
      assertEquals(List.of(), control.differencesFrom(source));
    }
  }

  private static void run(RealRedis source, String lines) throws IOException {
    ask(source.port(), lines.lines().toArray(String[]::new));
  }

  /** The pending entries with their counts, but without their idle times. */
  private static String deliveries(int port) throws IOException {
    return ask(port, "XPENDING s g - + 10").replaceAll(":-?\\d+ (:\\d+)", "$1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"redis-6.2.6", "valkey-9.1.0"})
  void keyThatMissesAWrite_isCopiedAgainExactly_whileWritesGoOn(String version) throws Exception {
    try (RealRedis source = source(version)) {
      follow(source, " MATCH in:*");
      if (version.startsWith("valkey")) {
        ask(
            source.port(),
            "GEOADD in:geo 1 1 a",
            "GEOSEARCHSTORE in:near in:geo BYPOLYGON 3 0 0 3 0 0 3",
            "ZUNIONSTORE in:derived 1 in:near");
      }
      ask(source.port(), "SET out 1000000 EX 86400", "RENAME out in:n", "COPY in:n in:n DB 3");
      ask(
          source.port(),
          "RPUSH in:list a",
          "RPUSH out b",
          "RENAME out in:list",
          "LREM in:list 0 b");

      do {
        ask(source.port(), "INCR in:n", "INCR in:n");
      } while (!here("STRLEN in:n").equals(":7")
          && control.status().summary().number("problems") == 0);
      ask(source.port(), "INCR in:n");
      control.cutOver(0);

      assertEquals(List.of(), control.differencesFrom(source));
    }
  }

  @Test
  void whileAKeyWaitsToBeCopiedAgain_noSuccessorCanResumePastItsWrite() throws Exception {
    try (RealRedis source = source(MigrationKit.DEBIAN)) {
      follow(source, " MATCH in:*");
      String position = "IMPORTER POSITION " + control.status().summary().text("job") + " 0";

      // The replication link stays up, but the import cannot connect for a dump.
      assertEquals(
          ":1",
          ask(
              source.port(),
              "CONFIG SET requirepass p",
              "SET out 1",
              "RENAME out in:a",
              "WAIT 1 50000"));
      assertFalse(here(position).contains("offset="));

      ask(source.port(), "AUTH p", "ACL SETUSER default nopass");
      Await.until("an offset", WAIT_MILLIS, () -> here(position).contains("offset="));
      assertEquals("$1 1", here("GET in:a"));
    }
  }

  @Test
  void slotsThatALogEmpties_areLeftOut() throws Exception {
    StringBuilder log = new StringBuilder();
    for (String line :
        List.of("MSET a 1 b 1 c 1", "TRIMSLOTS RANGES 1 7000 8000", "CLUSTER FLUSHSLOT 3300")) {
      List<String> words = List.of(line.split(" "));
      log.append("*" + words.size() + "\r\n");
      words.forEach(word -> log.append("$" + word.length() + "\r\n" + word + "\r\n"));
    }
    Files.writeString(directory.resolve("log.aof"), log);

    cartwheel("import log.aof").expect(0);

    assertEquals("*1 $1 a", here("KEYS *"));
  }

  @ParameterizedTest
  @CsvSource({"redis-8.8.0, PSYNC", "valkey-9.1.0, PSYNC", "redis-8.8.0, SCAN"})
  void atomicSlotMigration_doesNotFailTheCutOver(String version, String mode) throws Exception {
    String[] options = {PROMPT[0], PROMPT[1], "--notify-keyspace-events", "EA"};
    try (RedisCluster source = new RedisCluster(version, 3, directory, options).assignSlots(true)) {
      RealRedis from = source.server(1);
      RealRedis to = source.server(2);
      ask(from.port(), "RPUSH {c}moved 1", "SET {c}untouched 1");
      follow(source.server(0), " MODE " + mode);

      if (version.equals(REDIS_8)) {
        ask(to.port(), "CLUSTER MIGRATION IMPORT 7365 7365");
      } else {
        ask(from.port(), "CLUSTER MIGRATESLOTS SLOTSRANGE 7365 7365 NODE " + source.idOf(2));
      }
      awaitReply(to, "CLUSTER SLOTS", ":7365 :7365");
      ask(to.port(), "RPUSH {c}moved 2");
      control.cutOver(0);

      assertEquals("*2 $1 1 $1 2", here("LRANGE {c}moved 0 -1"));
      assertEquals(List.of(), control.differencesFrom(to));
    }
  }
}
