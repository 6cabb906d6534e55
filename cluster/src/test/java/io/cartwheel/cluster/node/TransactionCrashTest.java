package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.request.Result;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One node fails at every step of a transaction in turn. */
@Tag("simulation")
class TransactionCrashTest extends TransactionCluster {
  private int messages;

  @ParameterizedTest
  @CsvSource({"0, kill", "2, restart"})
  void oneOfThreeDiesAtAnyMessage_transactionTakesEffectWhollyOrNotAtAll(int victim, String fault) {
    failAtEachMessage(3, victim, fault);
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({
    "3, 1, kill",
    "3, 2, pause",
    "3, 0, pause",
    "5, 0, kill",
    "5, 1, restart",
    "3, 0, restart"
  })
  void nodeFailsAtAnyMessage_transactionTakesEffectWhollyOrNotAtAll(
      int nodes, int victim, String fault) {
    failAtEachMessage(nodes, victim, fault);
  }

  private void failAtEachMessage(int nodes, int victim, String fault) {
    start(nodes);
    cluster.onMessage = message -> messages += isOfTransaction(message) ? 1 : 0;
    Machine failing = cluster.machine(victim);
    int reader = (victim + 1) % nodes;

    for (int step = 1; ; step++) {
      messages = 0;
      int failAt = step;
      List<Result<List<String>>> answer =
          begin(0, multi(push("a", "t" + step), push("b", "t" + step)));
      if (!cluster.time.runUntil(() -> messages >= failAt, 100)) {
        assertTrue(step > 10, "only " + step + " steps");
        return;
      }
      long failedMillis = cluster.time.wallMillis();
      if (fault.equals("pause")) {
        failing.pause();
      } else {
        failing.kill();
      }
      if (fault.equals("restart")) {
        failing.start();
      }
      boolean wasAcknowledged = !answer.isEmpty() && answer.get(0).failure() == null;

      // Whoever has seen one part sees the other.
      boolean isInA = list(reader, "a").endsWith("t" + step);
      assertTrue(list(reader, "b").endsWith("t" + step) || !isInA, "step " + step);
      assertTrue(isInA || !wasAcknowledged, "step " + step);
      run(reader, push("a", "later"), push("b", "later"));
      assertTrue(cluster.time.wallMillis() - failedMillis < 4_000, "step " + step);

      if (fault.equals("pause")) {
        failing.resume();
      } else if (fault.equals("kill")) {
        failing.start();
      }
      cluster.await(cluster::allSeeEachOther, "connections");
      awaitQuiet();
      cluster.time.advanceMillis(600);
      assertEquals(list(victim, "a"), list(victim, "b"), "step " + step);
      if (victim != 0) {
        valueOf(answer);
      }
      if (!answer.isEmpty() && answer.get(0).failure() == null) {
        assertTrue(
            list(victim, "a").contains("t" + step + " ") || list(victim, "a").endsWith("t" + step),
            "step " + step);
      }
    }
  }

  private static boolean isOfTransaction(Message message) {
    return message instanceof Message.TransactionRequest
        || message instanceof Message.TransactionReply
        || message instanceof Message.AboutAttempt;
  }
}
