package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.node.SimulatedSites.admin;
import static io.cartwheel.cluster.node.SimulatedSites.machines;
import static io.cartwheel.cluster.node.SimulatedSites.running;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.message.SiteMessages;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.site.Site;
import io.cartwheel.cluster.site.SiteAdmin;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * One seed: two or three clusters with {@link SiteClients}, a {@link CarelessOperator}, cuts and
 * restarts.
 */
final class OperatedSitesRun {
  private static final int STEPS = 200;

  /** Only production writes this key, so a cluster that stores it has been linked. */
  private static final String MARKER = "marker";

  private final SimulatedSites sites;
  private final SplittableRandom random;
  private final CarelessOperator operator;
  private final SiteClients clients;

  OperatedSitesRun(SimulatedSites sites, long seed) {
    this.sites = sites;
    this.random = new SplittableRandom(seed);
    this.operator = new CarelessOperator(sites, random.split(), OperatedSitesRun::isMember);
    this.clients = new SiteClients(sites, random.split(), operator);
  }

  private static boolean isMember(SimulatedCluster site) {
    return SiteClients.stores(site, MARKER);
  }

  void run() {
    start();
    try {
      for (int step = 0; step < STEPS; step++) {
        step(step);
      }
      check();
    } catch (AssertionError e) {
      String states =
          sites.all.stream().map(site -> "\n" + admin(site).status()).collect(Collectors.joining());
      throw new AssertionError(e.getMessage() + "\n" + operator + states, e);
    }
  }

  private void start() {
    sites.oneWayMillis = random.nextInt(1, 80);
    // Tombstones of a trial run are still there when the operator links its cluster.
    sites.graceMillis = 60_000;
    SimulatedCluster production = sites.add(size(), random.nextInt(1, 3));
    assertNull(production.set(0, MARKER, "1").failure());
    clients.fill(production);
    if (random.nextInt(3) > 0) {
      sites.add(size(), 1);
    }
    switch (random.nextInt(6)) {
      case 0 -> clients.rehearse(sites.start(size(), 1));
      case 1, 2 -> sites.start(size(), 1);
      default -> sites.add(size(), 1);
    }
  }

  private int size() {
    return random.nextInt(3) == 0 ? 3 : 1;
  }

  private <T> T any(List<T> some) {
    return some.get(random.nextInt(some.size()));
  }

  private void step(int step) {
    if (random.nextInt(12) == 0) {
      fault(any(sites.all));
    }
    if (random.nextInt(8) == 0) {
      operator.act();
    }
    SimulatedCluster site = any(sites.all);
    Machine at = any(running(site).toList());
    if (isMember(site)) {
      clients.request(site, at, step);
    } else if (operator.hasJoined()) {
      clients.stray(at);
    }
    site.time.advanceMillis(random.nextInt(50) == 0 ? 1_000 : random.nextInt(60));
  }

  private void fault(SimulatedCluster site) {
    switch (random.nextInt(8)) {
      case 0, 1, 2 -> SimulatedSites.cut(site, any(sites.all));
      case 3 -> {
        restart(site);
        any(machines(site).toList()).kill();
        if (site.size() == 1) {
          restart(site);
        }
      }
      case 4 ->
          sites.isLost = message -> message instanceof SiteMessages.Ship && random.nextInt(8) == 0;
      default -> {
        sites.heal();
        restart(site);
      }
    }
  }

  private static void restart(SimulatedCluster site) {
    machines(site).filter(node -> !node.isRunning()).forEach(Machine::start);
  }

  private void check() {
    SimulatedCluster first = sites.all.get(0);
    sites.heal();
    sites.all.forEach(OperatedSitesRun::restart);
    first.time.advanceMillis(1_000);
    operator.undoKeyspaceChanges();
    first.time.advanceMillis(1_000);
    first.awaitLasting(this::isSettled, "end of joins, removals and moves");
    List<SimulatedCluster> staying = staying();
    for (SimulatedCluster site : staying) {
      assertNull(site.set(0, "probe", "1").failure());
      assertTrue(
          SimulatedSites.await(site, staying.size() - 1, 30_000) >= staying.size() - 1,
          "replication has stopped");
    }
    clients.check(staying);
  }

  private List<SimulatedCluster> staying() {
    return sites.all.stream()
        .filter(site -> isMember(site) && (!operator.hasRemoved(site) || isActive(site)))
        .toList();
  }

  private boolean isActive(SimulatedCluster site) {
    Site.State state = admin(site).status().state();
    return state == Site.State.ACTIVE || (state == null && site == sites.all.get(0));
  }

  private boolean isSettled() {
    List<SimulatedCluster> staying = staying();
    for (SimulatedCluster site : staying) {
      SiteAdmin.Status status = admin(site).status();
      // A cluster that was added, but may not join, stays listed.
      List<Site.State> others =
          status.links().stream()
              .filter(link -> link.site().state() != Site.State.JOINING || link.nodes() > 0)
              .map(link -> link.site().state())
              .toList();
      if (!isActive(site)
          || !others.equals(Collections.nCopies(staying.size() - 1, Site.State.ACTIVE))
          || status.homes().stream().anyMatch(home -> home.nextSite() != null)) {
        return false;
      }
    }
    return !staying.isEmpty();
  }
}
