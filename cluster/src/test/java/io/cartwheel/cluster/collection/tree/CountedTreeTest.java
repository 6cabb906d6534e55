package io.cartwheel.cluster.collection.tree;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The tree beside a sorted map, with pages that pass through their bytes and are often not at hand.
 */
class CountedTreeTest {
  private final Map<Long, byte[]> disk = new HashMap<>();
  private PageTable ifResident = new PageTable();

  /** Those that have changed, and are not stored. */
  private final Set<Long> waiting = new HashSet<>();

  private int touched;
  private final Pages pages =
      new Pages() {
        @Override
        public Page find(long number) {
          touched++;
          Page page = ifResident.get(number);
          if (page == null) {
            ifResident.add(Page.of(number, disk.get(number).clone()));
          }
          return page;
        }

        @Override
        public Page edit(Page page) {
          ifResident.onChanged(page);
          waiting.add(page.number());
          return page;
        }

        @Override
        public void add(Page page) {
          onReshaped(edit(ifResident.add(page)));
        }

        @Override
        public void onReshaped(Page page) {
          ifResident.onDue(page.number());
        }

        @Override
        public void remove(long number) {
          ifResident.remove(number);
          disk.remove(number);
        }
      };
  private final TreeMap<byte[], Item> model = new TreeMap<>(Arrays::compareUnsigned);
  private CountedTree tree = new CountedTree(pages);

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3})
  void randomChanges_leaveWhatASortedMapHas_andNoPageInTheEnd(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    for (int step = 0; step < 4_000 || !model.isEmpty(); step++) {
      byte[] key = key(random);
      if (step < 4_000 && random.nextInt(4) > 0) {
        Item item = new Item(key, random.nextInt(1_000), random.nextLong());
        assertEquals(model.put(key, item) == null, patiently(() -> tree.put(item)));
      } else {
        byte[] gone =
            random.nextBoolean() || model.floorKey(key) == null ? key : model.floorKey(key);
        assertEquals(model.remove(gone) != null, patiently(() -> tree.remove(gone)));
      }
      ifResident.forget(random.nextInt(2_000));
      if (step % 50 == 0) {
        reopen();
        compare(key(random), random.nextInt(1_000));
      }
    }
    assertEquals(0, tree.digest());
    assertEquals(Map.of(), disk);
  }

  @Test
  void rankAndRange_amongAHundredThousand_touchAFewPages() {
    for (int i = 0; i < 100_000; i++) {
      tree.put(new Item(number(i), i, 0));
    }
    touched = 0;

    assertEquals(54_321, tree.rank(number(54_321)));
    assertArrayEquals(number(77_777), tree.items(77_777, 77_780).get(0).key());
    assertEquals(3, tree.upTo(2, new byte[0], 100).size());

    assertTrue(touched <= 15, touched + " pages");
  }

  @Test
  void aCopy_changesNothingOfItsOriginal() {
    for (int i = 0; i < 1_000; i++) {
      tree.put(new Item(number(2 * i), 0, 0));
    }
    CountedTree copy = tree.in(Pages.over(pages::find));
    for (int i = 0; i < 1_000; i++) {
      copy.put(new Item(number(2 * i + 1), 0, 0));
    }

    assertEquals(1_001, copy.rank(number(1_001)));
    assertEquals(501, tree.rank(number(1_001)));
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3})
  void pagesOfAnyAge_areBroughtUpToTheirRoot_byTheLastChangeOfEachKey(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Map<byte[], Item> journal = new TreeMap<>(Arrays::compareUnsigned);
    for (int step = 0; step < 12_000; step++) {
      byte[] key = key(random);
      // It grows, and shrinks to nothing.
      if (random.nextInt(100) < (step % 4_000 < 1_800 ? 80 : 5)) {
        Item item = new Item(key, random.nextInt(1_000), random.nextLong());
        model.put(key, item);
        journal.put(key, item);
        patiently(() -> tree.put(item));
      } else if (!model.isEmpty()) {
        byte[] gone = model.floorKey(key) == null ? model.lastKey() : model.floorKey(key);
        model.remove(gone);
        journal.put(gone, null);
        patiently(() -> tree.remove(gone));
      }
      waiting.stream().filter(page -> random.nextInt(100) == 0).forEach(ifResident::onDue);
      store();
      if (random.nextInt(60) == 0) {
        crashAndRedo(journal, random.nextLong());
        compare(key(random), random.nextInt(1_000));
      } else if (random.nextInt(300) == 0) {
        reopen();
        journal.clear();
      }
    }
  }

  @Test
  void aChangeThatIsNotRepeated_isNoticed() {
    for (int i = 0; i < 1_000; i++) {
      tree.put(new Item(number(i), 0, 0));
    }
    reopen();
    Item repeated = new Item(number(500), 1, 0);
    patiently(() -> tree.put(repeated));
    patiently(() -> tree.put(new Item(number(900), 1, 0)));

    assertThrows(MalformedException.class, () -> crashAndRedo(Map.of(number(500), repeated), 1));
  }

  @ParameterizedTest(name = "by {0}")
  @ValueSource(ints = {1, -1})
  void keysInTheirOrder_leavePagesFull(int step) {
    for (int i = 0; i < 10_000; i++) {
      tree.put(new Item(number(10_000 + step * i), 0, 0));
    }
    reopen();

    int bytesOfItems = 10_000 * (20 + Integer.BYTES);
    assertTrue(disk.size() < 1.15 * bytesOfItems / 1_024, disk.size() + " pages");
  }

  private void crashAndRedo(Map<byte[], Item> journal, long seed) {
    ifResident = new PageTable();
    waiting.clear();
    readRoot();
    List<byte[]> keys = new ArrayList<>(journal.keySet());
    Collections.shuffle(keys, new Random(seed));
    for (byte[] key : keys) {
      patiently(() -> {
        tree.redo(key, journal.get(key));
        return null;
      });
    }
    tree.onRedone(ifResident::hasChanged);
  }

  private void readRoot() {
    ByteWriter out = new ByteWriter();
    tree.write(out);
    tree = CountedTree.read(new ByteReader(out.toByteArray()), pages);
  }

  private void store() {
    ifResident.forEachDue(page -> {
      disk.put(page.number(), page.bytes().clone());
      waiting.remove(page.number());
    });
    ifResident.onStored();
  }

  private void reopen() {
    readRoot();
    waiting.forEach(ifResident::onDue);
    store();
    ifResident.forget(Long.MAX_VALUE);
    assertEquals(0, ifResident.sizeBytes());
  }

  private void compare(byte[] key, long time) {
    long rank = model.headMap(key).size();
    assertEquals(model.size(), tree.size());
    assertEquals(digest(model.values()), tree.digest());
    assertEquals(
        model.values().stream().mapToLong(Item::time).min().orElse(Long.MAX_VALUE),
        tree.oldestTime());
    assertEquals(
        model.tailMap(key).keySet().stream().limit(90).mapToLong(one -> one.length).sum(),
        patiently(() -> tree.keyBytes(rank, rank + 90)));
    assertEquals(rank, patiently(() -> tree.rank(key)));
    assertEquals(
        digest(model.headMap(key).values()), patiently(() -> tree.digest(new byte[0], key)));
    assertEquals(
        hashes(model.tailMap(key).values().stream().limit(90)),
        hashes(patiently(() -> tree.items(rank, rank + 90)).stream()));
    assertEquals(
        hashes(
            model.tailMap(key, false).values().stream()
                .filter(item -> item.time() <= time)
                .limit(20)),
        hashes(patiently(() -> tree.upTo(time, key, 20)).stream()));
  }

  private static List<Long> hashes(Stream<Item> items) {
    return items.map(Item::hash).toList();
  }

  private static long digest(Collection<Item> items) {
    return items.stream().mapToLong(Item::hash).reduce(0, (a, b) -> a ^ b);
  }

  private static <T> T patiently(Supplier<T> operation) {
    try {
      return operation.get();
    } catch (CacheMiss fetched) {
      return patiently(operation);
    }
  }

  /** Many begin others, and a few are longer than a page. */
  private static byte[] key(SplittableRandom random) {
    byte[] key = new byte[random.nextInt(100) == 0 ? 1_500 : 1 + random.nextInt(9)];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) (random.nextInt(4) - 1);
    }
    return key;
  }

  private static byte[] number(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }
}
