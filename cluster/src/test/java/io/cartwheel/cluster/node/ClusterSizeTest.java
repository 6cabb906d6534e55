package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.CoordinatorCluster;
import io.cartwheel.cluster.kit.Wire;
import io.cartwheel.cluster.message.Control;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Counts messages as the cluster grows, and prints them for the manual. A thousand whole nodes have
 * half a million links, so at that size only their coordinators and replicas are simulated here,
 * and their heartbeats by {@code HeartbeatCostTest}.
 */
@Tag("long")
@Tag("simulation")
class ClusterSizeTest {
  private static final int REQUESTS = 100;
  private static final int HEARTBEATS_PER_SECOND = 5;

  /**
   * The forward and its reply, and for each other owner a read-check, a merge and their replies.
   */
  private static final double MAX_MESSAGES = 10;

  private final SplittableRandom random = new SplittableRandom(1);
  private long gossip;
  private long gossipBytes;
  private long others;

  @ParameterizedTest(name = "{0} nodes")
  @ValueSource(ints = {10, 100})
  void wholeNodes_gossipWithEachPeer_butRequestsInvolveOnlyOwners(int nodes, @TempDir Path disks) {
    try (SimulatedCluster cluster = new SimulatedCluster(disks, 1, nodes, 1)) {
      for (int i = 0; i < nodes; i++) {
        cluster.machine(i).start();
      }
      cluster.awaitLasting(cluster::allSeeEachOther, "connections");
      cluster.time.advanceMillis(2_000);
      cluster.onMessage =
          message -> {
            if (message instanceof Control) {
              gossip++;
              gossipBytes += Wire.bytes(message).length;
            } else {
              others++;
            }
          };

      cluster.time.advanceMillis(1_000);
      System.out.printf(
          "%,d whole nodes, each per idle second: %,d messages of gossip in %,d bytes, %.1f others%n",
          nodes, gossip / nodes, gossipBytes / nodes, (double) others / nodes);
      assertEquals(HEARTBEATS_PER_SECOND * (nodes - 1), (double) gossip / nodes, 1);

      Runnable settle = () -> cluster.time.advanceMillis(20);
      count(
          nodes + " whole nodes, SET",
          settle,
          i -> assertNull(cluster.set(random.nextInt(nodes), "k" + i, "v").failure()));
      count(
          nodes + " whole nodes, GET", settle, i -> cluster.values(random.nextInt(nodes), "k" + i));
      count(
          nodes + " whole nodes, read-modify-write",
          settle,
          i -> assertNull(cluster.append(random.nextInt(nodes), "k" + i, "v").failure()));
    }
  }

  @ParameterizedTest(name = "{0} nodes")
  @ValueSource(ints = {10, 100, 1_000})
  void coordinators_sendNoMoreInALargerCluster(int nodes) {
    CoordinatorCluster cluster = new CoordinatorCluster(1, nodes, 3, 2, 2);
    cluster.makeCurrent();
    Runnable settle =
        () -> {
          cluster.time.advanceMillis(20);
          others = cluster.sent.size();
          cluster.sent.clear();
        };

    count(
        nodes + " coordinators, SET",
        settle,
        i -> cluster.awaitReply(cluster.set(1 + random.nextInt(nodes), "k" + i, "1")));
    count(
        nodes + " coordinators, GET",
        settle,
        i -> cluster.read(1 + random.nextInt(nodes), "k" + i));
    count(
        nodes + " coordinators, read-modify-write",
        settle,
        i -> cluster.awaitReply(cluster.incr(1 + random.nextInt(nodes), "k" + i)));
  }

  /**
   * @param settle waits for the messages that follow the last reply
   */
  private void count(String what, Runnable settle, IntConsumer request) {
    others = 0;
    for (int i = 0; i < REQUESTS; i++) {
      request.accept(i);
    }
    settle.run();
    double each = (double) others / REQUESTS;
    System.out.printf("%s: %.1f messages%n", what, each);
    assertTrue(each >= 2 && each <= MAX_MESSAGES, what + ": " + each);
  }
}
