package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.node.SimulatedSites.admin;
import static io.cartwheel.cluster.node.SimulatedSites.machines;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.kit.LastingFault;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.site.SiteAdmin;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The phase of a run in which one node's fault stays. Clients keep writing at all healthy nodes,
 * and the sites must exchange those writes, confirm them, and move a home, before the fault ends.
 */
@NullMarked
final class SitesLastingPhase {
  /** Covers the detection of a stalled engine, and a feed's timeout. */
  private static final int ONSET_STEPS = 40;

  private static final int STEP_MILLIS = 200;
  private static final int WRITES_PER_SITE = 12;
  private static final int LIMIT_MILLIS = 20_000;

  private final SimulatedSites sites;
  private final SplittableRandom random;
  private final SimulatedCluster impaired;
  private final Machine victim;
  private final Map<SimulatedCluster, List<String>> acknowledged = new LinkedHashMap<>();
  private int writes;

  /**
   * @param impaired a site of three nodes or more
   */
  SitesLastingPhase(SimulatedSites sites, SimulatedCluster impaired, SplittableRandom random) {
    this.sites = sites;
    this.random = random;
    this.impaired = impaired;
    this.victim = impaired.machine(random.nextInt(impaired.size()));
    sites.all.forEach(site -> acknowledged.put(site, new ArrayList<>()));
  }

  void run(LastingFault fault) {
    Runnable end = sites.impair(impaired, victim, fault, random);
    try {
      for (int i = 0; i < ONSET_STEPS; i++) {
        step();
      }
      sites.all.forEach(this::writeAndDelete);
      sites.all.forEach(this::checkWait);
      sites.all.forEach(this::checkDeletion);
      checkHome();
    } catch (AssertionError e) {
      throw new AssertionError(fault.label() + " at " + victim.name() + ": " + e.getMessage(), e);
    }
    end.run();
  }

  private Machine healthyNode(SimulatedCluster site) {
    List<Machine> healthy = machines(site).filter(node -> node != victim).toList();
    return healthy.get(random.nextInt(healthy.size()));
  }

  private SiteAdmin healthyAdmin(SimulatedCluster site) {
    return healthyNode(site).node.ring().admin().sites();
  }

  /** The load never stops, so progress may not depend on a quiet moment. */
  private void step() {
    acknowledged.forEach((site, done) -> {
      List<String> keys = random.nextInt(4) == 0 ? List.of(newKey(), newKey()) : List.of(newKey());
      sites.begin(
          healthyNode(site),
          keys,
          SimulatedSites.increment(1),
          result -> done.addAll(result.failure() == null ? keys : List.of()));
    });
    impaired.time.advanceMillis(STEP_MILLIS);
  }

  private String newKey() {
    return "lasting:" + writes++;
  }

  private void stepUntil(BooleanSupplier condition, String what) {
    for (int waited = 0; !condition.getAsBoolean(); waited += STEP_MILLIS) {
      assertTrue(waited < LIMIT_MILLIS, "no " + what);
      step();
    }
  }

  private void writeAndDelete(SimulatedCluster site) {
    for (int i = 0; i < WRITES_PER_SITE; i++) {
      String key = newKey();
      assertNull(site.set(healthyNode(site).index, key, "1").failure(), key);
      acknowledged.get(site).add(key);
    }
    String doomed = doomedKey(site);
    assertNull(site.set(healthyNode(site).index, doomed, "1").failure(), doomed);
    stepUntil(
        () -> sites.all.stream().allMatch(other -> isStored(other, doomed)),
        "arrival of " + doomed);
    // A read-modify-write may fail if the victim coordinates it, so the client repeats it.
    stepUntil(
        () ->
            site.<Result<byte[]>>call(
                        done ->
                            sites.begin(healthyNode(site), List.of(doomed), Draft::delete, done),
                        "DEL")
                    .failure()
                == null,
        "deletion of " + doomed);
  }

  private static String doomedKey(SimulatedCluster site) {
    return "doomed:" + site.siteName;
  }

  private boolean isStored(SimulatedCluster site, String key) {
    return machines(site).anyMatch(node -> node != victim && !node.row(key).isEmpty());
  }

  /** What a wait confirms is on healthy disks of all other sites at that very moment. */
  private void checkWait(SimulatedCluster site) {
    List<String> keys = List.copyOf(acknowledged.get(site));
    int others = sites.all.size() - 1;
    AtomicBoolean isConfirmed = new AtomicBoolean();
    healthyAdmin(site)
        .await(
            others,
            LIMIT_MILLIS,
            confirmed -> {
              assertEquals(others, confirmed, "sites that " + site.siteName + " feeds");
              for (SimulatedCluster other : sites.all) {
                keys.forEach(key ->
                    assertTrue(
                        isStored(other, key),
                        key + " is confirmed, but missing at " + other.siteName));
              }
              isConfirmed.set(true);
            });
    stepUntil(isConfirmed::get, "confirmation for " + site.siteName);
  }

  private void checkDeletion(SimulatedCluster origin) {
    for (SimulatedCluster site : sites.all) {
      assertEquals(
          List.of(),
          site.values(healthyNode(site).index, doomedKey(origin)),
          doomedKey(origin) + " at " + site.siteName);
    }
  }

  /** A first home needs a barrier at every other site, and a write to the directory at each. */
  private void checkHome() {
    SimulatedCluster home = sites.all.get(random.nextInt(sites.all.size()));
    SiteAdmin admin = healthyAdmin(home);
    assertNull(
        home.<String>call(
            done -> admin.moveHome(Database.ALL, "queue:", home.siteName, false, done), "HOME"));
    stepUntil(() -> admin.status().homes().get(0).nextSite() == null, "home at " + home.siteName);
  }
}
