package io.cartwheel.conformance.sites;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.injection.LinkProxy;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Measures latency and lag at a fixed rate; only with {@code -Dsites.seconds=10}, on a quiet
 * machine.
 */
@Tag("long")
@Tag("bench")
@EnabledIfSystemProperty(named = "sites.seconds", matches = "\\d+")
class SitesSpeedTest {
  private static final int SECONDS = Integer.getInteger("sites.seconds", 0);
  private static final int WRITES_PER_SECOND = 500;

  @Test
  void link_addsLittleLatency_andLittleLag() throws Exception {
    try (DistantSite east = new DistantSite("east", node -> {});
        DistantSite west = new DistantSite("west", node -> {})) {
      west.join(east);
      medianMicros(east, 3 * SECONDS);
      long linked = medianMicros(east, SECONDS);
      FutureTask<Long> load = new FutureTask<>(() -> medianMicros(east, 3 * SECONDS));
      LinkProxy.start("load", load);
      List<Long> lags = lagsMillis(east, west, load);
      // Last, so that the baseline is at least as warm.
      assertEquals("+OK", east.ask("RING", "SITE", "REMOVE", "west", "FORCE"));
      west.cluster.nodes().forEach(TestNode::kill);
      long alone = medianMicros(east, SECONDS);

      long p99 = lags.get(lags.size() * 99 / 100);
      System.out.printf(
          "median SET: %d us linked, %d us unlinked; lag of %d writes: median %d ms, p99 %d ms%n",
          linked, alone, lags.size(), lags.get(lags.size() / 2), p99);
      assertTrue(linked <= 1.2 * alone, "latency");
      assertTrue(p99 < DistantSite.ROUND_TRIP_MILLIS + 100, "lag");
    }
  }

  private static long medianMicros(DistantSite site, int seconds) throws IOException {
    long[] nanos = new long[seconds * WRITES_PER_SECOND];
    try (RawClient client = site.connect(0)) {
      long start = System.nanoTime();
      for (int i = 0; i < nanos.length; i++) {
        LockSupport.parkNanos(start + i * 1_000_000_000L / WRITES_PER_SECOND - System.nanoTime());
        long sent = System.nanoTime();
        assertEquals("+OK", client.ask("SET", "key:" + i, "v".repeat(100)));
        nanos[i] = System.nanoTime() - sent;
      }
    }
    Arrays.sort(nanos);
    return nanos[nanos.length / 2] / 1_000;
  }

  /** From the acknowledgement at one site to the first read that shows it at the other; sorted. */
  private static List<Long> lagsMillis(DistantSite from, DistantSite to, FutureTask<Long> load)
      throws Exception {
    List<Long> lags = new ArrayList<>();
    try (RawClient writer = from.connect(1);
        RawClient reader = to.connect(1)) {
      while (!load.isDone()) {
        String key = "probe:" + lags.size();
        assertEquals("+OK", writer.ask("SET", key, "v"));
        long written = System.nanoTime();
        while (!reader.ask("EXISTS", key).equals(":1") && !load.isDone()) {
          LockSupport.parkNanos(2_000_000);
        }
        lags.add((System.nanoTime() - written) / 1_000_000);
      }
    }
    load.get();
    Collections.sort(lags);
    return lags;
  }
}
