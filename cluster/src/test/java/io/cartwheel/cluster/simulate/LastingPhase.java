package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.environment.DiskSpace;
import io.cartwheel.cluster.kit.LastingFault;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.node.ProgressOracle;
import io.cartwheel.cluster.node.admin.RingAdmin;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.state.Condition;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The last phase of a run: one node gets a {@link LastingFault}, and the others must make progress
 * while it stays. Work that needs the victim must either end or name it in a warning.
 */
@NullMarked
final class LastingPhase {
  /** The load outlasts the three seconds after which an engine counts as stalled. */
  private static final int STEPS = 16;

  private static final int STEP_MILLIS = 300;
  private static final int MISSED_WRITES = 6;
  private static final int MISSING_MILLIS = 1_200;

  /** Longer than a warning about work that makes no progress takes. */
  private static final int LIMIT_MILLIS = 180_000;

  private final Run run;
  private final VirtualNetwork network;
  private final Consumer<String> log;
  private final SplittableRandom random;
  private final LastingFault fault;
  private final Machine victim;
  private final List<Machine> healthy;
  private final LastingLoad load;

  /** For a cluster that has recovered, and has at least three members. */
  LastingPhase(Run run, VirtualNetwork network, Consumer<String> log) {
    this.run = run;
    this.network = network;
    this.log = log;
    this.random = LastingFault.randomFor(run.plan().seed());
    this.fault = any(LastingFault.possible(false));
    this.victim = any(run.ring().members());
    this.healthy = run.ring().members().stream().filter(machine -> machine != victim).toList();
    this.load = new LastingLoad(run, healthy, random.split());
  }

  void run() {
    try {
      prepare();
      log.accept(fault.label() + " lasts at " + victim);
      LastingFault.Target target = new LastingFault.Target(victim, healthy, List.of());
      Runnable end = fault.begin(target, network, random);
      demandProgress();
      if (LastingFault.awaitsWarnings(random)) {
        demandWarnings();
        log.accept(fault.label() + " ends");
        end.run();
        demandRecovery();
      }
    } catch (Violation broken) {
      throw new Violation(
          "with lasting " + fault.label() + " at " + victim + ": " + broken.getMessage());
    }
  }

  private void prepare() {
    run.machines().forEach(machine -> machine.readsTestUpdates = true);
    if (fault == LastingFault.FULL_DISK && victim.space == DiskSpace.AMPLE) {
      victim.watchDiskSpace();
      run.restart(victim, 1);
      run.await(run.ring()::allSeeEachOther, "restart");
    }
    load.changeKeyspaces(2);
    demand(() -> isChangingKeyspaces() ? "the keyspaces are still changing" : null);
    demand(oracle()::replicaOutOfSync);
    load.step();
    run.await(load::isIdle, "reply to every request");
  }

  private void demandProgress() {
    for (int i = 0; i < STEPS; i++) {
      load.step();
      run.advanceMillis(STEP_MILLIS);
    }
    run.await(load::isIdle, "reply to every request");
    demand(load::overfullCache);
    letOneMissWrites();
    ProgressOracle oracle = oracle();
    if (!renewsHints()) {
      demand(oracle::undeliveredHint);
    }
    demand(load::missingValue);
    demand(load::expiredValue);
    demand(oracle::difference);
    boolean mustSync =
        fault == LastingFault.FULL_DISK
            || (fault == LastingFault.STALLED_DISK && !mayHoldOnlyCopy());
    if (mustSync && !renewsHints()) {
      demand(oracle::replicaOutOfSync);
    }
  }

  /**
   * With W = 1, no replica can be sure of all writes without comparing its rows with the victim.
   */
  private boolean mayHoldOnlyCopy() {
    return admin().keyspaces().status().keyspaces().all().stream()
        .anyMatch(one -> one.w() == 1 && one.n() > 1);
  }

  /** After each hints.max-age a fallback offers its rows to all owners, which then sync anew. */
  private boolean renewsHints() {
    return run.plan().bounds().hintsMaxAgeMillis() < LIMIT_MILLIS;
  }

  /** Gives the healthy nodes work for each other: hints, or without them anti-entropy. */
  private void letOneMissWrites() {
    Machine missing = any(healthy);
    log.accept(missing + " misses writes");
    network.setWeather((from, to, message, nanos) -> {
      boolean isLost = to.equals(missing.address()) && message instanceof MergeMessages.Merge;
      return new VirtualNetwork.Passage(isLost ? List.of() : List.of(nanos), false);
    });
    for (int i = 0; i < MISSED_WRITES; i++) {
      load.tryWriteAt(any(healthy));
    }
    run.advanceMillis(MISSING_MILLIS);
    if (random.nextInt(3) == 0) {
      healthy.forEach(one -> one.node.ring().hints().drop(missing.node.ring().self(), count -> {}));
    }
    network.setWeather(VirtualNetwork.Weather.FAIR);
  }

  private void demandWarnings() {
    if (random.nextBoolean()) {
      load.changeKeyspaces(LastingLoad.COPIES);
      demandEndOrWarning(this::isChangingKeyspaces, Condition.KEYSPACES_WAITING);
    } else {
      raiseWeightOfVictim();
      demandEndOrWarning(() -> admin().progress().left() > 0, Condition.MOVES_WAITING);
    }
    demand(oracle()::unreportedHints);
    if (!renewsHints()) {
      demandEndOrWarning(() -> oracle().replicaOutOfSync() != null, Condition.REPAIR_WAITING);
    }
    if (run.plan().reaps()) {
      demandEndOrWarning(() -> load.tombstone() != null, Condition.PURGE_WAITING);
    }
  }

  private void raiseWeightOfVictim() {
    MemberState seat =
        admin().seats().stream()
            .filter(one -> one.name().equals(victim.node.ring().self()))
            .findFirst()
            .orElseThrow();
    admin()
        .say(
            seat.plan(MemberState.Status.MEMBER, 2 * seat.member().weight()),
            () -> admin().commit(() -> {}));
    run.advanceMillis(STEP_MILLIS);
  }

  private void demandRecovery() {
    demand(() -> run.ring().haveMovesEnded() ? null : "no end of the moves: " + run.ring().views());
    demand(() ->
        NodeProbe.treeDifference(run.ring().members().stream().map(one -> one.node).toList()));
    demand(load::missingValue);
    demand(oracle()::leftoverWarning);
  }

  private boolean isChangingKeyspaces() {
    return healthy.stream().anyMatch(one -> NodeProbe.keyspaceChange(one.node).isUnderWay());
  }

  private void demandEndOrWarning(BooleanSupplier isUnfinished, Condition warning) {
    demand(() -> isUnfinished.getAsBoolean() ? oracle().unreported(warning) : null);
  }

  /** Lets time pass until nothing is outstanding. */
  private void demand(Supplier<@Nullable String> outstanding) {
    for (int waited = 0; outstanding.get() != null; waited += STEP_MILLIS) {
      if (waited >= LIMIT_MILLIS) {
        throw new Violation(outstanding.get());
      }
      run.advanceMillis(STEP_MILLIS);
    }
  }

  private ProgressOracle oracle() {
    return new ProgressOracle(healthy.stream().map(machine -> machine.node).toList(), victim.node);
  }

  private RingAdmin admin() {
    return healthy.get(0).node.ring().admin();
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
