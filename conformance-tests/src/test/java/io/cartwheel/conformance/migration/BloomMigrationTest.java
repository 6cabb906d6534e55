package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.cartwheel;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.LocalCluster;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Moves Bloom filters into and out of a node whose values may be far shorter than a filter. */
@Tag("long")
@Tag("migration")
@Timeout(600)
class BloomMigrationTest {
  /** Written by Redis 8.8 with RedisBloom 8.2.12. */
  private static final Path RECORDED =
      LocalCluster.CHECKOUT.resolve("protocol-resp/src/test/resources/bloom/dump.rdb");

  private static final int ITEMS = 1_500;

  private static TestCluster sourceCluster;
  private static TestCluster targetCluster;
  private static TestNode source;
  private static TestNode target;

  @TempDir private Path directory;

  @BeforeAll
  static void start() {
    sourceCluster = TestCluster.start(1, "max-value-size=64kb");
    targetCluster = TestCluster.start(1, "max-value-size=8kb");
    source = sourceCluster.node(0);
    target = targetCluster.node(0);
    // Its second layer has 1.7 MB.
    assertEquals("+OK", source.ask("BF.RESERVE", "large", "0.001", "1000", "EXPANSION", "800"));
    assertTrue(source.ask(onItems("BF.MADD")).startsWith("*" + ITEMS));
  }

  @AfterAll
  static void stop() {
    sourceCluster.close();
    targetCluster.close();
  }

  @BeforeEach
  void emptyTheTarget() {
    assertEquals("+OK", target.ask("FLUSHALL"));
  }

  private static String[] onItems(String command) {
    return Stream.concat(
            Stream.of(command, "large"), IntStream.range(0, ITEMS).mapToObj(i -> "item" + i))
        .toArray(String[]::new);
  }

  private static void assertLargeFilterHasArrived() {
    assertEquals("*" + ITEMS + " :1".repeat(ITEMS), target.ask(onItems("BF.MEXISTS")));
    assertEquals(source.ask("BF.INFO", "large"), target.ask("BF.INFO", "large"));
  }

  @Test
  void rdbFileOfRedis_isImported() throws Exception {
    cartwheel(target, directory, "import " + RECORDED).expect(0);

    assertEquals(":8", target.ask("DBSIZE"));
    assertEquals(":152", target.ask("BF.CARD", "f0"));
    assertEquals("*3 :1 :1 :0", target.ask("BF.MEXISTS", "i", "a", "b", "c"));
  }

  @Test
  void largeFilter_isScanned_andVerified() throws Exception {
    String url = "redis://127.0.0.1:" + source.port();
    cartwheel(target, directory, "import --once --mode scan " + url).expect(0);

    assertLargeFilterHasArrived();
    cartwheel(target, directory, "import verify --rate 0 " + url).expect(0);
  }

  @Test
  void largeFilter_isExported_andReplicatedWithLaterCommands() throws Exception {
    cartwheel(source, directory, "export all.rdb").expect(0);
    ByteArrayOutputStream commands = new ByteArrayOutputStream();
    for (String line : List.of("SELECT 0", "BF.ADD large item7", "BF.INSERT new ITEMS a b")) {
      commands.writeBytes(RawClient.encode(line.split(" ")));
    }
    byte[] snapshot = Files.readAllBytes(directory.resolve("all.rdb"));

    try (RecordedMaster master = new RecordedMaster(snapshot, commands.toByteArray())) {
      follow(master);
    }

    assertLargeFilterHasArrived();
    assertEquals("*2 :1 :1", target.ask("BF.MEXISTS", "new", "a", "b"));
  }

  private static void follow(RecordedMaster master) throws IOException {
    ImportControl control = new ImportControl(target);
    control.start(master.url());
    try {
      control.awaitFollowing();
      Await.until("the commands arrive", 60_000, () -> target.ask("EXISTS", "new").equals(":1"));
    } finally {
      control.stopIfRunning();
    }
  }
}
