package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.fail;

import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.node.admin.RecoveryPoint;
import io.cartwheel.cluster.node.admin.SnapshotAdmin;
import io.cartwheel.cluster.node.admin.SnapshotAdmin.Callback;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.ByteReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Members take recovery points while clients write pairs of new keys in transactions. Each point
 * that can be read at the end, also without any one dispensable member, must have all pairs that
 * were acknowledged before it, none that were begun after it, and no half of one.
 */
final class PointWorkload implements Workload {
  static final String READ = "recovery points that were read";
  private static final int MAX_PAUSE_MILLIS = 100;

  /** Fewer than thinning would spare. */
  private static final int MAX_POINTS = 30;

  private record Pair(String one, String other, Call exec) {}

  private record Taken(RecoveryPoint point, long begunNanos, long endedNanos) {}

  private final Simulation simulation;
  private final List<Pair> pairs = new ArrayList<>();
  private final List<Taken> taken = new ArrayList<>();
  private final Set<Node> enabled = Collections.newSetFromMap(new WeakHashMap<>());

  PointWorkload(Simulation simulation) {
    this.simulation = simulation;
    simulation.clients.addSteady(2, this::write);
    simulation.clients.addSteady(
        1,
        (_, done) -> {
          take();
          done.run();
        });
  }

  private void write(Connection connection, Runnable done) {
    String one = simulation.setup.key("pair" + pairs.size(), "a");
    String other = simulation.setup.key("pair" + pairs.size(), "b");
    List<Call> calls =
        Call.transaction(List.of(new Call("SET", one, 1), new Call("SET", other, 1)));
    pairs.add(new Pair(one, other, Call.last(calls)));
    connection.send(calls, done);
  }

  private void take() {
    List<SimulatedNode> running = servingMembers();
    for (SimulatedNode member : running) {
      if (enabled.add(member.process().node())) {
        member.process().node().keepRecoveryPoints(MAX_PAUSE_MILLIS);
      }
    }
    if (running.isEmpty() || taken.size() >= MAX_POINTS || simulation.random.nextInt(3) > 0) {
      return;
    }
    long begunNanos = simulation.time.monotonicNanos();
    simulation
        .any(running)
        .admin()
        .points()
        .take(
            Callback.of(
                point -> taken.add(new Taken(point, begunNanos, simulation.time.monotonicNanos())),
                reason -> simulation.count("recovery points that were skipped")));
  }

  private List<SimulatedNode> servingMembers() {
    return simulation.nodes.stream()
        .filter(node -> node.isServing() && !node.isSuccessor())
        .toList();
  }

  @Override
  public void check() {
    for (Taken one : taken) {
      Map<NodeName, Set<String>> keys = new TreeMap<>();
      for (SimulatedNode member : servingMembers()) {
        if (member.admin().points().list().stream()
            .anyMatch(point -> point.id() == one.point.id())) {
          keys.put(new NodeName(member.name), keysOf(simulation, member, one.point));
        }
      }
      List<NodeName> missing =
          one.point.participants().stream().filter(name -> !keys.containsKey(name)).toList();
      if (missing.size() <= 1 && one.point.dispensable().containsAll(missing)) {
        check(one, keys, null);
        simulation.count(READ);
      }
      if (missing.isEmpty()) {
        one.point.dispensable().forEach(lost -> check(one, keys, lost));
      }
    }
  }

  private void check(Taken one, Map<NodeName, Set<String>> keys, @Nullable NodeName lost) {
    Set<String> all = new HashSet<>();
    keys.forEach((member, own) -> all.addAll(member.equals(lost) ? Set.of() : own));
    for (Pair pair : pairs) {
      boolean isIn = all.contains(pair.one);
      String where = " " + one.point + (lost == null ? "" : " without " + lost) + ": " + pair;
      if (isIn != all.contains(pair.other)) {
        throw new AssertionError("half of a transaction is in" + where);
      } else if (isIn && pair.exec.beganNanos > one.endedNanos) {
        throw new AssertionError("a later write is in" + where);
      } else if (!isIn
          && pair.exec.isAcknowledged()
          && pair.exec.endedNanos < one.begunNanos
          && !simulation.excuses(pair.exec, Excuse.FALLBACKS)) {
        throw new AssertionError("an acknowledged write is missing from" + where);
      }
    }
  }

  /** The names of the keys that have a row in a member's part of a point. */
  static Set<String> keysOf(Simulation simulation, SimulatedNode member, RecoveryPoint point) {
    SnapshotAdmin snapshots = member.admin().snapshots();
    PointWorkload.<RecoveryPoint>await(
        simulation, done -> member.admin().points().open("test", point.id(), done));
    Set<String> names = new HashSet<>();
    Consumer<Callback<byte[]>> read = done -> snapshots.read("test", done);
    for (byte[] page = await(simulation, read); page.length > 0; page = await(simulation, read)) {
      for (ByteReader rows = new ByteReader(page); rows.remaining() > 0; rows.skipBytes()) {
        names.add(new String(StorageKey.entryAt(rows.readBytes()).key(), UTF_8));
      }
    }
    PointWorkload.<SnapshotAdmin.Status>await(simulation, done -> snapshots.close("test", done));
    return names;
  }

  private static <T> T await(Simulation simulation, Consumer<Callback<T>> step) {
    List<T> result = new ArrayList<>();
    step.accept(Callback.of(result::add, reason -> fail(reason)));
    simulation.await("a step of reading a point", () -> !result.isEmpty());
    return result.getFirst();
  }
}
