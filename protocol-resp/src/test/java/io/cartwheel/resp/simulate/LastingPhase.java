package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.eviction.EvictionMetrics;
import io.cartwheel.cluster.kit.LastingFault;
import io.cartwheel.cluster.node.ProgressOracle;
import io.cartwheel.cluster.node.admin.RingView;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The last phase of a run: one node of any site gets a {@link LastingFault}, which never ends. The
 * other nodes must serve, become equal, expire, evict and feed the other site.
 */
@NullMarked
final class LastingPhase {
  private static final int CLIENTS = 16;
  private static final int CLIENT_GAP_MILLIS = 400;
  private static final int CACHE_BYTES = 800;
  private static final int SITE_WAIT_MILLIS = 30_000;

  private final Simulation first;
  private final SplittableRandom random;
  private final LastingFault fault;
  private final Simulation struck;
  private final SimulatedNode victim;

  private LastingPhase(Simulation first) {
    this.first = first;
    this.random = LastingFault.randomFor(first.setup.seed());
    this.fault = any(LastingFault.possible(first.sites.size() > 1));
    this.struck = any(first.sites);
    this.victim = any(struck.nodes);
  }

  /** Once all sites have recovered, and the workloads have judged. */
  static void run(Simulation first) {
    LastingPhase phase = new LastingPhase(first);
    try {
      phase.prepare();
      phase.inject();
      phase.serve();
      phase.demandProgress();
    } catch (AssertionError broken) {
      throw new AssertionError(
          "with lasting %s at %s: %s"
              .formatted(phase.fault.label(), phase.victim, broken.getMessage()),
          broken);
    }
  }

  private void prepare() {
    first.sites.forEach(Simulation::expectLastingFault);
    if (!victim.disk.isVolatile()) {
      victim.kill();
      victim.makeDiskFallible();
      victim.start();
      struck.awaitConvergence();
    }
    for (Simulation site : first.sites) {
      restoreQuorums(site);
      site.setKeyspace(
          LastingClient.CACHE,
          "CONSISTENCY",
          "eventual",
          "CONFLICTS",
          "newest",
          "MAX-SIZE",
          CACHE_BYTES);
    }
    demand(oracle()::replicaOutOfSync);
  }

  /** With N = R = 2, which the operator may have left, a scan needs every owner. */
  static void restoreQuorums(Simulation site) {
    if (site.setup.hasAny(Fault.KEYSPACES)) {
      site.setKeyspace(SessionWorkload.SESSIONS, "N", 3, "R", 2, "W", 2);
    }
  }

  private void inject() {
    first.log(() -> fault.label() + " lasts at " + victim);
    first.count("lasting " + fault.label());
    if (fault == LastingFault.ONE_WAY_LINK || fault == LastingFault.SHORT_PAUSES) {
      boolean isOfLinks = fault == LastingFault.ONE_WAY_LINK;
      struck
          .timeline
          .open(isOfLinks ? Fault.ONE_WAY : Fault.PAUSE)
          .hit(List.of(victim), isOfLinks ? healthy(struck) : List.of());
    } else if (fault == LastingFault.STALLED_DISK) {
      // A workload can still have a command at the victim. reference/failures.md: "A write that is
      // under way as it stalls can end in doubt".
      struck.timeline.open(Fault.LOW_DISK).hit(List.of(victim));
    }
    List<SimulatedNode> remote =
        first.sites.stream()
            .filter(site -> site != struck)
            .flatMap(site -> site.nodes.stream())
            .toList();
    fault.begin(new LastingFault.Target(victim, healthy(struck), remote), first.network, random);
  }

  private void serve() {
    long faultNanos = first.time.monotonicNanos();
    boolean isIntermittent = fault == LastingFault.SHORT_PAUSES;
    List<LastingClient> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(
          new LastingClient(
              connect(any(first.writableSites())), "c" + i, isIntermittent, faultNanos));
      clients.get(i).start();
      first.time.advanceMillis(CLIENT_GAP_MILLIS);
    }
    first.await("reply to every command", () -> clients.stream().allMatch(LastingClient::isDone));
  }

  private void demandProgress() {
    ProgressOracle oracle = oracle();
    demand(oracle::undeliveredHint);
    demand(oracle::difference);
    for (Simulation site : first.sites) {
      if (first.sites.size() > 1) {
        Call wait = query(site, "RING", "SITE", "WAIT", 1, SITE_WAIT_MILLIS);
        if (!wait.texts().equals(List.of("1"))) {
          throw new AssertionError(wait + " at " + site.nodes);
        }
      }
      demand(() -> overfullCache(site));
      demand(() -> wrongKeys(site, "lasting:*:string", CLIENTS));
      demand(() -> wrongKeys(site, "lasting:*:expiring", 0));
    }
    if (LastingFault.awaitsWarnings(random)) {
      demand(oracle::unreportedHints);
    }
    for (SimulatedNode node : healthy(struck)) {
      RingView ring = node.process().node().ring();
      demand(() -> ring.state().unreadyReason());
    }
  }

  private @Nullable String overfullCache(Simulation site) {
    return healthy(site).stream()
        .filter(node -> node.gauge(EvictionMetrics.name(LastingClient.CACHE, "size")) > CACHE_BYTES)
        .map(node -> "the cache at " + node + " exceeds its limit")
        .findFirst()
        .orElse(null);
  }

  private @Nullable String wrongKeys(Simulation site, String pattern, int count) {
    Call keys = query(site, "KEYS", pattern);
    return keys.texts().size() == count ? null : keys + " at " + site.nodes;
  }

  /** Lets time pass until nothing is outstanding. */
  private void demand(Supplier<@Nullable String> outstanding) {
    first.await(() -> "progress (" + outstanding.get() + ")", () -> outstanding.get() == null);
  }

  private ProgressOracle oracle() {
    return new ProgressOracle(
        healthy(struck).stream().map(node -> node.process().node()).toList(),
        victim.process().node());
  }

  private Call query(Simulation site, Object... words) {
    return site.query(connect(site), List.of(new Call(words)));
  }

  private Connection connect(Simulation site) {
    return new Connection(site, any(healthy(site)), LastingClient.DATABASE);
  }

  private List<SimulatedNode> healthy(Simulation site) {
    return site.nodes.stream().filter(node -> node != victim).toList();
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
