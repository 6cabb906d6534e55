package io.cartwheel.conformance.consistency;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The {@link Bank}, while one node at a time is killed or suspended. */
@Timeout(600)
@Tag("slow")
class BankTest {
  private static final int TIMEOUT_MILLIS = 60_000;
  private static final int TRANSFERS_PER_PHASE = Tier.size(30, 100, 100);

  /** Shorter and longer than an orphaned lock lives. */
  private static final int[] PAUSE_MILLIS = {700, 5_000};

  private Bank bank;

  @Test
  @Tag("long")
  @Tag("faults")
  @Tag("safety")
  void total_holdsWhileOneNodeIsKilledAndSuspended() throws Exception {
    run(3, 1);
  }

  @Tag("long")
  @Tag("faults")
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void total_holdsWhileNodesAreKilledAndSuspended(int nodes) throws Exception {
    run(nodes, 3);
  }

  private void run(int nodes, int rounds) throws Exception {
    try (TestCluster cluster = TestCluster.start(nodes)) {
      FaultyCluster.awaitWhole(cluster);
      bank = new Bank(cluster.nodes());
      bank.open();
      try {
        for (int round = 0; round < rounds; round++) {
          kill(cluster, cluster.node(round));
          suspend(cluster, cluster.node(round), PAUSE_MILLIS[round % PAUSE_MILLIS.length]);
        }
      } finally {
        bank.close();
      }
      bank.checkBooks();
    }
  }

  private void kill(TestCluster cluster, TestNode victim) {
    bank.awaitTransfers(TRANSFERS_PER_PHASE);
    victim.kill();
    bank.awaitTransfers(TRANSFERS_PER_PHASE);
    victim.start().awaitServing();
    FaultyCluster.awaitWhole(cluster);
  }

  private void suspend(TestCluster cluster, TestNode victim, long millis) {
    bank.awaitTransfers(TRANSFERS_PER_PHASE);
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    victim.pause();
    try {
      Await.until("the pause ends", TIMEOUT_MILLIS, () -> System.nanoTime() - end > 0);
    } finally {
      victim.resume();
    }
    FaultyCluster.awaitWhole(cluster);
  }
}
