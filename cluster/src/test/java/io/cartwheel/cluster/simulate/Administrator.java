package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.node.admin.RingAdmin;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.MemberState.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Adds nodes, weighs them anew, lets them go and does without dead ones, and asks any node for it.
 * Whoever has left is taken away, and its machine may come back as a new node.
 */
final class Administrator {
  private static final int MAX_WEIGHT = 4;
  private static final long MILLI = 1_000_000;
  private static final long LOOK_MILLIS = 200;

  /** So long a node that has left answers clients that have not heard of it. */
  private static final long FAREWELL_MILLIS = 1_000;

  private final Plan plan;
  private final SimulatedTime time;
  private final SplittableRandom random;
  private final List<Machine> machines;
  private final Fault.Counts counts;
  private final Consumer<Machine> start;
  private final Consumer<String> log;

  /** Those that are in the ring, as far as the administrator knows, and are to stay. */
  private final List<Machine> lasting = new ArrayList<>();

  /**
   * @param start starts a machine
   */
  Administrator(
      Plan plan,
      SimulatedTime time,
      List<Machine> machines,
      Fault.Counts counts,
      Consumer<Machine> start,
      Consumer<String> log) {
    this.plan = plan;
    this.time = time;
    this.random = time.newRandom();
    this.machines = machines;
    this.counts = counts;
    this.start = start;
    this.log = log;
    lasting.addAll(machines.subList(0, plan.nodes()));
  }

  /**
   * Tells a node something about another one, most often about one that waits to be let in.
   *
   * @return whether there was anything to tell
   */
  boolean act(Machine asked) {
    if (!asked.isMember()) {
      return false;
    }
    List<Machine> candidates = new ArrayList<>(machines);
    if (random.nextBoolean()) {
      candidates.removeIf(machine -> {
        MemberState known = seat(asked, machine);
        return known == null || known.status() != Status.WAITING;
      });
    }
    if (candidates.isEmpty()) {
      candidates.addAll(machines);
    }
    Machine changed = candidates.get(random.nextInt(candidates.size()));
    MemberState seat = seat(asked, changed);
    if (seat == null) {
      return false;
    }
    RingAdmin admin = asked.node.ring().admin();
    int weight = random.nextInt(1, MAX_WEIGHT + 1);
    if (seat.status() == Status.WAITING) {
      if (lasting.size() >= plan.partitions()) {
        return false;
      }
      // The node that is asked may not have heard of an earlier join yet.
      if (!lasting.contains(changed)) {
        lasting.add(changed);
      }
      counts.add(Fault.JOINED);
      admin.say(seat.plan(Status.MEMBER, weight), () -> {});
      replace(admin, asked);
    } else if (seat.status() != Status.MEMBER) {
      return false;
    } else if (mayGo(admin, changed) && plan.spares() > 0 && random.nextBoolean()) {
      letGo(admin, seat, changed);
    } else {
      admin.say(seat.plan(seat.planned(), weight), () -> {});
    }
    admin.commit(() -> {});
    return true;
  }

  private static MemberState seat(Machine asked, Machine of) {
    return asked.node.ring().admin().seats().stream()
        .filter(seat -> seat.name().value().equals(of.toString()))
        .findFirst()
        .orElse(null);
  }

  /**
   * Never fewer nodes are to be left than there are copies, whatever has become of what the
   * administrator has said before.
   */
  private boolean mayGo(RingAdmin admin, Machine machine) {
    int least = plan.keyspaces().greatestN();
    long present =
        admin.seats().stream()
            .filter(seat -> seat.status() == Status.MEMBER && seat.planned() == Status.MEMBER)
            .count();
    return lasting.contains(machine) && lasting.size() > least && present > least;
  }

  /** At times the newcomer takes the place of another node. */
  private void replace(RingAdmin admin, Machine asked) {
    Machine old = machines.get(random.nextInt(machines.size()));
    MemberState seat = seat(asked, old);
    if (random.nextInt(3) == 0
        && seat != null
        && mayGo(admin, old)
        && seat.status() == Status.MEMBER) {
      letGo(admin, seat, old);
    }
  }

  private void letGo(RingAdmin admin, MemberState seat, Machine machine) {
    lasting.remove(machine);
    if (plan.has(Fault.REMOVED) && random.nextBoolean()) {
      counts.add(Fault.REMOVED);
      log.accept(machine + " is lost and removed");
      machine.remove();
      admin.say(seat.plan(Status.GONE, 1), () -> {});
      if (random.nextBoolean()) {
        // Somebody mends it, and does not know that the others do without it.
        time.after(FAREWELL_MILLIS * MILLI, () -> startIfDown(machine));
        time.after(2 * FAREWELL_MILLIS * MILLI, () -> empty(machine));
      } else {
        empty(machine);
      }
    } else {
      counts.add(Fault.LEFT);
      log.accept(machine + " is to leave");
      admin.say(seat.plan(Status.LEAVING, 1), () -> {});
      time.after(LOOK_MILLIS * MILLI, () -> awaitLeft(machine));
    }
  }

  private void startIfDown(Machine machine) {
    if (!machine.isRunning()) {
      start.accept(machine);
    }
  }

  private void empty(Machine machine) {
    if (machine.isRunning()) {
      machine.kill();
    }
    machine.loseDisk();
    machine.comeAsNew(addresses());
    time.after(FAREWELL_MILLIS * MILLI, () -> startAgain(machine));
  }

  /** Where the others have not heard yet that it was removed, they take it back, and then not. */
  private void startAgain(Machine machine) {
    if (!machine.isRunning()) {
      start.accept(machine);
    } else if (machine.takesRequests() && !machine.isMember()) {
      machine.kill();
      machine.loseDisk();
    }
    if (!lasting.contains(machine)) {
      time.after(FAREWELL_MILLIS * MILLI, () -> startAgain(machine));
    }
  }

  private List<String> addresses() {
    return lasting.stream().map(Machine::address).toList();
  }

  private void awaitLeft(Machine machine) {
    if (machine.hasLeft()) {
      time.after(FAREWELL_MILLIS * MILLI, () -> takeAway(machine));
    } else {
      time.after(LOOK_MILLIS * MILLI, () -> awaitLeft(machine));
    }
  }

  private void takeAway(Machine machine) {
    if (!machine.hasLeft()) {
      // It does not run just now.
      awaitLeft(machine);
      return;
    }
    log.accept(machine + " has left and is taken away");
    machine.kill();
    machine.giveUpDisk();
    machine.comeAsNew(addresses());
    start.accept(machine);
  }
}
