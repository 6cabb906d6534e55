package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.ClockFaults;
import io.cartwheel.cluster.kit.FaultInjector;
import io.cartwheel.cluster.kit.FaultInjector.Outage;
import io.cartwheel.cluster.kit.SimulatedMachine;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.Stalls;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.membership.stored.StartRefusedException;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.StreamMessages;
import io.cartwheel.cluster.message.TransactionMessages;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets storms and lulls alternate. In a storm the faults that the plan knows begin and end at
 * random; a lull heals everything, so that what a storm has left behind meets a healthy cluster.
 */
final class Storms {
  /** Looks at once what a fault, or its end, has done. */
  interface Watcher {
    /** A node has been started again. */
    void onReturned(Machine machine);

    /** What the first sends to the second is late from now on. */
    void onSlowed(Machine from, Machine to);

    /** A process stands still, and the others do without it now. */
    void onMissed(Machine machine);

    /** A process that stood still goes on. */
    void onResumed(Machine machine);
  }

  private static final long MILLI = 1_000_000;

  private static final long STORM_MILLIS = 4_000;
  private static final long LULL_MILLIS = 3_500;

  /** Floors that a lull is longer for. */
  private static final int FLOORS_TO_REAP = 2;

  /** The same, where what is deleted in the lull is to have gone when the next storm begins. */
  private static final int FLOORS_TO_FORGET = 3;

  /** Within it a node that others miss is told so by none of them. */
  private static final long LONGEST_MISSED_MILLIS = 200;

  private static final long LOOK_MILLIS = 2;

  /** After a power loss, some machines serve before others are back. */
  private static final long MAX_BOOT_MILLIS = 1_500;

  /** Two clocks are never further apart than a node believes another. */
  private static final long MAX_OFFSET_MILLIS = 25_000;

  /** They end together. */
  private static final Set<Fault> OF_LINKS =
      EnumSet.of(Fault.SPLIT, Fault.CUT, Fault.ONE_WAY, Fault.SLOW_LINK, Fault.SILENCED);

  /** So many faults of a storm are aimed at transactions, at one in so many of these messages. */
  private static final int MAX_AIMED = 4;

  private static final int COMMITS_ONE_IN = 6;
  private static final int REQUESTS_ONE_IN = 40;

  private static final int SUMMARIES_ONE_IN = 6;
  private static final int PAGES_ONE_IN = 6;
  private static final int MAX_STREAMS_HIT = 2;

  private final Plan plan;
  private final SimulatedTime time;
  private final SplittableRandom random;
  private final VirtualNetwork network;
  private final List<Machine> machines;
  private final Calm calm;
  private final Fault.Counts counts;
  private final Consumer<String> log;
  private final Watcher watcher;
  private final FaultInjector<SimulatedMachine<?>> injector;
  private final Weather weather;
  private final LinkFaults links;
  private final StallFaults stalls;
  private final Administrator administrator;

  /** Faults that last and can be drawn. */
  private final List<Fault> lasting = new ArrayList<>();

  private @Nullable ClockFaults clocks;
  private boolean storm;
  private int aimed;

  private int streamsHit;
  private long summaryNanos;
  private boolean ended;

  /** Which storm or lull it is: what one has planned the next forgets. */
  private int season;

  private long lullSinceNanos;

  /** How long after its end a storm is felt. */
  private final long feltMillis;

  Storms(
      Plan plan,
      SimulatedTime time,
      VirtualNetwork network,
      List<Machine> machines,
      Calm calm,
      Fault.Counts counts,
      Watcher watcher,
      Consumer<String> log) {
    this.calm = calm;
    this.watcher = watcher;
    this.plan = plan;
    this.time = time;
    this.random = time.newRandom();
    this.network = network;
    this.machines = machines;
    this.counts = counts;
    this.log = log;
    this.feltMillis = plan.faults().stream().mapToInt(Fault::feltMillis).max().orElse(0);
    this.weather = new Weather(plan, random.split(), calm, counts);
    this.injector = new FaultInjector<>(network, this::nodes);
    this.links = new LinkFaults(random, injector, machines, weather, calm, watcher);
    this.stalls =
        new StallFaults(
            plan, random, machines, new Stalls<>(time, random, this::onStall), this::failSoon);
    this.administrator = new Administrator(plan, time, machines, counts, this::start, log);
    for (Fault fault : plan.faults()) {
      boolean isWeather =
          switch (fault) {
            case LOST, DOUBLED, LATE, OVERTAKEN, COLD_READ, CLOCK_SKEW, HELD_TURN -> true;
            // The administrator does it.
            case REMOVED -> true;
            default -> false;
          };
      if (!isWeather) {
        lasting.add(fault);
      }
    }
  }

  /** The members, and then the gateways. */
  private List<SimulatedMachine<?>> nodes() {
    return Stream.<SimulatedMachine<?>>concat(machines.stream(), gateways()).toList();
  }

  private Stream<Gateway> gateways() {
    return machines.stream().map(machine -> machine.gateway).filter(Objects::nonNull);
  }

  /** Machines start with the clocks that they have. */
  void skewClocks() {
    for (Machine machine : machines) {
      if (plan.has(Fault.CLOCK_SKEW)) {
        counts.add(Fault.CLOCK_SKEW);
        long offset = random.nextInt(3) == 0 ? MAX_OFFSET_MILLIS : 2_000;
        machine.clock.set(
            random.nextLong(-offset, offset + 1), 1 + (random.nextInt(41) - 20) / 1_000.0);
      }
      machine.disk.mood.commitNanos = 0;
      machine.disk.mood.syncNanos = 200_000;
    }
  }

  /** Begins with a storm, if the plan has any. */
  void begin() {
    if (plan.clocksAreRight() && ClockFaults.areIn(plan.seed())) {
      clocks =
          new ClockFaults(
              time,
              machines,
              log,
              node -> calm.disturb(machines.get(node), feltNanos(Fault.PAUSE)));
      // A leap is a pause to its node, and some runs promise that only one node is faulty.
      clocks.begin(
          plan.has(Fault.PAUSE) && !plan.isMild() && plan.victim() == TransactionPlans.ANY_NODE);
    }
    if (plan.faults().isEmpty()) {
      heal();
      return;
    }
    beginStorm();
  }

  /** For good. */
  void end() {
    ended = true;
    if (clocks != null) {
      clocks.end();
    }
    season++;
    heal();
  }

  /** Whether all faults have ended, and so long ago that what was under way then is over. */
  boolean isLull() {
    return !storm && time.monotonicNanos() - lullSinceNanos > feltMillis * MILLI;
  }

  /** How long after its end a fault is felt. */
  static long feltNanos(Fault fault) {
    return fault.feltMillis() * MILLI;
  }

  private void beginStorm() {
    if (ended) {
      return;
    }
    log.accept("a storm begins");
    season++;
    storm = true;
    aimed = 0;
    stalls.onStorm();
    streamsHit = 0;
    network.setWeather(weather);
    int present = season;
    if (plan.has(Fault.HELD_TURN)) {
      machines.forEach(machine -> calm.begin(Fault.HELD_TURN, Way.at(machine)));
    }
    for (Machine machine : machines) {
      machine.disk.mood.coldPercent = plan.has(Fault.COLD_READ) ? 30 : 0;
      machine.stallPercent = plan.has(Fault.HELD_TURN) ? 20 : 0;
    }
    // Locks are broken only after three seconds of silence.
    time.after(
        (plan.transactions() ? 2 : 1) * STORM_MILLIS * MILLI, () -> ifIn(present, this::beginLull));
    if (plan.mayForgetTombstones()) {
      // Just after the lull in which they were reaped.
      strike(Fault.CRASH, present);
    }
    next(present);
  }

  private void beginLull() {
    log.accept("a lull begins");
    season++;
    heal();
    int present = season;
    // Long enough for tombstones of the storm to go before the next.
    int floors = plan.mayForgetTombstones() ? FLOORS_TO_FORGET : FLOORS_TO_REAP;
    long reaping = plan.reaps() ? floors * plan.reapFloorMillis() : 0;
    time.after((LULL_MILLIS + reaping) * MILLI, () -> ifIn(present, this::beginStorm));
  }

  private void ifIn(int ofSeason, Runnable task) {
    if (season == ofSeason) {
      task.run();
    }
  }

  private void heal() {
    storm = false;
    lullSinceNanos = time.monotonicNanos();
    network.heal();
    links.speedUp();
    for (Fault fault : Fault.values()) {
      calm.end(fault, feltNanos(fault));
    }
    for (Machine machine : machines) {
      if (clocks == null && machine.clock.isWrong()) {
        // It jumps, as it does when it becomes wrong.
        calm.disturb(machine, 0);
        machine.clock.correct();
      }
      // What its disk was asked for while it was slow is late, whatever happens now.
      calm.disturb(machine, machine.ioLeftNanos());
      machine.disk.mood.commitNanos = 0;
      machine.disk.mood.syncNanos = 200_000;
      machine.disk.mood.fails = false;
      machine.disk.isStalled = false;
      machine.isDiskLow = false;
      machine.disk.mood.coldPercent = plan.has(Fault.COLD_READ) ? 5 : 0;
      machine.ioDelayNanos = 0;
      machine.stallPercent = 0;
      machine.resume();
      if (machine.isRunning() && machine.disk.isDamaged()) {
        // A scrub finds what no read has.
        calm.disturb(machine, 0);
        machine.kill();
      }
      if (!machine.isRunning()) {
        start(machine);
      }
    }
    gateways().forEach(Gateway::resume);
    gateways().filter(gateway -> !gateway.isRunning()).forEach(Gateway::start);
  }

  private void next(int ofSeason) {
    if (lasting.isEmpty()) {
      return;
    }
    long gap = random.nextLong(50, (plan.transactions() ? 6_000 : 1_600) / plan.intensity());
    time.after(
        gap * MILLI,
        () ->
            ifIn(
                ofSeason,
                () -> {
                  strike(lasting.get(random.nextInt(lasting.size())), ofSeason);
                  next(ofSeason);
                }));
  }

  /**
   * A transaction takes milliseconds, so faults at random moments would seldom meet one. In a
   * storm, some of its messages are therefore followed by a fault at their sender or their
   * receiver.
   *
   * @return whether a fault follows
   */
  boolean mayStrikeAt(Message message, Machine from, Machine to) {
    List<Message> all =
        message instanceof Message.Batch batch ? batch.messages() : List.of(message);
    if (plan.stalls()) {
      return storm && stalls.mayStrikeAt(all, from, to);
    }
    boolean isCommit = all.stream().anyMatch(TransactionMessages.StoreRecord.class::isInstance);
    if (!storm
        || lasting.isEmpty()
        || aimed == MAX_AIMED
        || !(isCommit || all.stream().anyMatch(Message.TransactionRequest.class::isInstance))) {
      return false;
    }
    Machine target = random.nextInt(3) == 0 ? to : from;
    if (!mayFail(target) || random.nextInt(isCommit ? COMMITS_ONE_IN : REQUESTS_ONE_IN) > 0) {
      return false;
    }
    aimed++;
    int present = season;
    Fault fault = lasting.get(random.nextInt(lasting.size()));
    time.after(
        random.nextLong(random.nextBoolean() ? 1 : 3 * MILLI),
        () -> ifIn(present, () -> strike(fault, target, present)));
    return true;
  }

  /** So does a stream of pages, here, and so some of its messages attract a fault too. */
  void onStreamed(Message message, Machine from, Machine to) {
    boolean hasRows =
        message instanceof StreamMessages.FetchedPage page
            && !(page.rows().isEmpty() && page.packs().isEmpty());
    if (!storm || lasting.isEmpty() || !(hasRows || message instanceof StreamMessages.Taken)) {
      return;
    }
    Machine target = random.nextBoolean() ? to : from;
    if (streamsHit < MAX_STREAMS_HIT && mayFail(target) && random.nextInt(PAGES_ONE_IN) == 0) {
      streamsHit++;
      counts.add(Fault.STREAM_HIT);
      int present = season;
      Fault fault = lasting.get(random.nextInt(lasting.size()));
      // Some come before the message has arrived, and some after the cursor has been stored.
      long delayNanos = random.nextLong(random.nextBoolean() ? 3 * MILLI : 300 * MILLI);
      time.after(delayNanos, () -> ifIn(present, () -> strike(fault, target, present)));
    }
  }

  /** Storing or removing the summaries takes moments, so some of those writes attract a crash. */
  void onSummaryChanged(Machine machine) {
    boolean isNewBatch = summaryNanos != time.monotonicNanos();
    summaryNanos = time.monotonicNanos();
    if (!isNewBatch
        || !storm
        || !plan.has(Fault.CRASH)
        || !mayFail(machine)
        || random.nextInt(SUMMARIES_ONE_IN) > 0) {
      return;
    }
    long process = machine.starts();
    Runnable crash =
        () -> {
          if (machine.starts() == process && machine.isRunning()) {
            log.accept("crash at " + machine + ", as it stops or starts");
            counts.add(Fault.CRASH);
            calm.disturb(machine, 0);
            stop(Fault.CRASH, machine, random.nextLong(20, 500));
          }
        };
    int present = season;
    time.after(random.nextLong(random.nextBoolean() ? 1 : 20 * MILLI), () -> ifIn(present, crash));
  }

  private boolean mayFail(Machine machine) {
    return plan.victim() == TransactionPlans.ANY_NODE || plan.victim() == machine.index;
  }

  private void strike(Fault fault, int ofSeason) {
    Machine drawn = machines.get(random.nextInt(machines.size()));
    strike(
        fault,
        mayFail(drawn) || fault == Fault.MOVED ? drawn : machines.get(plan.victim()),
        ofSeason);
  }

  private void strike(Fault fault, Machine machine, int ofSeason) {
    Machine other = machines.get(random.nextInt(machines.size()));
    long longest = plan.transactions() && random.nextInt(3) == 0 ? 6_000 : 2_500;
    long lasts = random.nextInt(4) == 0 ? random.nextLong(20, 200) : random.nextLong(200, longest);
    switch (fault) {
      case SPLIT -> links.split();
      case CUT -> links.cutOff(machine);
      case ONE_WAY -> links.mute(machine, other);
      case BRIEF_STALLS, LONG_STALLS -> stalls.strike(machine);
      case SLOW_LINK -> links.slowDown(machine, other);
      case UNMERGED -> links.unmerge(machine, other);
      case SILENCED -> links.silence(machine);
      case SLOW_DISK -> {
        machine.disk.mood.commitNanos = random.nextLong(1, 40) * MILLI;
        machine.disk.mood.syncNanos = random.nextLong(5, 100) * MILLI;
        machine.ioDelayNanos = random.nextLong(5, 200) * MILLI;
      }
      case STALLED_DISK -> {
        machine.disk.mood.commitNanos = random.nextLong(100, 1_500) * MILLI;
        machine.ioDelayNanos = random.nextLong(500, 3_000) * MILLI;
      }
      case STALLED_ENGINE -> {
        machine.disk.isStalled = true;
        after(lasts, () -> ifIn(ofSeason, () -> machine.disk.isStalled = false));
      }
      case LOW_DISK -> {
        machine.isDiskLow = true;
        after(lasts, () -> ifIn(ofSeason, () -> machine.isDiskLow = false));
      }
      case FAILED_DISK -> machine.disk.mood.fails = true;
      case DAMAGED_FILE -> {
        if (!machine.takesRequests() || machine.disk.isDamaged()) {
          return;
        }
        machine.disk.damage();
      }
      case PAUSE -> {
        if (!machine.isRunning() || (plan.isMild() && isAnyPaused())) {
          return;
        }
        if (plan.isMild() && random.nextInt(4) > 0) {
          pauseUntilMissed(machine);
          return;
        }
        after(lasts, injector.begin(Outage.FREEZE, someProcessesOf(machine)));
      }
      case CLOCK_JUMP ->
          machine.clock.jumpTo(random.nextLong(-MAX_OFFSET_MILLIS, MAX_OFFSET_MILLIS));
      case MOVED -> {
        if (!administrator.act(machine)) {
          return;
        }
      }
      case CRASH_MANY, CRASH_ALL -> {
        for (Machine one : machines) {
          if (fault == Fault.CRASH_ALL
              || one == machine
              || one == other
              || random.nextInt(4) == 0) {
            calm.disturb(one, 0);
            stop(Fault.CRASH, one, lasts + random.nextLong(MAX_BOOT_MILLIS));
          }
        }
      }
      case KILL, CRASH, LOST_DISK, OLD_COPY, CLEAN_STOP -> {
        if (!machine.takesRequests() || (fault == Fault.LOST_DISK && isTheRing(machine))) {
          return;
        }
        stop(fault, machine, lasts);
      }
      default -> throw new AssertionError(fault);
    }
    counts.add(fault);
    switch (fault) {
      case SLOW_DISK, STALLED_DISK -> calm.begin(fault, Way.at(machine));
      case SPLIT, CUT, ONE_WAY, UNMERGED, SILENCED, SLOW_LINK, BRIEF_STALLS, LONG_STALLS -> {
        // These have recorded which links or nodes they hit.
      }
      case MOVED -> {
        // Nothing is wrong.
      }
      case STALLED_ENGINE, LOW_DISK, PAUSE ->
          calm.disturb(machine, lasts * MILLI + feltNanos(fault));
      default -> calm.disturb(machine, 0);
    }
    log.accept(fault.label() + " at " + machine + ", " + lasts + " ms");
    if (OF_LINKS.contains(fault)) {
      after(lasts, () -> ifIn(ofSeason, this::reconnect));
    }
  }

  /**
   * Whether nobody else can tell who is in the ring. Where newcomers wait, the seeds form no other
   * one.
   */
  private boolean isTheRing(Machine machine) {
    return plan.spares() > 0
        && machines.stream().noneMatch(other -> other != machine && other.isMember());
  }

  /** As the manual says: seeds that are all empty would found another cluster. */
  private void pointAtSurvivors() {
    List<Machine> founders = machines.subList(0, plan.nodes());
    if (founders.stream().noneMatch(Machine::isMember)) {
      machines.stream()
          .filter(Machine::isMember)
          .forEach(member -> founders.forEach(founder -> founder.addSeed(member.address())));
    }
  }

  private void onStall(Machine machine, long millis) {
    log.accept(machine + " stalls, and wakes in " + millis + " ms");
    calm.disturb(machine, millis * MILLI + feltNanos(Fault.BRIEF_STALLS));
  }

  /** Within moments, so that what the victim has just sent may still arrive. */
  private void failSoon(Fault failure) {
    int present = season;
    after(random.nextLong(10), () -> ifIn(present, () -> strike(failure, present)));
  }

  private boolean isAnyPaused() {
    return machines.stream().anyMatch(Machine::isPaused);
  }

  /** What is done without a process that stands still it is not told before it wakes. */
  private void pauseUntilMissed(Machine machine) {
    counts.add(Fault.PAUSE);
    log.accept(Fault.PAUSE.label() + " at " + machine + ", until it is missed");
    calm.begin(Fault.PAUSE, Way.at(machine));
    machine.pause();
    awaitMissed(machine, machine.starts());
  }

  private void awaitMissed(Machine machine, long process) {
    if (machine.starts() != process || !machine.isPaused()) {
      return;
    }
    if (machines.stream().anyMatch(other -> other != machine && other.sees(machine))) {
      after(LOOK_MILLIS, () -> awaitMissed(machine, process));
      return;
    }
    watcher.onMissed(machine);
    after(
        random.nextLong(1, LONGEST_MISSED_MILLIS),
        () -> {
          if (machine.starts() == process && machine.isPaused()) {
            machine.resume();
            calm.end(Fault.PAUSE, 0);
            watcher.onResumed(machine);
          }
        });
  }

  private void after(long millis, Runnable task) {
    time.after(millis * MILLI, task);
  }

  private void stop(Fault fault, Machine machine, long lasts) {
    List<SimulatedMachine<?>> victims =
        switch (fault) {
          case KILL -> someProcessesOf(machine);
          case CRASH -> injector.machineOf(machine);
          default -> List.of(machine);
        };
    if (victims.stream().anyMatch(node -> node instanceof Gateway && node.isRunning())) {
      counts.add(Fault.GATEWAY_DIED);
    }
    log.accept(victims + " go down");
    switch (fault) {
      case KILL -> injector.begin(Outage.KILL, victims);
      case CRASH -> injector.begin(Outage.POWER_LOSS, victims);
      case CLEAN_STOP -> machine.stop();
      case LOST_DISK -> {
        machine.kill();
        machine.loseDisk();
        pointAtSurvivors();
      }
      default -> {
        if (machine.copy == null || random.nextBoolean()) {
          machine.copy = machine.disk.copy();
        }
        if (random.nextBoolean()) {
          LoggedDisk.Copy old = machine.copy;
          machine.kill();
          machine.restore(old);
        } else {
          machine.kill();
        }
      }
    }
    victims.forEach(node -> startLater(node, lasts));
  }

  /** On a machine with a gateway, half of the faults strike both processes, and the rest one. */
  private List<SimulatedMachine<?>> someProcessesOf(Machine machine) {
    List<SimulatedMachine<?>> all = injector.machineOf(machine);
    return all.size() == 1 || random.nextBoolean()
        ? all
        : List.of(all.get(random.nextInt(all.size())));
  }

  /** An operator kills a process, and starts the next one after a while. */
  void restart(Machine machine, long millis) {
    calm.disturb(machine, 0);
    machine.kill();
    startLater(machine, millis);
  }

  /** The disk has failed under a process, which has stopped itself. */
  void onDiskFailed(Machine machine) {
    calm.disturb(machine, 0);
    log.accept("the disk of " + machine + " fails under it");
    machine.kill();
    startLater(machine, random.nextLong(100, 1_000));
  }

  private void startLater(SimulatedMachine<?> machine, long millis) {
    long process = machine.starts();
    after(
        millis,
        () -> {
          if (machine.starts() != process) {
            return;
          }
          if (machine.isRunning()) {
            startLater(machine, 100);
          } else if (machine instanceof Machine member) {
            start(member);
          } else {
            log.accept(machine + " starts");
            machine.start();
          }
        });
  }

  private void start(Machine machine) {
    log.accept(machine + " starts");
    try {
      machine.start();
    } catch (StartRefusedException tooOld) {
      log.accept(machine + " gets an empty disk: " + tooOld.getMessage());
      counts.add(Fault.LOST_DISK);
      machine.loseDisk();
      pointAtSurvivors();
      machine.start();
    }
    watcher.onReturned(machine);
  }

  /** Connections only: the weather stays as it is. */
  private void reconnect() {
    network.heal();
    network.setWeather(weather);
    links.speedUp();
    for (Fault fault : OF_LINKS) {
      calm.end(fault, feltNanos(fault));
    }
  }
}
