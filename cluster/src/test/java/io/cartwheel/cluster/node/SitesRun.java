package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.node.SimulatedSites.admin;
import static io.cartwheel.cluster.node.SimulatedSites.machines;
import static io.cartwheel.cluster.node.SimulatedSites.running;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.kit.ClockFaults;
import io.cartwheel.cluster.kit.LastingFault;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.SiteMessages;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.node.admin.RingAdmin;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowNews;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * One seed: two or three sites under load and faults, the checks of what they hold, and a {@link
 * SitesLastingPhase}.
 */
final class SitesRun {
  private static final int STEPS = 80;
  private static final List<String> CARTS = List.of("cart:a", "cart:b", "cart:c");

  private record Item(String cart, int field) {}

  private final SimulatedSites sites;
  private final SplittableRandom random;
  private final boolean hasWrongClocks;
  private final List<Item> added = new ArrayList<>();
  private final List<Item> removed = new ArrayList<>();
  private final Map<SimulatedCluster, List<String>> acknowledgedKeys = new HashMap<>();

  /** Keys that all sites have had, and whose deletion was acknowledged. */
  private final List<String> deleted = new ArrayList<>();

  /** Increment k adds 4^k, so the counter's digits tell how often it has each. */
  private long begunIncrements;

  private long acknowledgedIncrements;

  SitesRun(SimulatedSites sites, long seed) {
    this.sites = sites;
    this.random = new SplittableRandom(seed);
    this.hasWrongClocks = ClockFaults.areIn(seed);
  }

  void run() {
    sites.oneWayMillis = random.nextInt(1, 120);
    sites.antiEntropyMillis = 2_000;
    for (int left = random.nextInt(2, 4); left > 0; left--) {
      acknowledgedKeys.put(
          sites.add(random.nextInt(3) == 0 ? 1 : 3, random.nextInt(1, 3)), new ArrayList<>());
    }
    SimulatedCluster first = sites.all.get(0);
    for (int i = 0; i < STEPS / 8; i++) {
      assertNull(first.set(0, "session:" + i, "in").failure());
      sites.write(first, CARTS.get(0), SimulatedSites.put(-1 - i));
    }
    sites.sync();
    List<ClockFaults> clocks =
        hasWrongClocks ? sites.all.stream().map(SitesRun::clockFaults).toList() : List.of();
    clocks.forEach(faults -> faults.begin(true));
    for (int step = 0; step < STEPS; step++) {
      SimulatedCluster site = any(sites.all);
      if (random.nextInt(6) == 0) {
        fault(site);
      }
      if (running(site).findAny().isPresent()) {
        request(site, any(running(site).toList()), step);
      }
      first.time.advanceMillis(random.nextInt(40) == 0 ? 3_000 : random.nextInt(60));
    }
    sites.heal();
    sites.all.forEach(SitesRun::restart);
    clocks.forEach(ClockFaults::end);
    check(first);
    runLastingFault(first);
  }

  private void runLastingFault(SimulatedCluster first) {
    sites.onCrossing = message -> {};
    if (sites.all.stream().allMatch(site -> site.size() == 1)) {
      sites.add(3, 1);
    }
    SimulatedCluster impaired = any(sites.all.stream().filter(site -> site.size() > 1).toList());
    new SitesLastingPhase(sites, impaired, random.split()).run(any(LastingFault.possible(true)));
    sites.sync();
    first.awaitLasting(this::haveEqualRows, "convergence after the lasting fault");
    sites.all.forEach(this::checkContents);
  }

  private static ClockFaults clockFaults(SimulatedCluster site) {
    List<SimulatedCluster.Machine> hosts = machines(site).toList();
    return new ClockFaults(site.time, hosts, line -> {}, node -> {});
  }

  private <T> T any(List<T> some) {
    return some.get(random.nextInt(some.size()));
  }

  private static void restart(SimulatedCluster site) {
    machines(site).filter(node -> !node.isRunning()).forEach(Machine::start);
  }

  private void fault(SimulatedCluster site) {
    Machine node = any(machines(site).toList());
    Machine remote = any(machines(any(sites.all)).toList());
    switch (random.nextInt(10)) {
      case 0 -> SimulatedSites.cut(site, any(sites.all));
      case 1 -> site.network.mute(node.siteAddress(), remote.siteAddress());
      case 2 -> site.network.cut(node.address(), any(machines(site).toList()).address());
      case 3 -> {
        restart(site);
        node.kill();
      }
      case 4 -> node.aheadMillis = hasWrongClocks ? 0 : random.nextInt(-3_000, 3_000);
      case 5 -> {
        sites.isLost = message -> random.nextInt(30) == 0;
        sites.isDoubled = message -> message instanceof SiteMessages.Ship && random.nextInt(5) == 0;
      }
      case 6 -> grow(site);
      default -> {
        sites.heal();
        restart(site);
      }
    }
  }

  /** A fourth node joins, so partitions move. */
  private void grow(SimulatedCluster site) {
    if (site.size() != 3 || !site.machine(0).isRunning()) {
      return;
    }
    Machine joining = site.add();
    joining.watchDiskSpace();
    joining.start();
    RingAdmin ring = site.machine(0).node.ring().admin();
    site.awaitLasting(() -> ring.seats().size() == 4, "new node");
    site.call(
        done ->
            ring.say(
                ring.seats().get(3).plan(MemberState.Status.MEMBER, 1),
                () -> ring.commit(() -> done.accept(true))),
        "commit");
  }

  private void request(SimulatedCluster site, Machine at, int step) {
    int old = step / 8;
    switch (random.nextInt(7)) {
      case 0 -> {
        long amount = 1L << (2 * Long.bitCount(begunIncrements));
        begunIncrements |= amount;
        write(
            at,
            List.of("counter"),
            SimulatedSites.increment(amount),
            () -> acknowledgedIncrements |= amount);
      }
      case 1 -> {
        List<String> carts = random.nextBoolean() ? CARTS : List.of(any(CARTS));
        write(
            at,
            carts,
            SimulatedSites.put(step),
            () -> carts.forEach(cart -> added.add(new Item(cart, step))));
      }
      case 2 ->
          write(
              at,
              CARTS.subList(0, 1),
              SimulatedSites.remove(-1 - old),
              () -> removed.add(new Item(CARTS.get(0), -1 - old)));
      case 3 ->
          write(at, List.of("session:" + old), Draft::delete, () -> deleted.add("session:" + old));
      case 4 ->
          write(
              at,
              List.of("contended"),
              random.nextBoolean() ? Draft::delete : SimulatedSites.put(step),
              () -> {});
      default -> {
        List<String> keys = List.of("a" + step, "b" + step).subList(0, random.nextInt(1, 3));
        write(
            at,
            keys,
            SimulatedSites.increment(1),
            () -> {
              acknowledgedKeys.get(site).addAll(keys);
              checkWait(site);
            });
      }
    }
  }

  private void write(
      Machine at, List<String> keys, Consumer<Draft> command, Runnable acknowledged) {
    sites.begin(
        at,
        keys,
        command,
        result -> {
          if (result.failure() == null) {
            acknowledged.run();
          }
        });
  }

  /** What a wait confirms is on disks of that many other sites at that very moment. */
  private void checkWait(SimulatedCluster site) {
    List<String> keys = List.copyOf(acknowledgedKeys.get(site));
    admin(site)
        .await(
            random.nextInt(1, sites.all.size()),
            10_000,
            confirmed -> {
              for (String key : keys) {
                long holders =
                    sites.all.stream()
                        .filter(other ->
                            other != site
                                && machines(other).anyMatch(node -> !node.row(key).isEmpty()))
                        .count();
                assertTrue(
                    holders >= confirmed,
                    key + " of " + site.siteName + " is confirmed, but missing");
              }
            });
  }

  private void check(SimulatedCluster first) {
    first.time.advanceMillis(2_000);
    sites.sync();
    List<Machine> nodes = sites.all.stream().flatMap(SimulatedSites::machines).toList();
    first.awaitLasting(
        () ->
            deleted.stream()
                .allMatch(key -> nodes.stream().allMatch(node -> node.row(key).isEmpty())),
        "purge");
    first.awaitLasting(this::haveEqualRows, "convergence");
    first.awaitLasting(
        () ->
            CARTS.stream()
                .allMatch(cart -> nodes.stream().allMatch(node -> node.row(cart).count() <= 1)),
        "settled heads");
    sites.all.forEach(this::checkContents);
    sites.sync();
    sites.onCrossing =
        message ->
            assertFalse(
                message instanceof SiteMessages.Ship ship
                    && ship.rows().stream()
                        .anyMatch(row ->
                            RowNews.hasValueBeside(row.row(), Row.EMPTY)
                                || (row.entry() instanceof Key
                                    && CARTS.contains(TestUpdates.text(row.entry().key())))),
                "reading sends rows");
    sites.all.forEach(this::checkContents);
    first.time.advanceMillis(500);
  }

  private boolean haveEqualRows() {
    return IntStream.range(0, sites.partitions)
        .allMatch(p ->
            sites.all.stream()
                    .flatMap(SimulatedSites::machines)
                    .filter(node ->
                        node.node.ring().ownership() != null
                            && node.node.ring().ownership().of(p).ownPlace() >= 0)
                    .mapToLong(node -> NodeProbe.roots(node.node).root(p, 1))
                    .distinct()
                    .count()
                == 1);
  }

  private void checkContents(SimulatedCluster site) {
    long counter = sites.show(site, "counter", SimulatedSites::number);
    assertEquals(acknowledgedIncrements, counter & acknowledgedIncrements, "lost increments");
    assertEquals(0, counter & ~begunIncrements, "doubled increments");
    added.forEach(item -> assertTrue(holds(site, item), item + " is lost"));
    removed.forEach(item -> assertFalse(holds(site, item), item + " has returned"));
    deleted.forEach(key -> assertEquals(List.of(), site.values(0, key), key + " has returned"));
  }

  private boolean holds(SimulatedCluster site, Item item) {
    return sites.show(
        site,
        item.cart,
        cart -> OneCollection.fields(cart).get(OneCollection.name(item.field)) != null);
  }
}
