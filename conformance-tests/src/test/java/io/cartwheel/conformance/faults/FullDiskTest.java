package io.cartwheel.conformance.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.injection.SmallDisk;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.Replicas;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.workload.AcknowledgedWrites;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node whose disk is full, because it keeps no reserve, while the others have room. */
@Timeout(120)
@Tag("long")
@Tag("faults")
@Tag("engines")
class FullDiskTest {
  private static final String SMALL = "32m";
  private static final String LARGE = "512m";

  /** Together more than the disk takes. */
  private static final int VALUES = 1_500;

  /** Takes as much room on the disk however it is compressed. */
  private static final String VALUE =
      new SplittableRandom(1)
          .ints(32 * 1024, 'a', 'z' + 1)
          .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
          .toString();

  @Test
  void nodeStaysUp_othersGoOn_andItHasEverythingOnceThereIsRoom() throws IOException {
    try (FaultyCluster faulty = FaultyCluster.prepare(3, "cartwheel.node.min-free-disk=0");
        SmallDisk disk = SmallDisk.mount(faulty.node(2), SMALL);
        AcknowledgedWrites writes = new AcknowledgedWrites()) {
      assumeTrue(disk != null, "skipped: mounting a small disk needs Linux and root");
      faulty.startAll();
      TestNode full = faulty.node(2);
      for (int i = 0; i < 2; i++) {
        int port = faulty.node(i).port();
        writes.numbers("number:" + i + ":", port).carts("cart:", port);
      }
      writes.awaitMore(500);
      writes.resetGaps();
      List<String> keys = writeUntilFull(faulty.node(0));
      Await.until("a stall", 30_000, () -> full.log().contains("engine takes no writes"));
      writes.awaitMore(1000);
      for (int i = 0; i < 2; i++) {
        long gap = writes.longestGapMillis(faulty.node(i));
        System.out.println("full disk: longest gap in service " + gap + " ms");
        assertTrue(gap < 5_000, "longest gap in service " + gap + " ms");
      }
      assertTrue(full.process().isAlive(), full.log());
      disk.resize(LARGE);
      writes.awaitMore(500);
      writes.stop();
      faulty.awaitConverged(writes);
      for (List<String> values : Replicas.valuesAt(full, keys, 0)) {
        assertEquals(List.of(VALUE), values);
      }
      faulty.awaitEqual(keys, System.nanoTime());
    }
  }

  /** The keys whose values were acknowledged. */
  private static List<String> writeUntilFull(TestNode node) throws IOException {
    List<String> keys = new ArrayList<>();
    try (RawClient client = new RawClient(node.port())) {
      for (int i = 0; i < VALUES; i++) {
        if (client.ask("SET", "large:" + i, VALUE).equals("+OK")) {
          keys.add("large:" + i);
        }
      }
    }
    System.out.println(keys.size() + " of " + VALUES + " large values acknowledged");
    return keys;
  }
}
