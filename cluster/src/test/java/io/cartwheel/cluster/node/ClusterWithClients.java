package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.node.admin.DrainAdmin;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Three nodes, with clients at the second and third that fail the test at any error. */
abstract class ClusterWithClients extends TransactionCluster {
  private static final int KEYS = 6;

  private final List<Client> clients = new ArrayList<>();
  private boolean isLast;

  DrainAdmin admin(int at) {
    return cluster.machine(at).node.ring().admin().drain();
  }

  void await(Consumer<Runnable> command) {
    cluster.<Boolean>call(done -> command.accept(() -> done.accept(true)), "the command");
  }

  void startWithClients(int seed, boolean inTransactions) {
    if (cluster != null) {
      cluster.close();
    }
    cluster = new SimulatedCluster(directory, seed, 3, 2);
    if (inTransactions) {
      start(cluster);
    } else {
      cluster.startAll();
      cluster.time.advanceMillis(1_000);
    }
    clients.clear();
    isLast = false;
    for (int i = 0; i < 2 * KEYS; i++) {
      clients.add(new Client(1 + i % 2, "k" + i / 2, inTransactions));
    }
    clients.forEach(Client::send);
    cluster.time.advanceMillis(5 + seed);
  }

  void endClients() {
    isLast = true;
    cluster.await(() -> clients.stream().allMatch(client -> client.hasEnded), "answers");
  }

  private int sent(String key) {
    return clients.stream().filter(c -> c.key.equals(key)).mapToInt(c -> c.answered).sum();
  }

  /** Two coordinators at once would leave siblings, each without some of the appends. */
  void assertEveryAppendIsThere() {
    endClients();
    for (int i = 0; i < KEYS; i++) {
      assertEquals(List.of("a".repeat(sent("k" + i))), cluster.values(1, "k" + i), "k" + i);
    }
  }

  void assertEveryPushIsThere() {
    endClients();
    for (int i = 0; i < KEYS; i++) {
      assertEquals(sent("k" + i), list(1, "k" + i).split(" ", -1).length);
      assertEquals(list(1, "k" + i), list(2, "k" + i + "'"));
    }
  }

  /** Appends to a string, or pushes to two lists in a transaction, again and again. */
  private final class Client {
    private final int at;
    private final String key;
    private final boolean inTransactions;
    private int answered;
    private boolean hasEnded;

    Client(int at, String key, boolean inTransactions) {
      this.at = at;
      this.key = key;
      this.inTransactions = inTransactions;
    }

    void send() {
      if (inTransactions) {
        cluster
            .machine(at)
            .node
            .coordinator()
            .transact(
                multi(push(key, "at" + at), push(key + "'", "at" + at)),
                result -> onAnswered(result.failure()));
      } else {
        cluster
            .machine(at)
            .node
            .coordinator()
            .write(
                WriteRequest.readModifyWrite(keys(key), TestUpdates.append("a"), 0),
                result -> onAnswered(result.failure()));
      }
    }

    private void onAnswered(Object failure) {
      assertNull(failure, key);
      answered++;
      hasEnded = isLast;
      if (!isLast) {
        cluster.time.afterMillis(inTransactions ? 10 : 1, this::send);
      }
    }
  }
}
