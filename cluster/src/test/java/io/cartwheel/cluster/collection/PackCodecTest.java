package io.cartwheel.cluster.collection;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.tree.CountedTree;
import io.cartwheel.cluster.collection.tree.Pages;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;

class PackCodecTest {
  private static final Key KEY = new Key(new byte[] {'k'});

  @Test
  void randomRows_comeBackUnchanged_andTheRecordReadsAsItsHead() {
    for (int seed = 0; seed < 500; seed++) {
      Pack pack = randomPack(new SplittableRandom(seed));
      byte[] record = encode(pack);

      Pack read = PackCodec.decode(record, 0, record.length);

      assertEquals(pack.head(), read.head(), "seed " + seed);
      assertEquals(pack.head(), RowCodec.decode(record), "seed " + seed);
      assertEquals(pack.entries().size(), read.entries().size(), "seed " + seed);
      for (int i = 0; i < pack.entries().size(); i++) {
        assertArrayEquals(pack.entries().get(i).name(), read.entries().get(i).name());
        assertEquals(pack.entries().get(i).row(), read.entries().get(i).row(), "seed " + seed);
      }
    }
  }

  @Test
  void damagedRecords_areReadOrRefusedAsMalformed() {
    int refused = 0;
    for (int seed = 0; seed < 2_000; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      byte[] record = encode(randomPack(random));
      record[random.nextInt(record.length)] = (byte) random.nextInt(256);
      try {
        PackCodec.decode(record, 0, record.length - random.nextInt(2));
      } catch (MalformedException expected) {
        refused++;
      }
    }
    assertTrue(refused > 500, refused + " refused");
  }

  /** Pins the stored format: directories with these bytes exist. */
  @Test
  void plainElements_takeAFewBytesBesidesNameAndValue() {
    StoredRow head = head(stamp(1, 5));
    Pack pack =
        Pack.EMPTY.with(
            Map.of(
                KEY,
                head,
                ElementId.of(KEY, ElementKind.FIELD.stored(new byte[] {'a'})),
                plain(stamp(1, 5), new byte[] {'x'}),
                ElementId.of(KEY, ElementKind.ITEM.stored(new byte[] {'b'})),
                plain(stamp(1, 3), new byte[] {'y'})));

    String stored = HexFormat.of().formatHex(RowCodec.encode(head));
    assertEquals(
        "02%02x%s0a016101781101620002140179".formatted(stored.length() / 2, stored),
        HexFormat.of().formatHex(encode(pack)));
  }

  /** The constants come from release 1.0.0, whose nodes compare digests with later ones. */
  @Test
  void recordsAndDigests_areThoseOfTheFirstRelease() {
    List<ElementKind> kindsOfTheFirstRelease =
        ElementKind.ALL.subList(0, ElementKind.GAP.code() + 1);
    CRC32 records = new CRC32();
    long digests = 0;
    for (int seed = 0; seed < 500; seed++) {
      Pack pack = randomPack(new SplittableRandom(seed), kindsOfTheFirstRelease);
      records.update(encode(pack));
      digests += pack.digest();
    }
    assertEquals(List.of(2025343291L, 22179656504673406L), List.of(records.getValue(), digests));
  }

  @Test
  void indexWithoutItsTree_agreesWithOneThatHasFollowedTheRows() {
    for (int seed = 0; seed < 500; seed++) {
      Pack pack = randomPack(new SplittableRandom(seed));
      ElementIndex followed = new ElementIndex(new CountedTree(Pages.over(number -> null)));
      followed.tryFollow(
          pack.entries().stream()
              .map(entry -> new RowChange(entry.name(), Row.EMPTY, entry.row().row()))
              .toList());

      ElementIndex index = ElementIndex.of(pack, 0, Pages.over(number -> null));

      assertEquals(summary(followed), summary(index), "seed " + seed);
      assertFalse(index.hasTree());
      assertEquals(followed.digest(), index.tree().digest(), "seed " + seed);
    }
  }

  private static List<Object> summary(ElementIndex index) {
    return List.of(
        index.digest(),
        index.dead(),
        index.context(),
        index.nextExpiryMillis(),
        index.expired(0),
        ElementKind.ALL.stream().map(index::count).toList());
  }

  @Test
  void limits_refuseAPackWhoseIndexWouldNotFitOnePage() {
    assertThrows(
        IllegalArgumentException.class, () -> new Pack.Limits(Pack.Limits.MAX_ELEMENTS + 1, 0));
  }

  private static byte[] encode(Pack pack) {
    ByteWriter out = new ByteWriter();
    PackCodec.write(out, pack);
    return out.toByteArray();
  }

  private static Pack randomPack(SplittableRandom random) {
    return randomPack(random, ElementKind.ALL);
  }

  /** Elements may be older or newer than the head, and by writers that it does not know. */
  private static Pack randomPack(SplittableRandom random, List<ElementKind> kinds) {
    Map<EntryId, StoredRow> rows = new HashMap<>();
    StoredRow head = head(randomStamp(random));
    rows.put(KEY, random.nextBoolean() ? head : head.merge(head(randomStamp(random)).row()));
    for (int left = random.nextInt(8); left > 0; left--) {
      byte[] name = new byte[1 + random.nextInt(6)];
      random.nextBytes(name);
      ElementKind kind = kinds.get(random.nextInt(kinds.size()));
      name[0] &= 7;
      StoredRow row = randomElement(random);
      rows.put(
          ElementId.of(KEY, random.nextInt(4) == 0 ? name : kind.stored(name)),
          random.nextInt(4) == 0 ? row.merge(randomElement(random).row()) : row);
    }
    return Pack.EMPTY.with(rows);
  }

  private static StoredRow randomElement(SplittableRandom random) {
    Stamp stamp = randomStamp(random);
    byte[] value = new byte[random.nextInt(3)];
    Sibling lasting = new Element(value, value).toSibling(stamp);
    return switch (random.nextInt(8)) {
      case 0 -> new StoredRow(Row.of(stamp.tombstone()), null);
      case 1 -> new StoredRow(Row.of(new Element(value, value, 1L << 62).toSibling(stamp)), null);
      case 2 -> new StoredRow(plain(stamp, value).row(), stamp.mint());
      case 3 -> new StoredRow(Row.of(lasting.marked(1)), null);
      case 4 -> new StoredRow(Row.of(stamp.head(lasting.type(), value, Sibling.NO_EXPIRY)), null);
      default -> plain(stamp, value);
    };
  }

  private static Stamp randomStamp(SplittableRandom random) {
    return stamp(random.nextInt(-1, 2), 1 + random.nextInt(4));
  }

  private static Stamp stamp(long actor, long counter) {
    return new Stamp(
        new StoredRow.Mint(actor, counter, 7), 10 * counter, new RequestId(7, counter));
  }

  private static StoredRow plain(Stamp stamp, byte[] value) {
    return new StoredRow(Row.of(new Element(value, value).toSibling(stamp)), null);
  }

  private static StoredRow head(Stamp stamp) {
    Frontier written = Frontier.of(stamp.mint().actor(), stamp.time());
    Row row = Row.of(stamp.head(Sibling.HASH, new byte[9], Sibling.NO_EXPIRY));
    return new StoredRow(row.knowing(new ElementContext(written, Frontier.EMPTY)), stamp.mint());
  }
}
