package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.node.OneCollection.fields;
import static io.cartwheel.cluster.node.SimulatedSites.cut;
import static io.cartwheel.cluster.node.SimulatedSites.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.message.SiteMessages;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.version.ElementSieve;
import io.cartwheel.cluster.version.VersionVector;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Deletes at a site that has a collection's head, but only some of its elements. */
@Tag("simulation")
@Tag("slow")
class SiteDeletesTest extends TwoSites {
  private static final int FIELDS = 700;
  private static final int LARGE = 24 * FIELDS;

  private void fill(int count) {
    for (int from = 0; from < count; from += FIELDS) {
      int first = from;
      sites.write(
          east,
          "k",
          key -> IntStream.range(first, first + FIELDS).forEach(i -> put(i).accept(key)));
    }
  }

  private long size(SimulatedCluster site) {
    return sites.show(site, "k", key -> fields(key).size());
  }

  /** Returns how many fields have reached the west when the link fails again. */
  private long catchUpInPart(int nodes, int count, int batches) {
    link(nodes);
    cut(east, west);
    fill(count);
    pass(3_000);
    sites.heal();
    AtomicInteger shipped = new AtomicInteger();
    sites.isLost =
        message -> message instanceof SiteMessages.Ship && shipped.incrementAndGet() > batches;
    west.awaitLasting(() -> shipped.get() > batches, "the first batches");
    cut(east, west);
    long seen = size(west);
    assertTrue(seen > 0 && seen < count, seen + " fields");
    return seen;
  }

  private void plain(TestUpdate update) {
    assertNull(west.write(0, "k", Kind.PLAIN, update, VersionVector.EMPTY).failure());
  }

  private void assertLeft(long count) {
    reunite();
    pass(3_000);
    for (SimulatedCluster site : sites.all) {
      assertTrue(site.get(0, "k", 0).value().single().isCollection());
    }
    sites.all.forEach(site -> assertEquals(count, size(site)));
  }

  @ParameterizedTest
  @CsvSource({"1, DEL", "3, DEL", "3, SET", "1, script", "3, transaction"})
  void delete_takesExactlyWhatHasArrived(int nodes, String how) {
    long seen = catchUpInPart(nodes, FIELDS, 1);
    switch (how) {
      case "DEL" -> plain(TestUpdates.delete());
      case "SET" -> plain(TestUpdates.set("v"));
      case "script" -> sites.write(west, "k", Draft::delete);
      default ->
          assertNull(
              west.<Result<byte[]>>call(
                      done ->
                          sites.begin(west.machine(0), List.of("k", "other"), Draft::delete, done),
                      how)
                  .failure());
    }
    assertEquals(0, size(west));
    assertLeft(FIELDS - seen);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void lastStepOfARename_sparesWhatArrivedAfterItsSnapshot(int nodes) {
    long seen = catchUpInPart(nodes, FIELDS, 1);
    AtomicLong snapshot = new AtomicLong();
    sites.write(west, "k", key -> snapshot.set(key.snapshot()));
    reunite();
    pass(1_000);
    sites.write(
        west,
        "k",
        key -> key.deleteAsOf(key.ofSnapshot(snapshot.get(), key.execution().nowMillis())));
    assertLeft(FIELDS - seen);
  }

  @Tag("long")
  @Test
  void deleteOfMoreThanAStepCanChange_goesInParts() {
    long seen = catchUpInPart(1, 50 * FIELDS, 66);
    assertTrue(seen > ExecutionContext.MAX_CHANGED, seen + " fields");
    plain(TestUpdates.delete());
    assertEquals(0, size(west));
    assertLeft(50 * FIELDS - seen);
  }

  /** A large key of the east, whose latest write the west has, but cannot yet know to be whole. */
  private void fillAndKeepWriting() {
    link(1);
    fill(LARGE);
    sites.sync();
    sites.write(east, "k", put(LARGE));
    while (size(west) <= LARGE) {
      pass(1);
    }
  }

  @Tag("long")
  @Test
  void largeKeyOnACurrentLink_isDeletedByItsFloorAlone() {
    fillAndKeepWriting();
    sites.write(west, "k", Draft::delete);
    assertFalse(ElementSieve.hasSparedElements(west.machine(0).row("k")));
    sites.sync();
    sites.all.forEach(site -> assertEquals(0, size(site)));
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void largeKeyThatWasReadInFull_losesOnlyWhatWasRead(boolean isTransaction) {
    fillAndKeepWriting();
    AtomicInteger lost = new AtomicInteger();
    sites.isLost = message -> message instanceof SiteMessages.Ship && lost.getAndIncrement() == 0;
    sites.write(east, "k", put(LARGE + 1));
    pass(10);
    sites.write(east, "k", put(LARGE + 2));
    while (size(west) <= LARGE + 1) {
      pass(1);
    }
    AtomicLong read = new AtomicLong();
    Consumer<Draft> drain =
        key -> {
          if (key.key().equals(TestUpdates.key("k"))) {
            read.set(fields(key).byName().range(0, fields(key).size()).size());
            key.delete();
          }
        };
    List<String> keys = isTransaction ? List.of("k", "other") : List.of("k");
    assertNull(
        west.<Result<byte[]>>call(done -> sites.begin(west.machine(0), keys, drain, done), "drain")
            .failure());
    assertEquals(LARGE + 2, read.get());
    assertLeft(1);
  }

  @Test
  void lastStepOfARename_passesTheWritesThatHaveProvedWhole() {
    link(1);
    sites.write(east, "k", put(0));
    while (size(west) == 0) {
      pass(1);
    }
    AtomicLong snapshot = new AtomicLong();
    sites.write(west, "k", key -> snapshot.set(key.snapshot()));
    sites.write(east, "k", put(1));
    pass(1_000);
    sites.write(
        west,
        "k",
        key -> {
          key.deleteAsOf(key.ofSnapshot(snapshot.get(), key.execution().nowMillis()));
          assertEquals(0, key.execution().changed(), "tombstones");
        });
    assertLeft(1);
  }

  @Test
  void collectionThatHasArrived_needsNoTombstones_alsoDuringACut() {
    link(1);
    fill(FIELDS);
    sites.sync();
    pass(1_000);
    cut(east, west);
    pass(5_000);
    plain(TestUpdates.delete());
    assertFalse(ElementSieve.hasSparedElements(west.machine(0).row("k")));
  }
}
