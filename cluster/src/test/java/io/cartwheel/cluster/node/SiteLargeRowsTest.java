package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.node.SimulatedSites.FLOOR_MILLIS;
import static io.cartwheel.cluster.node.SimulatedSites.admin;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.SiteMessages;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Large rows that change more often than a link can carry them. */
@Tag("slow")
class SiteLargeRowsTest extends TwoSites {
  private static final int BUDGET_BYTES = 512 << 10;

  @BeforeEach
  void limitMemory() {
    sites.waitingBytes = 8L * BUDGET_BYTES;
  }

  @ParameterizedTest
  @CsvSource({
    "one key, 100000, a",
    "keys that do not fit together, 150000, a b c d",
    "keys that each need all room, 300000, a b c",
    "the same in one partition, 300000, {t}a {t}b"
  })
  void busyKeys_crossOncePerRoundTrip_andHoldNothingUp(String name, int bytes, String names) {
    link(1);
    List<String> keys = List.of(names.split(" "));
    String filler = "v".repeat(bytes);
    long begun = east.time.wallMillis();
    int round = 0;

    // Long enough for a routine repair, which finds the keys different.
    while (east.time.wallMillis() - begun < 3 * FLOOR_MILLIS) {
      String value = ++round + filler;
      keys.forEach(key -> assertNull(east.set(0, key, value).failure()));
      pass(sites.oneWayMillis / 2);
      long lagMillis = admin(east).status().links().get(0).lagMillis();
      assertTrue(lagMillis < FLOOR_MILLIS / 2, name + ": " + lagMillis + " ms behind");
    }

    sites.sync();
    for (String key : keys) {
      assertEverywhere(key, round + filler);
    }
    assertEquals(0, sites.count("site.gaps"));
    assertTrue(sites.count("site.sent-rows") < keys.size() * round / 2);
    assertEquals(0L, east.machine(0).metrics.getGauges().get("site.queued-bytes").getValue());
  }

  @Test
  void deferredRow_travelsWithTheOtherChangesOfItsStep() {
    link(1);
    List<Integer> rowsPerMessage = new ArrayList<>();
    sites.onCrossing =
        message -> {
          if (message instanceof SiteMessages.Ship ship) {
            rowsPerMessage.add(ship.rows().size());
          }
        };
    east.set(0, "{t}large", "v".repeat(100_000));
    pass(sites.oneWayMillis / 2);

    sites.begin(
        east.machine(0),
        List.of("{t}large", "{t}small"),
        key -> {
          String value = "w".repeat(key.reading().exists() ? 100_000 : 1);
          key.set(TestUpdates.bytes(value), Sibling.STRING, Sibling.NO_EXPIRY);
        },
        result -> assertNull(result.failure()));

    sites.sync();
    assertEquals(List.of(1, 2), rowsPerMessage);
    assertEverywhere("{t}large", "w".repeat(100_000));
  }

  @Test
  void delete_replacesADeferredRow() {
    link(1);
    for (int i = 0; i < 2; i++) {
      east.set(0, "k", i + "v".repeat(100_000));
      pass(sites.oneWayMillis / 2);
    }

    sites.write(east, "k", Draft::delete);

    sites.sync();
    assertEverywhere("k");
    assertEquals(2, sites.count("site.sent-rows"));
  }
}
