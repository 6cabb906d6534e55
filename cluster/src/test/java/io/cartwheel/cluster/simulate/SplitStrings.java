package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.message.MergeAll;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.replica.rows.disk.SplitRecords;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.BlockLayout;
import io.cartwheel.cluster.version.BlockString;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.storage.WriteBatch;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What one batch does to strings that are stored in blocks. After it, each must have exactly the
 * blocks that its header names. The other oracles see such a string as one record, so {@link
 * History} compares the bytes that the replicas store under one dot.
 */
final class SplitStrings {
  private static final int[] TINY_BLOCKS = {3, 4, 8, 16};
  private static final int LONGEST_PADDING = 90;

  /** The one record that each header stands for, before the batch or in it. */
  private final IdentityHashMap<byte[], byte[]> joinedByHeader = new IdentityHashMap<>();

  /**
   * To be made before the batch is applied.
   *
   * @param stored the rows table
   */
  SplitStrings(SortedMap<byte[], byte[]> stored, List<WriteBatch.Operation> batch) {
    List<WriteBatch.Operation> ofRows =
        batch.stream().filter(operation -> operation.table().equals(RowProbe.ROWS)).toList();
    ofRows.stream()
        .filter(operation ->
            SplitRecords.isBlock(operation.key())
                || SplitRecords.isHeader(operation.value())
                || SplitRecords.isHeader(stored.get(operation.key())))
        .map(operation -> Key.of(RecordDecoder.entryAt(operation.key())))
        .distinct()
        .forEach(key -> follow(key, stored, ofRows));
  }

  private void follow(Key key, SortedMap<byte[], byte[]> stored, List<WriteBatch.Operation> batch) {
    byte[] head = RowProbe.rowKey(key);
    Map<byte[], byte[]> records =
        new TreeMap<>(stored.subMap(head, StorageKey.afterKeyOf(key).bytes()));
    joinedByHeader.put(records.get(head), RowProbe.joined(head, records.get(head), records::get));
    for (WriteBatch.Operation operation : batch) {
      if (Key.of(RecordDecoder.entryAt(operation.key())).equals(key)) {
        records.compute(operation.key(), (place, old) -> operation.value());
      }
    }
    check(records);
    joinedByHeader.put(records.get(head), RowProbe.joined(head, records.get(head), records::get));
  }

  /** Tells the observer of an operation as if no string were split. */
  void report(
      LoggedDisk.Observer observer,
      WriteBatch.Operation operation,
      byte[] before,
      Fault.Counts counts) {
    byte[] after = operation.value();
    if (operation.table().equals(RowProbe.ROWS) && SplitRecords.isBlock(operation.key())) {
      counts.add(Fault.STORED_IN_BLOCKS);
    } else {
      observer.onWrite(
          operation.table(),
          operation.key(),
          joinedByHeader.getOrDefault(before, before),
          joinedByHeader.getOrDefault(after, after));
    }
  }

  /** Demands that no block is lost, stale or left over among the ordered records of whole keys. */
  static void check(Map<byte[], byte[]> records) {
    int blocksLeft = 0;
    for (Map.Entry<byte[], byte[]> record : records.entrySet()) {
      byte[] place = record.getKey();
      if (!SplitRecords.isBlock(place) && SplitRecords.isHeader(record.getValue())) {
        RowProbe.joined(place, record.getValue(), records::get);
        blocksLeft = RecordDecoder.decodeVersions(record.getValue()).blockCount();
      } else if (SplitRecords.isBlock(place) && blocksLeft-- <= 0) {
        throw new Violation("a block of " + Key.of(RecordDecoder.entryAt(place)) + " is left over");
      }
    }
  }

  /** The records of whole keys, with one for each split string. */
  static SortedMap<byte[], byte[]> joined(Map<byte[], byte[]> records) {
    SortedMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    records.forEach((place, record) -> {
      if (!SplitRecords.isBlock(place)) {
        rows.put(place, RowProbe.joined(place, record, records::get));
      }
    });
    return rows;
  }

  /** Three seeds of four have blocks of a few bytes. */
  static boolean areTiny(long seed) {
    return modeOf(seed) > 1;
  }

  private static int modeOf(long seed) {
    return new SplittableRandom(seed ^ 0x9b05_688c_2b3e_6c1fL).nextInt(8);
  }

  /** That of one process. In one seed of eight each has its own, so that replicas differ in it. */
  static BlockLayout layout(long seed, int node, int start) {
    if (!areTiny(seed)) {
      return BlockLayout.DEFAULT;
    }
    long process = modeOf(seed) == 2 ? 1_000L * node + start : 0;
    SplittableRandom random = new SplittableRandom(~seed * 37 + process);
    int blockBytes = TINY_BLOCKS[random.nextInt(TINY_BLOCKS.length)];
    return new BlockLayout(blockBytes, blockBytes + random.nextInt(8));
  }

  /** With tiny blocks, every other value has a few more of them, and none has thousands. */
  static int padding(int request) {
    return Math.max(0, new SplittableRandom(request).nextInt(-LONGEST_PADDING, LONGEST_PADDING));
  }

  /** A string with these bytes that shares with the old one all blocks that it can. */
  static BlockString edited(@Nullable Sibling old, byte[] bytes) {
    if (old == null || old.valueBytes() > bytes.length) {
      return BlockString.of(bytes);
    }
    BlockString value = old.blocks();
    byte[] before = value.read(0, bytes.length);
    for (int from = 0, to; from < bytes.length; from = to + 1) {
      to = from;
      while (to < bytes.length && before[to] != bytes[to]) {
        to++;
      }
      value = to == from ? value : value.with(from, Arrays.copyOfRange(bytes, from, to));
    }
    return value;
  }

  /** Counts the patches and their refusals in a message. */
  static void count(Message message, Fault.Counts counts) {
    if (message instanceof MergeAll all) {
      all.parts().forEach(part -> count(part, counts));
    } else if (message instanceof MergeMessages.Merge merge && merge.hasPatches()) {
      counts.add(Fault.PATCHED);
    } else if (message instanceof MergeMessages.PatchRefused) {
      counts.add(Fault.PATCH_REFUSED);
    }
  }
}
