package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.version.VersionVector;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that is told to stop, while peers still forward writes to it. */
@Tag("long")
@Tag("simulation")
class CleanStopTest {
  private static final int KEYS = 24;

  @TempDir Path directory;

  /**
   * It must not stamp a write and go before any other owner has that: the peers would write the
   * value again elsewhere, overwrite it, and find the first stamp as a sibling when it returns.
   */
  @Test
  void writesMeanwhile_leaveNoSiblingsWhenItReturns() {
    for (int seed = 1; seed <= Tier.size(3, 5, 20); seed++) {
      try (SimulatedCluster cluster = new SimulatedCluster(directory, seed, 3, 2)) {
        cluster.startAll();
        cluster.time.advanceMillis(3_000);
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
          clients.add(new Client(cluster, 1 + i % 2, "k" + i));
        }
        cluster.time.advanceMillis(20 + seed);
        SimulatedCluster.Machine leaver = cluster.machine(0);
        List<String> stopped = new ArrayList<>();
        leaver.node.stop(() -> stopped.add("stopped"));
        cluster.await(() -> !stopped.isEmpty(), "stop");
        cluster.time.advanceMillis(seed % 3);
        leaver.kill();
        cluster.time.advanceMillis(1_500);
        clients.forEach(client -> client.isLast = true);
        cluster.await(() -> clients.stream().allMatch(client -> client.hasEnded), "answers");
        leaver.start();
        cluster.await(() -> leaver.node.ring().ownership() != null, "table");
        cluster.await(cluster::allSeeEachOther, "connections");
        cluster.time.advanceMillis(3_000);
        for (Client client : clients) {
          String what = "seed " + seed + ", " + client.key;
          assertEquals(List.of("v" + client.written), cluster.values(0, client.key), what);
        }
      }
    }
  }

  /** Its answer would be lost with the connection, and it could not be sent again. */
  @Test
  void appendsMeanwhile_areAllAnswered_andSoon() {
    for (int seed = 1; seed <= Tier.size(2, 2, 8); seed++) {
      try (SimulatedCluster cluster = new SimulatedCluster(directory, seed, 3, 2)) {
        cluster.startAll();
        cluster.time.advanceMillis(1_000);
        List<SimulatedCluster.Machine> peers = List.of(cluster.machine(1), cluster.machine(2));
        List<Appender> appenders = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
          appenders.add(new Appender(cluster.time, peers.get(i % 2).node, "k" + i));
        }
        cluster.time.advanceMillis(20 + seed);
        SimulatedCluster.Machine leaver = cluster.machine(0);
        List<String> stopped = new ArrayList<>();
        leaver.node.stop(() -> stopped.add("stopped"));
        cluster.await(() -> !stopped.isEmpty(), "stop");
        leaver.kill();
        cluster.time.advanceMillis(600);
        for (Appender appender : appenders) {
          assertTrue(appender.longestMillis < 500, "seed " + seed + ": " + appender.longestMillis);
          assertTrue(appender.ageMillis() < 500, "seed " + seed + ": " + appender.ageMillis());
        }
      }
    }
  }

  private static WriteRequest<byte[]> request(String key, Kind kind, TestUpdate update) {
    return new WriteRequest<>(List.of(TestUpdates.key(key)), kind, update, VersionVector.EMPTY, 0);
  }

  /** Appends to one key at one node, again and again. */
  private static final class Appender {
    private final SimulatedTime time;
    private final Node node;
    private final String key;
    private long begunNanos;
    private long longestMillis;

    Appender(SimulatedTime time, Node node, String key) {
      this.time = time;
      this.node = node;
      this.key = key;
      append();
    }

    /** How long the last one has been under way. */
    long ageMillis() {
      return (time.monotonicNanos() - begunNanos) / 1_000_000;
    }

    private void append() {
      begunNanos = time.monotonicNanos();
      node.coordinator()
          .write(
              request(key, Kind.READ_MODIFY_WRITE, TestUpdates.append("a")),
              result -> {
                assertNull(result.failure(), key);
                longestMillis = Math.max(longestMillis, ageMillis());
                append();
              });
    }
  }

  /** Writes one key at one node, one value after the other. */
  private static final class Client {
    private final SimulatedCluster cluster;
    private final int at;
    private final String key;
    private int written;
    private boolean isLast;
    private boolean hasEnded;

    Client(SimulatedCluster cluster, int at, String key) {
      this.cluster = cluster;
      this.at = at;
      this.key = key;
      write();
    }

    private void write() {
      written++;
      cluster
          .machine(at)
          .node
          .coordinator()
          .write(
              request(key, Kind.PLAIN, TestUpdates.set("v" + written)),
              result -> {
                assertNull(result.failure(), key);
                if (isLast) {
                  hasEnded = true;
                } else {
                  write();
                }
              });
    }
  }
}
