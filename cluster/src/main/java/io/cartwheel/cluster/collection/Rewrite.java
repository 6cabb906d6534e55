package io.cartwheel.cluster.collection;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * Removes most of a large collection without loading what goes: the floor deletes all elements, and
 * the same write stores those that stay again. A million items are so trimmed to a thousand at the
 * cost of a thousand.
 *
 * <p>Storing an element again would undo a concurrent removal, so this is only for keys whose
 * writes take locks. It is also not for linked sites, where the floor can arrive long before the
 * elements. The floor must not outlast a power loss without the elements, so the commit is synced
 * ({@link DiskNeeds#isRewritten}). Methods may throw as those of a {@link Draft} do.
 */
@NullMarked
public final class Rewrite {
  /** The ranks from one up to another, exclusive. */
  public record Range(long from, long to) {}

  /** Elements go one by one while their rows take less than the memory limit divided by this. */
  private static final int SMALL_SHARE = 32;

  /** At least so many elements go for each one that stays. */
  private static final int REMOVED_PER_KEPT = 4;

  /** The elements that stay have at most so many bytes for each one that goes. */
  private static final int KEPT_BYTES_PER_REMOVED = 64;

  /** An element that stays is held as it was read, as it is written, and in the commit record. */
  private static final int KEPT_ROW_BYTES = 2 * ExecutionContext.LEAST_ROW_BYTES;

  /** About what a row takes on a disk, besides its name and value. */
  private static final int STORED_ROW_BYTES = 48;

  /** Elements of one kind that stay. */
  private record Kept(Ranking order, Range range) {}

  private final Edits edits;
  private final FloorDraft floor;
  private final HeadDraft head;
  private long extraBytes;

  Rewrite(Edits edits, FloorDraft floor, HeadDraft head) {
    this.edits = edits;
    this.floor = floor;
    this.head = head;
  }

  /** See {@link Draft#tryKeepOnly}. */
  OptionalLong tryKeepOnly(Ranking order, List<Range> ranges) {
    ExecutionContext execution = edits.execution();
    long removed = order.size() - ranges.stream().mapToLong(range -> range.to - range.from).sum();
    if (removed <= execution.memoryLimitBytes() / SMALL_SHARE / RemoteKey.ROW_OVERHEAD_BYTES
        || execution.coordinator().isLinked()
        || edits.isCleared()
        || !floor.canPassAll()) {
      return OptionalLong.empty();
    }
    List<Kept> kept = new ArrayList<>();
    ranges.forEach(range -> kept.add(new Kept(order, range)));
    for (ElementKind other : ElementKind.ofType(order.kind().type())) {
      if (other != order.kind()) {
        kept.add(new Kept(new Ranking(edits, other, false), new Range(0, edits.count(other))));
      }
    }
    return pays(kept, removed) ? tryRewrite(kept) : OptionalLong.empty();
  }

  /** The bounds are such that a rewrite fits into memory wherever the single removals would. */
  private boolean pays(List<Kept> kept, long removed) {
    long count = kept.stream().mapToLong(some -> some.range.to - some.range.from).sum();
    long spareBytes = edits.execution().memoryLimitBytes() - count * KEPT_ROW_BYTES;
    if (count * REMOVED_PER_KEPT > removed || spareBytes <= 0) {
      return false;
    }
    long bytes =
        kept.stream().mapToLong(some -> some.order.bytesOf(some.range.from, some.range.to)).sum();
    extraBytes = Math.max(0, bytes + (count - removed) * STORED_ROW_BYTES);
    return bytes <= Math.min(removed * KEPT_BYTES_PER_REMOVED, spareBytes / 2)
        && extraBytes <= edits.execution().reserveBytes(edits.stored().key());
  }

  /** How much more it writes to a disk than the single removals would. */
  long extraBytes() {
    return extraBytes;
  }

  private OptionalLong tryRewrite(List<Kept> kept) {
    List<byte[]> stored = new ArrayList<>();
    for (Kept some : kept) {
      for (byte[] name : some.order.names(some.range.from, some.range.to)) {
        stored.add(some.order.kind().stored(name));
      }
    }
    List<KnownElement> rows = edits.getAll(stored, StoredKey.Use.READ);
    // Commands merge some concurrent values when they read them, so one value cannot stand for all.
    if (rows.stream().anyMatch(known -> known.row().liveCount(0) > 1)) {
      return OptionalLong.empty();
    }
    long latestTime = rows.stream().mapToLong(known -> known.row().latestTime()).max().orElse(0);
    edits.clear();
    head.rewrite();
    for (KnownElement known : rows) {
      new Elements(edits, known.kind()).put(Objects.requireNonNull(known.element()));
    }
    return OptionalLong.of(latestTime);
  }
}
