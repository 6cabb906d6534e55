package io.cartwheel.cluster.replica.salvage;

import io.cartwheel.cluster.environment.Memory;
import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.ring.RowRange;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What salvages have cost a node, from then until it has compared its rows with all other owners.
 *
 * @param files the damaged ones
 * @param ranges for which another owner must have a good copy
 * @param partitions that need a refill, as long as the directory is not marked as filled
 * @param hasNoGoodCopy whether the other owners have turned out to lack a range too; the node does
 *     not start until an operator has accepted that
 */
public record LostRows(
    List<String> files, List<RowRange> ranges, List<Integer> partitions, boolean hasNoGoodCopy) {
  static final String NAME = "lost-rows";
  static final LostRows NONE = new LostRows(List.of(), List.of(), List.of(), false);

  /** More ranges are joined into one, so that a message can hold them. */
  private static final int MAX_RANGES = 256;

  private static final int MAX_FILES = 16;
  private static final int FORMAT = DataFormat.SALVAGE.only();

  /** Null if nothing is outstanding. */
  public static @Nullable LostRows read(Memory memory) {
    byte[] stored = memory.get(NAME);
    if (stored == null || stored.length == 0) {
      return null;
    }
    ByteReader in = new ByteReader(stored);
    if (in.readByte() != FORMAT) {
      throw new MalformedException("the record of a salvage by a later release");
    }
    return new LostRows(
        in.readList(ByteReader::readString),
        in.readList(from ->
            new RowRange(new StorageKey(from.readBytes()), new StorageKey(from.readBytes()))),
        in.readList(from -> from.readVarint(Integer.MAX_VALUE)),
        in.readBoolean());
  }

  /** Records that nothing is outstanding; returns false if that cannot be stored now. */
  public static boolean tryClear(Memory memory) {
    return memory.tryPut(NAME, new byte[0]);
  }

  /** Returns false if it cannot be stored now. */
  public boolean tryWrite(Memory memory) {
    return memory.tryPut(NAME, encode());
  }

  byte[] encode() {
    return new ByteWriter()
        .writeByte(FORMAT)
        .writeList(files, ByteWriter::writeString)
        .writeList(
            ranges,
            (out, range) -> out.writeBytes(range.from().bytes()).writeBytes(range.to().bytes()))
        .writeList(partitions, (out, partition) -> out.writeVarint(partition))
        .writeBoolean(hasNoGoodCopy)
        .toByteArray();
  }

  public LostRows withoutGoodCopy() {
    return new LostRows(files, ranges, partitions, true);
  }

  /** The partitions are still refilled, with whatever the other owners have. */
  public LostRows accepted() {
    return new LostRows(files, List.of(), partitions, false);
  }

  LostRows withPartitions(List<Integer> others) {
    return new LostRows(files, ranges, others, hasNoGoodCopy);
  }

  LostRows plus(List<String> moreFiles, List<RowRange> moreRanges, List<Integer> morePartitions) {
    List<RowRange> all = union(ranges, moreRanges).toList();
    return new LostRows(
        union(files, moreFiles).limit(MAX_FILES).toList(),
        all.size() <= MAX_RANGES ? all : List.of(hullOf(all)),
        union(partitions, morePartitions).sorted().toList(),
        hasNoGoodCopy);
  }

  private static <T> Stream<T> union(List<T> some, List<T> others) {
    return Stream.concat(some.stream(), others.stream()).distinct();
  }

  private static RowRange hullOf(List<RowRange> all) {
    return new RowRange(
        all.stream().map(RowRange::from).min(Comparator.naturalOrder()).orElseThrow(),
        all.stream().map(RowRange::to).max(Comparator.naturalOrder()).orElseThrow());
  }
}
