package io.cartwheel.cluster.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.SharedPosition;
import io.cartwheel.cluster.kit.TestUpdates;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StorageKeyTest {
  @Test
  void placeOfAnEntry_isPositionLengthKeyElement() {
    assertEquals(
        "8102030405060708000000020aff",
        hex(new Key(0, new byte[] {0x0a, (byte) 0xff}, 0x8102030405060708L)));
    assertEquals(
        "8102030405060708000000010a0b0c",
        hex(new ElementId(0, new byte[] {0x0a}, new byte[] {0x0b, 0x0c}, 0x8102030405060708L)));
  }

  @Test
  void outsideDatabase0_theNumberPrecedesTheLength() {
    Key key = new Key(0x0102, new byte[] {0x0a}, 5);
    assertEquals("0000000000000005" + "80000102" + "000000010a", hex(key));
    assertTrue(new Key(0, new byte[] {1, 2}, 5).compareTo(key) < 0);
    assertTrue(StorageKey.of(key).isAfter(new Key(0, new byte[] {1, 2}, 5)));
  }

  /** The row cache tells databases apart by the hash alone. */
  @Test
  void oneName_hasOneSlotAndAnotherHashInEachDatabase() {
    byte[] name = {'k'};
    List<Key> keys =
        IntStream.concat(IntStream.range(0, Database.LIMIT), IntStream.of(Database.SYSTEM))
            .mapToObj(database -> new Key(database, name))
            .toList();
    assertEquals(Position.of(name), keys.get(0).position());
    assertEquals(1, keys.stream().mapToInt(Key::slot).distinct().count());
    assertEquals(keys.size(), keys.stream().mapToLong(Key::hash).distinct().count());
  }

  private static String hex(EntryId entry) {
    return HexFormat.of().formatHex(StorageKey.bytesOf(entry));
  }

  @Test
  void places_leadBackToTheirEntriesAndOrderAsTheyDo() {
    for (long seed = 0; seed < 2_000; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      EntryId a = randomEntry(random);
      EntryId b =
          random.nextBoolean() ? randomEntry(random) : TestUpdates.element(a.key(), new byte[] {1});
      String atSeed = "seed " + seed;

      assertEquals(a, StorageKey.entryAt(StorageKey.bytesOf(a)), atSeed);
      assertEquals(a.hash(), StorageKey.entryAt(StorageKey.bytesOf(a)).hash(), atSeed);
      assertEquals(a.position(), StorageKey.of(a).position(), atSeed);
      int order = Integer.signum(a.compareTo(b));
      assertEquals(order, Integer.signum(StorageKey.of(a).compareTo(StorageKey.of(b))), atSeed);
      assertEquals(order < 0, StorageKey.of(b).isAfter(a), atSeed);
      assertEquals(order == 0, a.equals(b), atSeed);
      int byPosition = Long.compareUnsigned(a.position(), b.position());
      assertTrue(byPosition == 0 || Integer.signum(byPosition) == order, atSeed);
    }
  }

  @Test
  void bounds_encloseExactlyThePartition() {
    SplittableRandom random = new SplittableRandom(7);
    for (int i = 0; i < 1_000; i++) {
      EntryId entry = randomEntry(random);
      int partitions = 1 << random.nextInt(15);
      for (int at : new int[] {entry.partition(partitions), random.nextInt(partitions)}) {
        boolean isInside =
            !StorageKey.startOf(at, partitions).isAfter(entry)
                && StorageKey.endOf(at, partitions).isAfter(entry);
        assertEquals(entry.partition(partitions) == at, isInside, entry + " in " + at);
      }
    }
  }

  @Test
  void end_isAfterEveryEntry() {
    Key last = new Key(Database.SYSTEM, new byte[] {-1, -1}, -1);
    assertTrue(StorageKey.END.isAfter(last));
    assertTrue(StorageKey.END.compareTo(StorageKey.afterKeyOf(last)) > 0);
    assertEquals(StorageKey.END, StorageKey.endOf(255, 256));
    assertEquals(StorageKey.END, StorageKey.endOf(0, 1));
    assertEquals(StorageKey.END, StorageKey.endOf(0));
  }

  @Test
  void placeAfterAKey_isAfterAllItsElementsAndNothingElse() {
    List<byte[]> keys = List.of(new byte[0], new byte[] {3}, new byte[] {3, -1}, new byte[] {-1});
    for (byte[] key : keys) {
      EntryId greatest = new ElementId(0, key, new byte[] {-1, -1, -1, -1}, 5);
      StorageKey after = StorageKey.afterKeyOf(greatest);

      assertTrue(after.isAfter(greatest));
      assertEquals(after, StorageKey.afterKeyOf(new Key(0, key, 5)));
      for (byte[] other : keys) {
        Key next = new Key(0, other, 5);
        assertEquals(next.compareTo(greatest) < 0, after.isAfter(next));
      }
    }
  }

  @Test
  void bytesThatAreNoEntrysPlace_haveNone() {
    byte[] bytes = StorageKey.bytesOf(new Key(new byte[] {1, 2, 3}));
    for (int length = 0; length < bytes.length; length++) {
      assertNull(StorageKey.entryAt(Arrays.copyOf(bytes, length)));
    }
    assertNull(StorageKey.entryAt(new byte[] {0, 0, 0, 0, 0, 0, 0, 0, -1, 0, 0, 0}));
    assertThrows(IllegalArgumentException.class, () -> new StorageKey(new byte[7]));
  }

  @Test
  void keysOfOnePosition_haveAnOrder() {
    List<Key> keys = SharedPosition.keys();
    assertEquals(1, keys.stream().map(Key::position).distinct().count());
    assertEquals(keys, keys.stream().sorted().toList());
  }

  private static EntryId randomEntry(SplittableRandom random) {
    byte[] key = new byte[random.nextInt(3)];
    byte[] element = new byte[random.nextInt(3)];
    random.nextBytes(key);
    random.nextBytes(element);
    int[] databases = {0, 0, 1, 256, Database.SYSTEM};
    Key own = new Key(databases[random.nextInt(databases.length)], key);
    return element.length == 0 ? own : ElementId.of(own, element);
  }
}
