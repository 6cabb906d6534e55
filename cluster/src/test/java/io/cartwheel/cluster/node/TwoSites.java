package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** For tests that begin with two linked sites. */
abstract class TwoSites {
  @TempDir Path directory;
  SimulatedSites sites;
  SimulatedCluster east;
  SimulatedCluster west;

  @BeforeEach
  void prepare() {
    sites = new SimulatedSites(directory, 1);
  }

  /** Returns after the repairs with which a link begins. */
  void link(int size) {
    east = sites.add(size, 1);
    west = sites.add(size, 2);
    sites.sync();
    pass(SimulatedSites.FLOOR_MILLIS);
  }

  void pass(long millis) {
    east.time.advanceMillis(millis);
  }

  void reunite() {
    sites.heal();
    sites.sync();
  }

  void assertEverywhere(String key, String... values) {
    sites.all.forEach(site -> assertEquals(List.of(values), site.values(0, key), site.siteName));
  }

  @AfterEach
  void stop() {
    sites.close();
  }

  void setOption(SimulatedCluster site, String prefix, String name, String value) {
    assertNull(
        site.<String>call(
            done -> SimulatedSites.setOption(site, prefix, name, value, done), "KEYSPACE"));
    pass(5_000);
  }

  static void awaitRefusal(SimulatedCluster site, String reason) {
    site.awaitLasting(
        () -> SimulatedSites.admin(site).status().refusals().toString().contains(reason), reason);
  }
}
