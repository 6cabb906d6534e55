package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.ClockFaults;
import io.cartwheel.cluster.kit.FaultInjector.Outage;
import io.cartwheel.cluster.kit.Salvages;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.Stalls;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.storage.KeyRange;
import io.cartwheel.storage.Table;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Turns each fault of a run on and off at random times, independently of the others. */
final class FaultSchedule {
  static final int MAX_CLOCK_ERROR_MILLIS = 500;

  /** Shorter and longer than each of the timeouts. */
  private static final List<Integer> DURATIONS_MILLIS =
      List.of(5, 100, 250, 400, 800, 1_500, 2_500);

  /**
   * Also enough for a restarted node to connect, so that {@link Fault#KILL} misses one node only.
   */
  private static final long MIN_GAP_MILLIS = 300;

  /** Patterns for the names of messages. */
  private static final List<String> STEPS =
      List.of(
          "Lock.*",
          "Granted",
          "StoreRecord",
          "Apply.*",
          "Verdict",
          "Inquire",
          ".*Vote",
          ".*Compare.*");

  private static final long MAX_GAP_MILLIS = 1_000;
  private static final long MAX_SITE_DELAY_MILLIS = 97;
  private static final long MAX_DELAY_NANOS = 500_000_000;

  private final Simulation simulation;
  private final SplittableRandom random;
  private final VirtualNetwork network;
  private final List<SimulatedNode> nodes;

  /** For each fault that is on, what ends it. */
  private final Map<Fault, Runnable> active = new EnumMap<>(Fault.class);

  /** How many of a hundred messages each message fault hits while it is on. */
  private final int percent;

  /** The latest occurrence of each fault, and of any. */
  private final Map<Fault, FaultTimeline.Window> windows = new EnumMap<>(Fault.class);

  private FaultTimeline.Window latest;
  private final Stalls<SimulatedNode> stalls;
  private final LostConfirmations confirmations;
  private boolean stopped;
  private @Nullable ClockFaults clocks;
  private boolean awaitsCommit;
  private boolean hasLostPower;
  private BiPredicate<String, Message> isOfLostStep = (to, message) -> false;

  FaultSchedule(Simulation simulation, VirtualNetwork network) {
    this.simulation = simulation;
    this.random = simulation.time.newRandom();
    this.network = network;
    this.nodes = simulation.nodes;
    this.percent = random.nextInt(1, 20);
    this.stalls = new Stalls<>(simulation.time, random, this::onStall);
    this.confirmations = new LostConfirmations(simulation);
  }

  void start() {
    network.setWeather(this::passage);
    simulation.setup.faults().stream()
        .filter(fault -> fault != Fault.MACHINE)
        .forEach(this::beginLater);
    if (simulation.setup.hasWrongClocks()) {
      clocks =
          new ClockFaults(
              simulation.time,
              List.copyOf(nodes),
              line -> simulation.log(() -> line),
              node ->
                  simulation
                      .timeline
                      .open(Fault.PAUSE)
                      .hit(List.of(nodes.get(node)))
                      .closeOnRecovery());
      // A leap is a pause to its node, and may coincide with the pause of another.
      clocks.begin(simulation.setup.hasAny(Fault.PAUSE) && simulation.setup.hasSeveralFaults());
    }
  }

  /** Ends all faults for good. */
  void stop() {
    stopped = true;
    if (clocks != null) {
      clocks.end();
    }
    List.copyOf(active.keySet()).forEach(this::end);
  }

  private void beginLater(Fault fault) {
    SimulatedTime time = simulation.time;
    time.afterMillis(
        random.nextLong(MIN_GAP_MILLIS, MAX_GAP_MILLIS),
        () -> time.after(simulation.clients.nanosToBurst(), () -> begin(fault)));
  }

  private void begin(Fault fault) {
    if (!stopped && !active.containsKey(fault)) {
      simulation.log(() -> fault + " begins at " + nodes);
      FaultTimeline.Window window = simulation.timeline.open(fault);
      windows.put(fault, window);
      latest = window;
      Runnable undo = inject(fault);
      active.put(
          fault,
          () -> {
            undo.run();
            // Delayed messages are still on their way.
            simulation.time.after(
                fault == Fault.LATE ? MAX_DELAY_NANOS : 0, window::closeOnRecovery);
          });
      if (fault != Fault.OUTAGE && fault != Fault.PARTIAL) {
        simulation.time.afterMillis(
            DURATIONS_MILLIS.get(random.nextInt(DURATIONS_MILLIS.size()))
                + simulation.gateways.extraMillis(window),
            () -> end(fault));
      }
    }
  }

  private void end(Fault fault) {
    Runnable undo = active.remove(fault);
    if (undo != null) {
      simulation.log(() -> fault + " ends at " + nodes);
      undo.run();
      beginLater(fault);
    }
  }

  /** Returns what ends the fault. */
  private Runnable inject(Fault fault) {
    SimulatedNode victim = nodes.get(random.nextInt(nodes.size()));
    Operator operator = simulation.operator;
    List<SimulatedNode> group =
        nodes.stream().filter(node -> node == victim || random.nextInt(3) == 0).toList();
    return switch (fault) {
      case LOST, DOUBLED, LATE, MACHINE -> () -> {};
      case CUT -> cut(group);
      case ONE_WAY ->
          switch (random.nextInt(3)) {
            case 0 -> mute(victim);
            case 1 -> deafenNextCommitter();
            default -> confirmations.begin(latest);
          };
      case LOST_CONFIRMATIONS -> confirmations.begin(latest);
      case KILL -> restart(operator.admitVictim(simulation.gateways.victimOr(victim, fault)));
      case KILL_MANY -> kill(group);
      case PAUSE -> pause(simulation.gateways.victimOr(victim, fault));
      case BRIEF_STALLS -> stall(victim, Stalls.BRIEF_MILLIS);
      case LONG_STALLS -> stall(victim, Stalls.LONG_MILLIS);
      case LOST_STEP -> loseStep(group);
      case POWER_LOSS -> losePower(simulation.syncsEveryWrite() ? group : onlyOnce(victim));
      case LOST_DISK -> operator.mayLoseDisk() ? loseDisk(victim) : () -> {};
      case LOW_DISK -> {
        victim.isDiskLow = true;
        yield () -> victim.isDiskLow = false;
      }
      case COLD_DISK -> {
        group.forEach(node -> node.disk().isCold = true);
        yield () -> group.forEach(node -> node.disk().isCold = false);
      }
      case CLOCK -> {
        victim.clock.jumpTo(random.nextInt(-MAX_CLOCK_ERROR_MILLIS, MAX_CLOCK_ERROR_MILLIS));
        yield victim.clock::correct;
      }
      case MOVE -> () -> operator.replace(victim, random.nextBoolean());
      case LEVEL -> operator::changeLevel;
      case OUTAGE -> outage(victim);
      case PARTIAL -> simulation.partialFailure.inject(latest);
      case DAMAGE -> damage(operator.admitVictim(victim));
      case LEAVE -> {
        operator.replace(victim, false);
        yield () -> {};
      }
      case KEYSPACES -> {
        operator.keyspaces.changeAny();
        yield () -> {};
      }
      case SITE_CUT -> cutSites();
      case DISCONNECT -> {
        latest.hit(nodes);
        simulation.clients.resetSome();
        yield () -> {};
      }
    };
  }

  /**
   * Quorums are at their weakest just when a node fails, so half of the stalls coincide with that.
   */
  private Runnable stall(SimulatedNode first, List<Long> lengthsMillis) {
    stalls.strike(List.of(first), nodes, lengthsMillis);
    if (simulation.setup.hasAny(Fault.KILL) && random.nextBoolean()) {
      begin(Fault.KILL);
    }
    return () -> {};
  }

  private void onStall(SimulatedNode node, long millis) {
    simulation.count("stalls");
    simulation.log(() -> node + " stalls, and wakes in " + millis + " ms");
    simulation.time.afterMillis(
        millis, simulation.timeline.open(latest.fault).hit(List.of(node))::closeOnRecovery);
  }

  private Runnable loseStep(List<SimulatedNode> group) {
    String step = STEPS.get(random.nextInt(STEPS.size()));
    simulation.log(() -> group + " get no " + step);
    isOfLostStep =
        (to, message) ->
            isOfStep(message, step) && group.stream().anyMatch(node -> node.address.equals(to));
    return () -> isOfLostStep = (to, message) -> false;
  }

  /** Whether the name of the message, or of one in a batch, matches a pattern. */
  static boolean isOfStep(Message message, String step) {
    return message instanceof Message.Batch batch
        ? batch.messages().stream().anyMatch(part -> isOfStep(part, step))
        : message.getClass().getSimpleName().matches(step);
  }

  /** "With `everysec`, one machine's power loss breaks nothing." (concepts/guarantees.md) */
  private List<SimulatedNode> onlyOnce(SimulatedNode victim) {
    List<SimulatedNode> victims = hasLostPower ? List.of() : List.of(victim);
    hasLostPower = true;
    return victims;
  }

  private Runnable losePower(List<SimulatedNode> victims) {
    Runnable restart = kill(victims);
    victims.forEach(node -> node.disk().losePower());
    return restart;
  }

  private Runnable loseDisk(SimulatedNode victim) {
    Runnable restart = kill(List.of(victim));
    if (random.nextInt(3) > 0) {
      simulation.log(() -> victim + " loses its disk");
      victim.disk().erase();
      simulation.count("lost disks");
    } else {
      byte[] from = {(byte) random.nextInt(0x80)};
      KeyRange range = new KeyRange(from, new byte[] {(byte) random.nextInt(0x80, 0x100)});
      salvage(victim, range);
    }
    return restart;
  }

  private Runnable damage(SimulatedNode victim) {
    if (victim.isJoining || !nodes.contains(victim)) {
      return () -> {};
    } else if (random.nextInt(3) == 0) {
      return loseDisk(victim);
    }
    Runnable restart = kill(List.of(victim));
    int from = random.nextInt(0x80);
    byte[] to = {(byte) random.nextInt(from + 1, 0x100)};
    salvage(victim, new KeyRange(new byte[] {(byte) from}, to));
    return restart;
  }

  private void salvage(SimulatedNode victim, KeyRange range) {
    Table table = random.nextInt(3) > 0 ? NodeStore.ROWS : NodeStore.PAGES;
    int before = victim.disk().count(table);
    Salvages.lose(victim.disk(), table, range);
    int lost = before - victim.disk().count(table);
    simulation.log(() -> victim + " loses " + lost + " entries of " + table.name());
    simulation.count(lost > 0 ? "salvages" : "salvages without a loss");
  }

  private Runnable cutSites() {
    for (SimulatedNode there : simulation.sites.get(1).nodes) {
      nodes.forEach(here -> network.cut(here.siteAddress(), there.siteAddress()));
    }
    return this::repairLinks;
  }

  private Runnable outage(SimulatedNode victim) {
    simulation.failedNode = victim;
    return switch (random.nextInt(4)) {
      case 0 -> kill(List.of(victim));
      case 1 -> loseDisk(victim);
      case 2 -> pause(victim);
      default -> cut(List.of(victim));
    };
  }

  private Runnable cut(List<SimulatedNode> group) {
    simulation.log(() -> group + " are cut off");
    latest.hit(group, nodes);
    for (SimulatedNode outside : nodes) {
      if (!group.contains(outside)) {
        simulation.injector.cut(group, List.of(outside));
      }
    }
    return this::repairLinks;
  }

  private Runnable mute(SimulatedNode from) {
    SimulatedNode to =
        nodes.get((nodes.indexOf(from) + random.nextInt(1, nodes.size())) % nodes.size());
    simulation.log(() -> from + " cannot send to " + to);
    simulation.injector.mute(List.of(from), List.of(to));
    latest.hit(List.of(from), List.of(to));
    return this::repairLinks;
  }

  /** A fault at a random time hardly ever falls between a commit record and its confirmations. */
  private Runnable deafenNextCommitter() {
    awaitsCommit = true;
    return () -> {
      awaitsCommit = false;
      repairLinks();
    };
  }

  private void deafenIfCommitting(String sender, Message message) {
    if (awaitsCommit && isOfStep(message, "StoreRecord")) {
      awaitsCommit = false;
      simulation.log(() -> sender + " hears nobody");
      windows.get(Fault.ONE_WAY).hit(nodes, nodesAt(sender));
      nodes.stream()
          .filter(peer -> !peer.address.equals(sender))
          .forEach(peer -> network.mute(peer.address, sender));
    }
  }

  private void repairLinks() {
    network.heal();
    network.setWeather(this::passage);
  }

  private Runnable restart(SimulatedNode victim) {
    if (victim.isRunning()) {
      simulation.count("restarts");
    }
    return kill(simulation.machineOf(victim));
  }

  private Runnable kill(List<SimulatedNode> victims) {
    simulation.log(() -> victims + " are killed");
    latest.hit(victims);
    return simulation.injector.begin(Outage.KILL, victims);
  }

  private Runnable pause(SimulatedNode victim) {
    simulation.log(() -> victim + " is paused");
    latest.hit(List.of(victim));
    return simulation.injector.begin(Outage.FREEZE, List.of(victim));
  }

  private VirtualNetwork.Passage passage(String from, String to, Message message, long drawnNanos) {
    long delayNanos =
        drawnNanos
            + simulation.extraDelayNanos
            + simulation.distances.nanosBetween(from, to)
            + MessageWorkload.lagNanos(message, simulation.random);
    deafenIfCommitting(from, message);
    if (from.endsWith(SimulatedNode.SITE_PORT)) {
      long distanceNanos = (1 + simulation.setup.seed() % MAX_SITE_DELAY_MILLIS) * 1_000_000;
      return new VirtualNetwork.Passage(List.of(delayNanos + distanceNanos), false);
    } else if (confirmations.loses(from, to, message)
        || isOfLostStep.test(to, message)
        || hits(Fault.LOST, from, to)) {
      return new VirtualNetwork.Passage(List.of(), false);
    } else if (hits(Fault.DOUBLED, from, to)) {
      // The copy must not hold up the messages behind it: that would be the next fault.
      return new VirtualNetwork.Passage(
          List.of(delayNanos, random.nextLong(MAX_DELAY_NANOS)), true);
    }
    return new VirtualNetwork.Passage(
        List.of(hits(Fault.LATE, from, to) ? random.nextLong(MAX_DELAY_NANOS) : delayNanos), false);
  }

  private boolean hits(Fault fault, String from, String to) {
    boolean isHit = active.containsKey(fault) && random.nextInt(100) < percent;
    if (isHit && fault != Fault.DOUBLED) {
      windows.get(fault).hit(nodesAt(from), nodesAt(to));
    }
    return isHit;
  }

  private List<SimulatedNode> nodesAt(String address) {
    return simulation.allNodes().stream().filter(node -> node.address.equals(address)).toList();
  }
}
