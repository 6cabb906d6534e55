package io.cartwheel.conformance.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.conformance.kit.RealRedis;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A key that the source cannot dump is copied with GET. */
@Tag("long")
@Tag("migration")
@Timeout(300)
@MigrationFixture.OneNode
@NullMarked
class UndumpedKeysTest extends SourceFixture {
  @Test
  void bitmapOfKvrocks_becomesAString_andItsOtherTypesAreReported() throws Exception {
    try (RealRedis source = RealRedis.kvrocks(directory)) {
      MigrationKit.ask(source.port(), "SETBIT bits 100 1", "SIADD numbers 1");

      control.start(MigrationKit.url(source) + " MODE SCAN");

      assertEquals(
          List.of("the type sortedint"),
          control.awaitEnd().lines("problem").stream().map(line -> line.text("detail")).toList());
      assertEquals(":100", here("BITPOS bits 1"));
    }
  }

  @Test
  void replicaOfASourceWithoutDump_copiesAStringAgain() throws Exception {
    try (RealRedis source = source(MigrationKit.DEBIAN, "--rename-command", "DUMP", "hidden")) {
      MigrationKit.ask(source.port(), "SET other value PXAT " + MigrationKit.EXPIRY);
      follow(source, " MATCH a:*");

      MigrationKit.ask(source.port(), "RENAME other a:string");

      control.cutOver(0);
      assertEquals("$5 value", here("GET a:string"));
      assertEquals(":" + MigrationKit.EXPIRY, here("PEXPIRETIME a:string"));
    }
  }
}
