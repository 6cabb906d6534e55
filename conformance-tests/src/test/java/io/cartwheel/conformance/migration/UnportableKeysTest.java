package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.DEBIAN;
import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static io.cartwheel.conformance.migration.MigrationKit.url;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.migration.InProcessTools.FollowingExport;
import io.cartwheel.conformance.migration.InProcessTools.Options;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The way back leaves the keys that had to stay in Redis, and names them. */
@Tag("long")
@Tag("migration")
@Timeout(300)
@MigrationFixture.OneNode
@NullMarked
class UnportableKeysTest extends SourceFixture {
  /** Makes a string of one byte more than the default {@code max-value-size}. */
  private static final String OVERSIZED = " " + (16 << 20) + " x";

  private static FollowingExport wayBack(String url) {
    FollowingExport export = new FollowingExport(cluster.node(0), url, Options.WAY_BACK);
    export.awaitFirstScan();
    return export;
  }

  private static void assertNamed(FollowingExport export, String key, String why) {
    assertTrue(
        export.output().lines().anyMatch(line -> line.contains(key + "\"") && line.contains(why)),
        export::output);
  }

  @Test
  void keysTooLargeOrInAMissingDatabase_areNotDeleted() throws Exception {
    here("SET shared 1");
    try (RealRedis redis = source(DEBIAN, "--databases", "32")) {
      ask(redis.port(), "SETRANGE video" + OVERSIZED, "SET stale 1", "SELECT 20", "SET far 1");
      MigrationKit.eval(
          redis,
          "local video = redis.call('GET', 'video') redis.call('HSET', 'album', 'f', video)"
              + " for i = 1, 2000 do redis.call('RPUSH', 'reel', i) redis.call('SADD', 'old', i) end"
              + " redis.call('RPUSH', 'reel', video)");

      try (FollowingExport export = wayBack(url(redis))) {
        assertEquals(0, export.finish(), export::output);

        assertEquals(":4", ask(redis.port(), "EXISTS shared video album reel"));
        assertEquals(":0", ask(redis.port(), "EXISTS stale old"));
        assertEquals(":1", ask(redis.port(), "SELECT 20", "EXISTS far"));
        for (String key : new String[] {"video", "album", "reel", "far"}) {
          assertNamed(export, key, "is not deleted");
        }
      }
    }
  }

  @Test
  void longStreamsThatASnapshotLeavesOut_areNotDeleted() throws Exception {
    here("SET shared 1");
    try (RealRedis redis = source(DEBIAN)) {
      MigrationKit.eval(
          redis,
          "local half = string.rep('x', 9 * 2^20) redis.call('XADD', 'wide', '*', 'a', half, 'b', half)"
              + " for i = 1, 1100 do for _, key in ipairs({'wide', 'named', 'old'}) do"
              + " redis.call('XADD', key, '*', 'f', i) end end"
              + " redis.call('XGROUP', 'CREATE', 'named', half .. half, 0)");

      try (FollowingExport export = wayBack(url(redis))) {
        assertEquals(0, export.finish(), export::output);

        assertEquals(":2", ask(redis.port(), "EXISTS wide named"));
        assertEquals(":0", ask(redis.port(), "EXISTS old"));
        assertNamed(export, "wide", "is not deleted");
        assertNamed(export, "named", "is not deleted");
      }
    }
  }

  @Test
  void keyWhoseNameIsTooLong_isNotDeleted() throws Exception {
    here("SET shared 1");
    try (RealRedis redis = source(DEBIAN)) {
      MigrationKit.eval(redis, "redis.call('MSET', string.rep('n', 2^24 + 1), 1, 'stale', 1)");

      try (FollowingExport export = wayBack(url(redis))) {
        assertEquals(0, export.finish(), export::output);

        assertEquals(":2", ask(redis.port(), "DBSIZE"));
        assertEquals(":0", ask(redis.port(), "EXISTS stale"));
        assertTrue(export.output().contains("a name of 16777217 bytes"), export::output);
      }
    }
  }

  @Test
  void clustersKeyOfTheSameName_neitherReplacesNorDeletesThem() throws Exception {
    here("MSET scanned 1 plain new");
    try (RealRedis redis = source(DEBIAN)) {
      ask(redis.port(), "SETRANGE scanned" + OVERSIZED, "SET plain old");

      try (FollowingExport export = wayBack(url(redis))) {
        ask(redis.port(), "SETRANGE changed" + OVERSIZED);
        here("SET changed 1", "DEL scanned");

        assertEquals(1, export.finish(), export::output);
        assertEquals(":" + ((16 << 20) + 1), ask(redis.port(), "STRLEN scanned"));
        assertEquals(":" + ((16 << 20) + 1), ask(redis.port(), "STRLEN changed"));
        assertEquals("$3 new", ask(redis.port(), "GET plain"));
        assertNamed(export, "scanned", "is not replaced");
        assertNamed(export, "changed", "is not replaced");
      }
    }
  }

  @Test
  void typesThatTheClusterLacks_stay_andEachKeyIsNamed() throws Exception {
    here("SET shared 1");
    try (RealRedis redis = source("redis-8.8.0")) {
      ask(redis.port(), "VADD vectors VALUES 2 1 0 doc", "SET stale 1");
      MigrationKit.eval(redis, "for i = 1, 150 do redis.call('ARSET', 'array:' .. i, 0, i) end");

      try (FollowingExport export = wayBack(url(redis))) {
        assertEquals(0, export.finish(), export::output);

        assertEquals(":152", ask(redis.port(), "DBSIZE"));
        assertNamed(export, "vectors", "the type vectorset");
        assertEquals(151, export.output().lines().filter(line -> line.contains("not del")).count());
      }
    }
  }

  @Test
  void extraKeyThatMayNotBeRead_isNotDeleted() throws Exception {
    here("SET shared 1");
    try (RealRedis redis = source(DEBIAN)) {
      ask(redis.port(), "SET unknown 1", "ACL SETUSER default -type");

      try (FollowingExport export = wayBack(url(redis))) {
        assertEquals(1, export.finish(), export::output);

        assertEquals(":2", ask(redis.port(), "EXISTS shared unknown"));
        assertNamed(export, "unknown", "cannot be read");
      }
    }
  }
}
