package io.cartwheel.conformance.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** This build takes over the linked sites of each {@link PreviousRelease} that has sites. */
@Tag("long")
@Tag("upgrade")
@Timeout(600)
class ReleaseSitesTest {
  @ParameterizedTest
  @EnumSource(value = PreviousRelease.class, from = "V1_1_0")
  void linkedSites_areUpgradedOneAfterTheOther_andKeepTheWritesInBetween(PreviousRelease release) {
    try (TestCluster first = TestCluster.prepare(1, KillTest.PATIENT);
        TestCluster second = TestCluster.prepare(1, KillTest.PATIENT)) {
      TestNode east = NearSites.asSite("east", first.node(0));
      TestNode west = NearSites.asSite("west", second.node(0));
      release.start(first);
      release.start(second);
      NearSites.link(east, west);

      east.stop();
      assertEquals(":1", west.ask("INCR", "visits"));
      east.withOwnClasses().start().awaitServing();
      assertEquals(":1", east.ask("SADD", "visitors", "east"));
      assertEquals(":1", west.ask("SADD", "visitors", "west"));
      if (!release.upgradesRolling()) {
        Await.until(
            "east tells the next step", 60_000, () -> east.log().contains("finalize first"));
      }
      west.stop();
      west.withOwnClasses().start().awaitServing();

      for (TestNode site : List.of(east, west)) {
        String shared = "shared-version=" + DataFormat.OLDEST_SERVED;
        Await.until(shared, 60_000, () -> site.ask("RING", "SITE", "STATUS").contains(shared));
        Await.until(
            "the writes have crossed",
            60_000,
            () ->
                site.ask("SCARD", "visitors").equals(":2")
                    && site.ask("GET", "visits").equals("$1 1"));
      }
    }
  }
}
