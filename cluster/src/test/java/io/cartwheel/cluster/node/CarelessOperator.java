package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.node.SimulatedSites.admin;
import static io.cartwheel.cluster.node.SimulatedSites.machines;

import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.KeyspaceOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Sends site and keyspace commands without FORCE: at the wrong site, in the wrong order, repeated
 * and undone. It waits for no answer. The first cluster is production, and never gets a limit.
 */
final class CarelessOperator {
  private final SimulatedSites sites;
  private final SplittableRandom random;
  private final Predicate<SimulatedCluster> isMember;
  private final Set<String> removed = new TreeSet<>();
  private final List<String> log = new ArrayList<>();
  private boolean hasRemovedHome;
  private boolean hasJoined;

  /**
   * @param isMember whether a cluster has become one of production's sites
   */
  CarelessOperator(
      SimulatedSites sites, SplittableRandom random, Predicate<SimulatedCluster> isMember) {
    this.sites = sites;
    this.random = random;
    this.isMember = isMember;
  }

  /** Whether one of production's sites was told to remove this one. */
  boolean hasRemoved(SimulatedCluster site) {
    return removed.contains(site.siteName);
  }

  boolean hasRemovedHome() {
    return hasRemovedHome;
  }

  boolean hasJoined() {
    return hasJoined;
  }

  void act() {
    SimulatedCluster at = anySite();
    SimulatedCluster other = anySite();
    SimulatedCluster first = sites.all.get(0);
    SimulatedCluster last = sites.all.get(sites.all.size() - 1);
    switch (random.nextInt(12)) {
      case 0 -> add(at, other);
      case 1 -> join(at, other);
      case 2, 3 -> {
        add(first, last);
        join(last, first);
      }
      case 4 -> {
        if (!isMember.test(at) || !isMember.test(other) || random.nextInt(3) == 0) {
          remove(at, other);
        }
      }
      case 5 -> home(at, random.nextInt(6) == 0 ? null : other.siteName);
      case 6, 7 -> sites.all.forEach(site -> home(site, other.siteName));
      case 8 ->
          set(
              at,
              "queue:",
              KeyspaceOptions.CONSISTENCY,
              random.nextInt(3) == 0 ? "transactional" : "eventual");
      default ->
          set(
              at,
              "order:",
              KeyspaceOptions.MAX_SIZE,
              at == first || random.nextBoolean() ? "0" : "100");
    }
  }

  void undoKeyspaceChanges() {
    for (SimulatedCluster site : sites.all) {
      set(site, "order:", KeyspaceOptions.MAX_SIZE, "0");
      site.time.advanceMillis(100);
      set(site, "queue:", KeyspaceOptions.CONSISTENCY, "eventual");
    }
  }

  private SimulatedCluster anySite() {
    return sites.all.get(random.nextInt(sites.all.size()));
  }

  private static List<String> seedsOf(SimulatedCluster site) {
    return machines(site).map(Machine::siteAddress).toList();
  }

  private void add(SimulatedCluster at, SimulatedCluster added) {
    admin(at)
        .add(
            added.siteName,
            admin(added).status().id(),
            seedsOf(added),
            false,
            logged(at, "ADD " + added.siteName));
  }

  private void join(SimulatedCluster at, SimulatedCluster existing) {
    admin(at)
        .join(
            seedsOf(existing),
            false,
            logged(at, "JOIN " + existing.siteName)
                .andThen(refusal -> hasJoined |= refusal == null));
  }

  private void remove(SimulatedCluster at, SimulatedCluster site) {
    if (isMember.test(at) && at != site) {
      removed.add(site.siteName);
    }
    admin(at).remove(site.siteName, false, logged(at, "REMOVE " + site.siteName));
  }

  private void home(SimulatedCluster at, String name) {
    hasRemovedHome |= name == null && isMember.test(at);
    admin(at).moveHome(Database.ALL, "queue:", name, false, logged(at, "HOME " + name));
  }

  private void set(SimulatedCluster at, String prefix, String option, String value) {
    SimulatedSites.setOption(
        at, prefix, option, value, logged(at, prefix + " " + option + " " + value));
  }

  private Consumer<String> logged(SimulatedCluster at, String command) {
    int line = log.size();
    log.add(at.time.monotonicNanos() / 1_000_000 + " ms, " + at.siteName + ": " + command);
    return refusal -> log.set(line, log.get(line) + " -> " + (refusal == null ? "OK" : refusal));
  }

  @Override
  public String toString() {
    return String.join("\n", log);
  }
}
