package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The pages of a busy collection are written seldom, and no crash shows it. */
@Tag("slow")
class PageJournalTest extends OneCollection {
  private static final int FIELDS = 6_000;

  private final SplittableRandom random = new SplittableRandom(1);
  private final Set<Integer> expected = new TreeSet<>();
  private long pageBytes;

  private void startWithFields() {
    start(1);
    fill(0, FIELDS);
    IntStream.range(0, FIELDS).forEach(expected::add);
  }

  @Test
  void changesAtRandomPlaces_writeAFractionOfAPageEach_andAtRestNoJournalIsLeft() {
    startWithFields();
    nodes.get(0).disk.onStored =
        batch ->
            batch.stream()
                .filter(write -> write.table().equals(NodeStore.PAGES) && write.value() != null)
                .forEach(write -> pageBytes += write.value().length);

    change(1_000);
    assertTrue(records().size() > 0);
    cluster.awaitLasting(() -> records().isEmpty(), "rest");

    System.out.println("bytes of the index for a change: " + pageBytes / 20_000);
    assertTrue(pageBytes / 20_000 < 250);
    restart();
    assertFields();
  }

  @Test
  void killedAgainAndAgain_alsoDuringTheReplay_itHasAllInItsIndex() {
    startWithFields();
    for (int round = 0; round < 12; round++) {
      change(10 + random.nextInt(300));
      assertTrue(records().size() > 0);
      restart();
      // Whatever opens the key, or its first write, finds the journal.
      if (round % 3 == 0) {
        size(0);
        restart();
      } else if (round % 3 == 1) {
        change(1);
      }
      assertFields();
    }
  }

  @Test
  void batchesThatTheEngineRefuses_loseNothingOfIt() {
    startWithFields();
    for (int round = 0; round < 20; round++) {
      change(30);
      nodes.get(0).setDiskStalled(true);
      // Long enough for it to begin to write its pages.
      cluster.time.advanceMillis(600);
      nodes.get(0).setDiskStalled(false);
      cluster.time.advanceMillis(round);
    }
    cluster.time.advanceMillis(100);
    change(30);
    restart();

    assertFields();
  }

  @Test
  void aDelete_endsIt_andWhatIsAddedThenIsAllThatThereIs() {
    startWithFields();
    change(50);

    write(Draft::delete);
    assertEquals(List.of(), records());
    expected.clear();
    change(50);
    restart();

    assertFields();
  }

  @Test
  void withoutOneOfItsRecords_theNodeStops_andShowsNoWrongIndex() {
    startWithFields();
    change(50);
    nodes.get(0).kill();
    try (WriteBatch batch = nodes.get(0).disk.newBatch()) {
      batch.delete(NodeStore.PAGES, records().get(records().size() - 2));
      nodes.get(0).disk.write(batch, Durability.BUFFERED);
    }
    nodes.get(0).start();

    AssertionError broke = assertThrows(AssertionError.class, () -> size(0));

    assertTrue(broke.getCause().getMessage().contains("damaged"), broke.getCause().getMessage());
  }

  /** So many writes, each of 20 fields that are added, overwritten or removed. */
  private void change(int writes) {
    for (int i = 0; i < writes; i++) {
      int[] added = random.ints(13, 0, 3 * FIELDS / 2).toArray();
      int[] removed = random.ints(7, 0, 3 * FIELDS / 2).toArray();
      write(key -> {
        for (int field : added) {
          key.elements(ElementKind.FIELD).put(new Element(name(field), new byte[1]));
        }
        for (int field : removed) {
          key.elements(ElementKind.FIELD).remove(name(field));
        }
      });
      Arrays.stream(added).forEach(expected::add);
      Arrays.stream(removed).forEach(expected::remove);
    }
  }

  private void restart() {
    nodes.get(0).kill();
    nodes.get(0).start();
  }

  /** By ranks, one by one: so all counts of all branches are used. */
  private void assertFields() {
    List<Integer> found = new ArrayList<>();
    query(
        0,
        key -> {
          found.clear();
          Ranking all = key.elements(ElementKind.FIELD).byName();
          all.names(0, all.size());
          for (long rank = 0; rank < all.size(); rank++) {
            found.add(ByteBuffer.wrap(all.names(rank, rank + 1).get(0)).getInt());
          }
          return 0;
        });
    assertEquals(List.copyOf(expected), found.stream().sorted().toList());
  }

  /** Their numbers are negative. */
  private List<byte[]> records() {
    List<byte[]> places = new ArrayList<>();
    try (StorageIterator all = nodes.get(0).disk.iterate(NodeStore.PAGES, null, null)) {
      while (all.next()) {
        if (all.key()[all.key().length - Long.BYTES] < 0) {
          places.add(all.key());
        }
      }
    }
    return places;
  }
}
