package io.cartwheel.cluster.site;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.replica.hashtree.HashTree;
import io.cartwheel.cluster.ring.EntryId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The rows of one partition that have come from other sites, and that no write quorum is known to
 * have. This replica may be the only one here that stores them, so a repair must not find them: it
 * then ships them again, and ends only at a node that can replicate them. On the shard's loop only.
 */
@NullMarked
final class UnconfirmedRows {
  /**
   * The latest failures are enough to fail every repair while this node has no quorum. Once it has
   * one, the site's own repair spreads the earlier rows.
   */
  private static final int MAX_FAILED = 256;

  /** Stands for an entry, whose name can be long. A collision only ships a row twice. */
  private record Name(long position, long hash) {
    static Name of(KeyedRow row) {
      EntryId entry = row.entry();
      return new Name(entry.position(), entry.hash());
    }
  }

  /** By the number of the merge, because the same rows can arrive twice. */
  private final Map<Long, List<KeyedRow>> merging = new TreeMap<>();

  /** The oldest first. */
  private final Set<Name> failed = new LinkedHashSet<>();

  private long merges;

  /** Returns what to tell whether a write quorum has stored the rows. */
  Consumer<Boolean> beginMerge(List<KeyedRow> rows) {
    long number = merges++;
    merging.put(number, rows);
    return isStored -> {
      merging.remove(number);
      if (!isStored) {
        rows.forEach(this::onFailed);
      } else if (!failed.isEmpty()) {
        rows.forEach(row -> failed.remove(Name.of(row)));
      }
    };
  }

  private void onFailed(KeyedRow row) {
    if (failed.add(Name.of(row)) && failed.size() > MAX_FAILED) {
      failed.remove(failed.iterator().next());
    }
  }

  /** Changes the leaves above these rows, so that they equal no other replica's. */
  void spoil(long[] leaves, int partitions) {
    names().forEach(name -> leaves[HashTree.leafOf(name.position, partitions)] += name.hash | 1);
  }

  List<KeyedRow> removeFrom(List<KeyedRow> listed) {
    Set<Name> names = names();
    return listed.stream().filter(row -> !names.contains(Name.of(row))).toList();
  }

  private Set<Name> names() {
    Set<Name> names = new LinkedHashSet<>(failed);
    merging.values().forEach(rows -> rows.forEach(row -> names.add(Name.of(row))));
    return names;
  }
}
