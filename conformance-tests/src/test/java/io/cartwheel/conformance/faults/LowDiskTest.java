package io.cartwheel.conformance.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.injection.SmallDisk;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.workload.AcknowledgedWrites;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Disks that fill up: other files take the room, and give it back. */
@Tag("long")
@Tag("faults")
@Timeout(120)
class LowDiskTest {
  private static final String DISK = "192m";
  private static final String LEAST_FREE = "cartwheel.node.min-free-disk=40MB";
  private static final long LEFT_FREE_BYTES = 25 << 20;

  @Test
  void lowNode_isNotNoticed_andWhereAllAreLowOnlyValuesAreRefused() throws IOException {
    List<SmallDisk> disks = new ArrayList<>();
    try (FaultyCluster faulty = FaultyCluster.prepare(3, LEAST_FREE);
        AcknowledgedWrites writes = new AcknowledgedWrites()) {
      for (int i = 0; i < 3; i++) {
        disks.add(SmallDisk.mount(faulty.node(i), DISK));
        assumeTrue(disks.get(i) != null, "skipped: mounting a small disk needs Linux and root");
      }
      try {
        faulty.startAll();
        oneLow(faulty, writes);
        allLow(faulty);
      } finally {
        disks.forEach(SmallDisk::close);
      }
    }
  }

  private static void oneLow(FaultyCluster faulty, AcknowledgedWrites writes) throws IOException {
    for (int i = 0; i < 3; i++) {
      int port = faulty.node(i).port();
      writes.numbers("number:" + i + ":", port).carts("cart:", port);
    }
    writes.awaitMore(300);
    TestNode low = faulty.node(2);
    fill(low);
    awaitLow(faulty, 1);
    long before = freeBytes(low);
    writes.resetGaps();
    String value = "x".repeat(64 * 1024);
    try (RawClient client = new RawClient(low.port())) {
      for (int i = 0; i < 300; i++) {
        assertEquals("+OK", client.ask("SET", "large:" + i % 30, value));
      }
    }
    writes.awaitMore(500);
    long takenBytes = before - freeBytes(low);
    System.out.println("the low disk has taken " + takenBytes + " bytes of 19660800");
    assertTrue(takenBytes < 4 << 20, takenBytes + " bytes");
    for (int i = 0; i < 3; i++) {
      long gap = writes.longestGapMillis(faulty.node(i));
      assertTrue(gap < 5_000, "longest gap in service " + gap + " ms");
    }
    Files.delete(ballast(low));
    awaitLow(faulty, 0);
    writes.stop();
    faulty.awaitConverged(writes);
  }

  private static void allLow(FaultyCluster faulty) throws IOException {
    for (TestNode node : faulty.cluster().nodes()) {
      fill(node);
    }
    awaitLow(faulty, 3);
    try (RawClient client = new RawClient(faulty.node(0).port())) {
      String refused = client.ask("SET", "k", "v");
      assertTrue(refused.startsWith("-MISCONF disks are nearly full"), refused);
      assertTrue(refused.contains("node.min-free-disk"), refused);
      assertEquals("$-1", client.ask("GET", "k"));
      assertEquals(":1", client.ask("DEL", "large:1"));
      assertEquals("$-1", client.ask("GET", "large:1"));
      for (TestNode node : faulty.cluster().nodes()) {
        Files.delete(ballast(node));
      }
      Await.until("writes are taken", 30_000, () -> client.ask("SET", "k", "v").equals("+OK"));
    }
  }

  private static void awaitLow(FaultyCluster faulty, int count) {
    for (TestNode node : faulty.cluster().nodes()) {
      Await.quietly(
          node.port() + " sees " + count + " low disks",
          30_000,
          () -> {
            try (RawClient client = new RawClient(node.port())) {
              String nodes = RawClient.text(client.call("RING", "NODES"));
              return nodes.lines().filter(line -> line.contains("disk=low")).count() == count;
            }
          });
    }
  }

  private static Path ballast(TestNode node) {
    return node.dataDirectory().resolve("ballast");
  }

  private static long freeBytes(TestNode node) throws IOException {
    return Files.getFileStore(node.dataDirectory()).getUsableSpace();
  }

  /** Something else takes the room but for a little. */
  private static void fill(TestNode node) throws IOException {
    byte[] piece = new byte[1 << 20];
    try (OutputStream out = Files.newOutputStream(ballast(node))) {
      while (freeBytes(node) > LEFT_FREE_BYTES) {
        out.write(piece);
      }
    }
  }
}
