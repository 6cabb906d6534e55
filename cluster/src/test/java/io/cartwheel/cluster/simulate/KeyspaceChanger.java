package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.node.admin.KeyspaceAdmin;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.Keyspaces;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Changes n, r and w, and adds and deletes keyspaces, at any node and whatever faults are at work.
 * It has random numbers of its own, so that a seed draws the same with and without it.
 */
final class KeyspaceChanger {
  private static final long MILLI = 1_000_000;
  private static final int MAX_GAP_MILLIS = 1_000;

  /** So rarely a change is asked of a node at which another one is under way. */
  private static final int REPLACES_ONE_IN = 12;

  private static final int MAX_N = 5;

  private final Plan plan;
  private final SimulatedTime time;
  private final List<Machine> machines;
  private final History history;
  private final Consumer<String> log;
  private final SplittableRandom random;
  private boolean hasEnded;

  KeyspaceChanger(
      Plan plan,
      SimulatedTime time,
      List<Machine> machines,
      History history,
      Consumer<String> log) {
    this.plan = plan;
    this.time = time;
    this.machines = machines;
    this.history = history;
    this.log = log;
    this.random = new SplittableRandom(plan.seed() ^ 0x7137_4491_23ef_65cdL);
  }

  void begin() {
    time.after(random.nextInt(1, MAX_GAP_MILLIS) * MILLI, this::act);
  }

  void end() {
    hasEnded = true;
  }

  private void act() {
    if (hasEnded) {
      return;
    }
    Machine asked = machines.get(random.nextInt(machines.size()));
    if (asked.isRunning() && asked.isMember()) {
      KeyspaceAdmin admin = asked.node.ring().admin().keyspaces();
      if (!admin.status().change().isUnderWay() || random.nextInt(REPLACES_ONE_IN) == 0) {
        admin.change(present -> edit(asked, present), /* isForced= */ true, refusal -> {});
      }
    }
    begin();
  }

  private Keyspaces edit(Machine asked, Keyspaces present) {
    Keyspaces edited = present;
    for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
      Keyspace old = edited.all().get(random.nextInt(edited.all().size()));
      boolean wasAdded =
          plan.keyspaces().all().stream().noneMatch(first -> first.prefix().equals(old.prefix()));
      List<String> keys = history.keys();
      if (wasAdded && random.nextBoolean()) {
        edited = edited.without(old.database(), old.prefix());
      } else if (!keys.isEmpty() && random.nextInt(4) == 0) {
        String key = keys.get(random.nextInt(keys.size()));
        String prefix = key.substring(0, 1 + random.nextInt(key.length()));
        edited = edited.with(withOtherQuorums(edited.at(Database.ALL, prefix)));
      } else {
        edited = edited.with(withOtherQuorums(old));
      }
    }
    log.accept(asked + " is to change the keyspaces to " + edited);
    return edited;
  }

  /** Quorums that meet go on doing so; where isolation is judged, they also outlast one fault. */
  private Keyspace withOtherQuorums(Keyspace old) {
    // Where members leave, as many stay as the first keyspaces need.
    int most = plan.spares() > 0 ? plan.keyspaces().greatestN() : Math.min(MAX_N, plan.nodes());
    int spare = plan.victim() == TransactionPlans.ANY_NODE || most < 3 ? 0 : 1;
    int n = random.nextInt(1 + 2 * spare, most + 1);
    int w = random.nextInt(1 + spare, n - spare + 1);
    int r = random.nextInt(old.r() + old.w() > old.n() ? n - w + 1 : 1, n - spare + 1);
    return new Keyspace(
        old.prefix(), n, r, w, old.conflicts(), old.defaultTtlMillis(), old.fsync());
  }

  /** The latest change that a running node knows; null if none runs. */
  KeyspaceChange latest() {
    return machines.stream()
        .filter(machine -> machine.isRunning() && machine.node.ring().ownership() != null)
        .map(machine -> NodeProbe.keyspaceChange(machine.node))
        .reduce(KeyspaceChange::merge)
        .orElse(null);
  }
}
