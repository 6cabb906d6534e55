package io.cartwheel.conformance.kit;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks by {@code INFO} that the memory budgets of nodes return to zero. */
public final class MemoryBudgets {
  private static final Pattern USED = Pattern.compile("memory_(\\w+)_used:(-?\\d+)");

  private static final Pattern ALL_REACHABLE =
      Pattern.compile("\nmembers:(\\d+)\r\nmembers_reachable:\\1\r");

  /** The connection that asks counts too. */
  private static final int ASKING_BYTES = 2_048;

  private MemoryBudgets() {}

  /** For a cluster that is known to be healthy and to have no clients. */
  public static void awaitFree(List<TestNode> nodes) {
    for (TestNode node : nodes) {
      await(
          node,
          () -> {
            String info = info(node, 10_000);
            return USED.matcher(info).find() && requireFree(info, Set.of());
          });
    }
  }

  /**
   * For the end of any test. A node that is down, paused, or still has clients may rightly keep
   * work of all nodes from ending, and one with a password cannot be asked.
   */
  static void awaitFreeIfIdle(List<TestNode> nodes) {
    if (nodes.stream().allMatch(MemoryBudgets::isIdle)) {
      // Answers are kept for seconds, and a snapshot for minutes if its reader's node has died.
      // A test may have paused the delivery of hints.
      nodes.forEach(node ->
          await(
              node, () -> requireFree(info(node, 10_000), Set.of("answers", "elements", "hints"))));
    }
  }

  private static boolean isIdle(TestNode node) {
    if (node.process() == null || !node.process().isAlive()) {
      return false;
    }
    try {
      String info = info(node, 1_000);
      return info.contains("\nconnected_clients:1\r") && ALL_REACHABLE.matcher(info).find();
    } catch (IOException unanswered) {
      return false;
    }
  }

  private static void await(TestNode node, Await.Condition isFree) {
    Await.quietly("the budgets of node " + node.port() + " are free", 60_000, isFree);
  }

  /** Throws instead of returning false, so that a failure names the budget. */
  private static boolean requireFree(String info, Set<String> exempt) {
    for (Matcher used = USED.matcher(info); used.find(); ) {
      long allowedBytes = used.group(1).equals("clients") ? ASKING_BYTES : 0;
      // Owners track a key until it changes, also after its readers have gone.
      if (!exempt.contains(used.group(1))
          && !used.group(1).equals("tracking")
          && Math.abs(Long.parseLong(used.group(2))) > allowedBytes) {
        throw new IllegalStateException(used.group());
      }
    }
    return true;
  }

  private static String info(TestNode node, int timeoutMillis) throws IOException {
    try (RawClient client = new RawClient(node.port(), timeoutMillis)) {
      return client.call("INFO", "clients", "ring");
    }
  }
}
