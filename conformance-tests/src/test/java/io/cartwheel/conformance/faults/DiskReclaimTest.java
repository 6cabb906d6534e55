package io.cartwheel.conformance.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.injection.SmallDisk;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A node gives the space of deleted and expired data back by itself. */
@Timeout(240)
@Tag("long")
@Tag("faults")
class DiskReclaimTest {
  private static final int VALUE_BYTES = 20_000;
  private static final int PIPELINE = 500;

  private final SplittableRandom random = new SplittableRandom(1);

  static Stream<String> engines() {
    List<String> others = Tier.inRotation(List.of("bdb", "mvstore", "memory-log", "jdbc"));
    return Stream.concat(Stream.of("rocksdb"), others.stream());
  }

  @ParameterizedTest
  @MethodSource("engines")
  void deletedAndExpiredStringsAndCollections(String engine) throws IOException {
    try (FaultyCluster faulty = FaultyCluster.start(1, "cartwheel.storage.engine=" + engine);
        RawClient client = new RawClient(faulty.node(0).port())) {
      File directory = faulty.node(0).dataDirectory().toFile();
      long emptyBytes = sizeOf(directory);
      // Each kind is a quarter of the data, so the test fails if any of them stays.
      for (int i = 0; i < 400; i++) {
        assertEquals("+OK", client.ask("SET", "deleted:" + i, value()));
        assertEquals("+OK", client.ask("SET", "expiring:" + i, value(), "EX", "8"));
        assertEquals(":1", client.ask("HSET", "hash", "field" + i, value()));
        client.ask("RPUSH", "list", value());
      }
      client.ask("SET", "kept", "value");
      client.ask("RING", "COMPACT");
      Await.until("the compaction", 60_000, () -> info(client).contains("storage_compacting:0"));
      assertFalse(info(client).contains("storage_compactions:0"));

      for (int i = 0; i < 400; i++) {
        assertEquals(":1", client.ask("DEL", "deleted:" + i));
      }
      assertEquals(":1", client.ask("DEL", "hash"));
      assertEquals(":1", client.ask("EXPIRE", "list", "1"));

      long allowedBytes = emptyBytes + 4 * 400 * VALUE_BYTES / 5;
      long took = Await.until("the space", 120_000, () -> sizeOf(directory) < allowedBytes);
      System.out.println(engine + ": the space is back after " + took + " ms");
      assertEquals("value", RawClient.text(client.call("GET", "kept")));
    }
  }

  @ParameterizedTest
  @MethodSource("engines")
  void aFullNodeRefusesValues_andRecoversAfterDeletes(String engine) throws IOException {
    try (FaultyCluster faulty = FaultyCluster.prepare(1, "cartwheel.storage.engine=" + engine);
        SmallDisk disk = SmallDisk.mount(faulty.node(0), "96m")) {
      assumeTrue(disk != null, "skipped: mounting a small disk needs Linux and root");
      faulty.startAll();
      try (RawClient client = new RawClient(faulty.node(0).port())) {
        int stored = 0;
        String reply = client.ask("SET", "key:0", value());
        while (reply.equals("+OK")) {
          stored++;
          reply = client.ask("SET", "key:" + stored, value());
        }
        assertTrue(reply.startsWith("-MISCONF"), reply);
        assertTrue(stored > 500, stored + " values");

        for (int i = 1; i < stored; i++) {
          assertEquals(":1", client.ask("DEL", "key:" + i));
        }

        // Half as much again fits only if the space has come back.
        for (int i = 0; i < stored / 2; i++) {
          String key = "again:" + i;
          Await.until("room", 120_000, () -> client.ask("SET", key, value()).equals("+OK"));
        }
        assertEquals(":" + VALUE_BYTES, client.ask("STRLEN", "key:0"));
      }
    }
  }

  /** The tombstones are nearly as large as the store, and have two megabytes of room. */
  @Test
  void flushOfAFullDisk_pausesForCompactions_andEnds() throws IOException {
    try (FaultyCluster faulty = FaultyCluster.prepare(1);
        SmallDisk disk = SmallDisk.mount(faulty.node(0), "50m")) {
      assumeTrue(disk != null, "skipped: mounting a small disk needs Linux and root");
      faulty.startAll();
      File directory = faulty.node(0).dataDirectory().toFile();
      try (RawClient client = new RawClient(faulty.node(0).port(), 120_000)) {
        fillWithSmallValues(client);
        client.ask("RING", "COMPACT");
        Await.until("the compaction", 60_000, () -> info(client).contains("storage_compacting:0"));
        long roomBytes = sizeOf(directory, name -> name.endsWith(".sst")) + (2 << 20);
        Files.write(
            directory.toPath().resolve("ballast"),
            new byte[(int) (directory.getUsableSpace() - roomBytes)]);

        assertEquals("+OK", client.ask("FLUSHALL"));

        assertEquals(":0", client.ask("DBSIZE"));
        String log = faulty.node(0).log();
        assertTrue(log.contains("engine takes no writes"), log);
        assertFalse(log.contains("cannot reclaim"), log);
      }
    }
  }

  private void fillWithSmallValues(RawClient client) throws IOException {
    boolean isFull = false;
    while (!isFull) {
      ByteArrayOutputStream sets = new ByteArrayOutputStream();
      for (int i = 0; i < PIPELINE; i++) {
        sets.writeBytes(RawClient.encode("SET", text(200), text(40)));
      }
      client.sendRaw(sets.toByteArray());
      for (int i = 0; i < PIPELINE; i++) {
        isFull |= client.read().startsWith("-MISCONF");
      }
    }
  }

  private static String info(RawClient client) throws IOException {
    return client.call("INFO", "ring");
  }

  private String value() {
    return text(VALUE_BYTES);
  }

  /** Text that the engines' compression does not shorten. */
  private String text(int length) {
    byte[] bytes = new byte[length / 4 * 3];
    random.nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static long sizeOf(File file) {
    return sizeOf(file, name -> true);
  }

  private static long sizeOf(File file, Predicate<String> counts) {
    File[] children = file.listFiles();
    if (children == null) {
      return counts.test(file.getName()) ? file.length() : 0;
    }
    return Arrays.stream(children).mapToLong(child -> sizeOf(child, counts)).sum();
  }
}
