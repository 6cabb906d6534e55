package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.membership.stored.StartRefusedException;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.GetRequest;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.storage.DurableFiles;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole nodes on real sockets, threads and RocksDB, in one process. */
@Tag("slow")
class NettyNodeTest {
  private static final int NODES = NettyCluster.SIZE;

  @TempDir Path directory;

  private NettyCluster cluster;

  @BeforeEach
  void choosePorts() throws IOException {
    cluster = new NettyCluster(directory);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void set(int at, String key, String value) {
    Result<byte[]> result = cluster.set(at, key, value);
    assertNull(result.failure());
    assertEquals("OK", TestUpdates.text(result.value()));
  }

  /**
   * What all three nodes together allocate for a request that is nothing special: whatever is added
   * to the path of every request shows here. The compiler may spare some of it.
   */
  @Test
  void warmNodes_allocateLittleForARequest() {
    cluster.startAll();
    Key[] keys = new Key[500];
    for (int i = 0; i < keys.length; i++) {
      keys[i] = TestUpdates.key("key" + i);
    }
    TestUpdate update = TestUpdates.set("x".repeat(100));
    Coordinator coordinator = cluster.nodes[0].coordinator();
    long ofSet =
        allocatedBytes((i, done) ->
            coordinator.write(
                WriteRequest.plain(List.of(keys[i % keys.length]), update, 0),
                result -> done.run()));
    long ofGet =
        allocatedBytes((i, done) ->
            coordinator.get(new GetRequest(keys[i % keys.length], 0), result -> done.run()));
    System.out.println("allocated: " + ofSet + " bytes for a SET, " + ofGet + " for a GET");
    assertTrue(ofSet < 8_000, ofSet + " bytes for a SET");
    assertTrue(ofGet < 2_500, ofGet + " bytes for a GET");
  }

  private interface Request {
    void begin(int number, Runnable done);
  }

  /** What one of many such requests makes the loops allocate, once they are warm. */
  private static long allocatedBytes(Request request) {
    int atOnce = 16;
    int rounds = 250;
    long least = Long.MAX_VALUE;
    // The least of several samples: warm-up, heartbeats and a busy machine only ever add.
    for (int sample = 0; sample < 8; sample++) {
      long before = allocatedByLoops();
      for (int round = 0; round < rounds; round++) {
        CountDownLatch all = new CountDownLatch(atOnce);
        for (int i = 0; i < atOnce; i++) {
          request.begin(round * atOnce + i, all::countDown);
        }
        NettyCluster.await(() -> all.getCount() == 0, "answers");
      }
      least = Math.min(least, (allocatedByLoops() - before) / rounds / atOnce);
    }
    return least;
  }

  private static long allocatedByLoops() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long bytes = 0;
    for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
      if (thread != null && thread.getThreadName().startsWith("cartwheel-loop")) {
        bytes += threads.getThreadAllocatedBytes(thread.getThreadId());
      }
    }
    return bytes;
  }

  @Test
  void threeNodesServeOverStopsAndRestarts() {
    cluster.startAll();
    for (int i = 0; i < 200; i++) {
      set(i % NODES, "key" + i, "first");
    }
    cluster.stop(2);
    for (int i = 0; i < 200; i++) {
      set(i % 2, "key" + i, "second");
    }
    cluster.start(2);
    NettyCluster.await(
        () -> cluster.reachable(0) == NODES && cluster.reachable(2) == NODES, "return");
    for (int i = 0; i < 200; i++) {
      assertEquals(List.of("second"), cluster.values(i % NODES, "key" + i));
    }
    for (int i = 0; i < NODES; i++) {
      cluster.stop(i);
    }
    cluster.start(0);
    assertTrue(
        cluster.nodes[0].ring().ownership() != null, "a restarted node has its table at once");
    cluster.start(1);
    NettyCluster.await(
        () -> cluster.reachable(0) == 2 && cluster.reachable(1) == 2, "two of three");
    for (int i = 0; i < 200; i++) {
      assertEquals(List.of("second"), cluster.values(i % 2, "key" + i));
    }
  }

  /** Each node has written two values alone; together they are more than four may be. */
  @Test
  void rowOfSixLargestValues_reachesAllOwnersAndIsReadAndOverwritten() {
    int largest = 1 << 20;
    cluster.limits = TestSettings.limits(largest, 10, 100, 86_400_000L, 5_000, 0, 0, 16L * largest);
    cluster.startAll();
    for (int i = 0; i < NODES; i++) {
      cluster.stop(i);
    }
    for (int i = 0; i < NODES; i++) {
      cluster.start(i);
      for (int v = 0; v < 2; v++) {
        assertNull(
            cluster
                .setBeside(i, "one:large", Integer.toString(2 * i + v).repeat(largest))
                .failure());
        set(i, "one:small" + i + v, "small");
      }
      cluster.stop(i);
    }
    for (int i = 0; i < NODES; i++) {
      cluster.start(i);
    }
    NettyCluster.await(cluster::allSeeEachOther, "connections");
    for (NettyNode node : cluster.nodes) {
      NettyCluster.await(() -> node.ring().repair().notCurrent() == 0, "current replicas");
    }
    for (int i = 0; i < NODES; i++) {
      int at = i;
      NettyCluster.await(() -> cluster.values(at, "one:large").size() == 6, "all values");
      for (int small = 0; small < NODES; small++) {
        assertEquals(List.of("small"), cluster.values(i, "one:small" + small + 1));
      }
    }
    set(1, "one:large", "resolved");
    for (int i = 0; i < NODES; i++) {
      assertEquals(List.of("resolved"), cluster.values(i, "one:large"));
    }
  }

  @Test
  void directoryOfAnotherNodeRefusesAndIsLeftClosed() {
    cluster.start(0);
    cluster.stop(0);
    StartRefusedException refused =
        assertThrows(
            StartRefusedException.class, () -> cluster.open(0, "other", NettyCluster.SECRET));
    assertTrue(refused.getMessage().contains("belongs to node 'n0'"), refused.getMessage());
    cluster.start(0);
    assertEquals(
        "waiting for seeds " + sorted(cluster.addresses.get(1), cluster.addresses.get(2)),
        cluster.nodes[0].ring().notReadyReason());
    assertInstanceOf(Failure.NotReady.class, cluster.get(0, "k").failure());
  }

  private static String sorted(String a, String b) {
    return a.compareTo(b) < 0 ? a + ", " + b : b + ", " + a;
  }

  /** The first node dials the lanes of its links, and the last one accepts them. */
  @ParameterizedTest
  @ValueSource(ints = {0, NODES - 1})
  void emptiedNodeWhoseSeedsAreGone_learnsVersionAndRingFromItsCallers(int emptied)
      throws IOException {
    cluster.startAll();
    NettyCluster.await(
        () -> Stream.of(cluster.nodes).allMatch(node -> node.ring().state().isReady()), "version");
    set(1, "k", "v");
    cluster.stop(emptied);
    DurableFiles.deleteTree(directory.resolve("n" + emptied));

    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      cluster.seeds = List.of("127.0.0.1:" + silent.getLocalPort());
      cluster.start(emptied);

      NettyCluster.await(() -> cluster.get(emptied, "k").failure() == null, "ring");
    }
    assertEquals(cluster.nodes[1].ring().clusterId(), cluster.nodes[emptied].ring().clusterId());
  }

  @Test
  void nodeWithAnotherSecretDoesNotGetIn() {
    cluster.start(0);
    cluster.start(1);
    cluster.open(2, "n2", "wrong");
    cluster.nodes[2].start();
    NettyCluster.await(
        () -> cluster.reachable(0) == 2 && cluster.reachable(1) == 2, "the two that agree");
    assertNull(cluster.nodes[0].ring().ownership());
    assertEquals(1, cluster.reachable(2));
    assertTrue(cluster.nodes[0].ring().notReadyReason().contains(cluster.addresses.get(2)));
  }

  @Test
  void portInUseIsNamed() throws IOException {
    try (ServerSocket taken =
        new ServerSocket(cluster.port(0), 1, InetAddress.getLoopbackAddress())) {
      cluster.open(0, "n0", NettyCluster.SECRET);
      IllegalStateException refused =
          assertThrows(IllegalStateException.class, () -> cluster.nodes[0].start());
      assertTrue(
          refused.getMessage().contains(String.valueOf(taken.getLocalPort())),
          refused.getMessage());
    }
  }
}
