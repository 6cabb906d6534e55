package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Clients append ids to an array in one document: plainly, in MULTI and in scripts. An id is there
 * at most once and in real-time order. An acknowledged one is missing only if a fault has made
 * writes concurrent, and every node shows the same document.
 */
final class JsonWorkload implements Workload {
  private static final String SCRIPT =
      "return redis.call('JSON.ARRAPPEND', KEYS[1], '$.ids', ARGV[1])";

  private final Simulation simulation;
  private final String key;
  private final String otherKey;

  /** By id. */
  private final List<Call> appends = new ArrayList<>();

  JsonWorkload(Simulation simulation) {
    this.simulation = simulation;
    this.key = simulation.setup.key("json", "log");
    this.otherKey = simulation.setup.key("json", "last");
    simulation.query("JSON.SET", key, "$", "{\"ids\":[]}");
    simulation.clients.add(2, this::append);
  }

  private void append(Connection connection, Runnable done) {
    int id = appends.size();
    Call plain = new Call("JSON.ARRAPPEND", key, "$.ids", id);
    List<Call> calls =
        switch (simulation.random.nextInt(3)) {
          case 0 -> List.of(plain);
          case 1 -> List.of(new Call("EVAL", SCRIPT, 1, key, id));
          default ->
              Call.transaction(
                  List.of(
                      plain,
                      new Call("JSON.SET", otherKey, "$", id),
                      new Call("JSON.ARRLEN", key, ".ids")));
        };
    // Fallbacks can lack the document; the check asks for that excuse.
    appends.add(Call.last(calls).orError("ERR could not perform"));
    connection.send(calls, done);
  }

  @Override
  public void check() {
    List<Integer> ids = idsAt(simulation.nodes.get(0));
    simulation.nodes.forEach(node -> assertEquals(ids, idsAt(node), "the document at " + node));
    Set<Integer> present = new HashSet<>();
    long latestStartNanos = 0;
    for (int id : ids) {
      Call append = appends.get(id);
      assertTrue(present.add(id), () -> "applied twice: " + append);
      assertFalse(append.isRefused(), () -> "applied though refused: " + append);
      assertFalse(
          append.isAcknowledged() && append.endedNanos < latestStartNanos,
          () -> "out of order: " + append);
      latestStartNanos = Math.max(latestStartNanos, append.beganNanos);
    }
    assertFalse(present.isEmpty(), "no append has taken effect");
    for (int id = 0; id < appends.size(); id++) {
      if (!present.contains(id)) {
        checkMissing(appends.get(id));
      }
    }
  }

  private void checkMissing(Call append) {
    if (append.texts().stream().anyMatch(text -> text.startsWith("-ERR"))) {
      assertTrue(simulation.excuses(append, Excuse.FALLBACKS), () -> "no document: " + append);
    } else if (append.isAcknowledged()) {
      assertTrue(simulation.excuses(append, Excuse.CONCURRENT_DOCUMENTS), () -> "lost: " + append);
    }
  }

  private List<Integer> idsAt(SimulatedNode node) {
    Call read =
        simulation.query(
            new Connection(simulation, node), List.of(new Call("JSON.RESP", key, "$.ids[*]")));
    return read.texts().stream().map(Integer::valueOf).toList();
  }
}
