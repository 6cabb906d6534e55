package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceChange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Sends {@code RING KEYSPACE} commands to any node, also while a change is under way. All of them
 * keep what the oracles rely on: quorums that meet and outlast one fault, and at least the run's
 * level.
 */
final class KeyspaceEdits {
  /** Each is the start of some workloads' keys. */
  private static final List<String> PREFIXES = List.of("default", "{", "j", "l", "p", "s", "t");

  private static final List<String> QUORUMS = List.of("N 3 R 2 W 2", "N 4 R 2 W 3", "N 4 R 3 W 2");
  private static final String LINEARIZABLE = " N 3 R 2 W 2 CONSISTENCY linearizable";

  private final Simulation simulation;
  private int unanswered;

  KeyspaceEdits(Simulation simulation) {
    this.simulation = simulation;
  }

  void changeAny() {
    SimulatedNode node = simulation.any(simulation.nodes);
    if (!node.takesClients()) {
      return;
    }
    List<String> words = List.of(simulation.any(permitted()).split(" ", -1));
    Call edit = new Call("RING", "KEYSPACE", words).orError("ERR");
    Connection connection = new Connection(simulation, node);
    unanswered++;
    connection.send(
        edit,
        () -> {
          unanswered--;
          connection.reset();
          if (edit.isAcknowledged() && node.isServing() && changesQuorumsOrLevel(latestAt(node))) {
            simulation.count("changes of keyspaces");
          }
        });
  }

  private List<String> permitted() {
    String prefix = simulation.any(PREFIXES);
    String quorums = simulation.any(QUORUMS);
    String sessions = "SET " + SessionWorkload.SESSIONS;
    List<String> edits = new ArrayList<>();
    edits.add(sessions + " CONSISTENCY eventual " + quorums);
    edits.add(sessions + " CONSISTENCY eventual N 2 R 2 W 2");
    edits.add("SET " + SessionWorkload.CACHE + " " + quorums);
    edits.add("DEL " + prefix);
    if (!simulation.isLinearizable()) {
      edits.add("SET " + prefix + " " + quorums);
      edits.add("SET default " + quorums);
    }
    if (simulation.isTransactional()) {
      edits.add("SET " + prefix + LINEARIZABLE);
    }
    // A higher level would end the writes at a site that is not the keys' home.
    if (simulation.writableSites().size() == 1) {
      edits.add(sessions + LINEARIZABLE);
      edits.add(sessions + " CONSISTENCY transactional " + quorums);
    }
    return edits;
  }

  private static boolean changesQuorumsOrLevel(KeyspaceChange change) {
    Function<Keyspace, List<?>> settings =
        keyspace -> List.of(keyspace.n(), keyspace.r(), keyspace.w(), keyspace.consistency());
    return change
        .from()
        .anyKey(change.to(), (old, next) -> !settings.apply(old).equals(settings.apply(next)));
  }

  private static KeyspaceChange latestAt(SimulatedNode node) {
    return NodeProbe.keyspaceChange(node.process().node());
  }

  boolean areDone() {
    return !simulation.setup.hasAny(Fault.KEYSPACES)
        || (unanswered == 0
            && simulation.nodes.stream()
                .allMatch(node -> node.isServing() && !latestAt(node).isUnderWay()));
  }
}
