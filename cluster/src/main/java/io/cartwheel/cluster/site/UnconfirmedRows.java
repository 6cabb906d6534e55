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
 * then ships them again, and ends only at a node that can replicate them.
 *
 * <p>After a restart, or too many failures, some of these rows are unknown. No repair can then
 * begin until the replica has exchanged the partition within its own site. On the shard's loop
 * only.
 */
@NullMarked
final class UnconfirmedRows {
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

  private final Set<Name> failed = new LinkedHashSet<>();
  private final ShardPorts ports;
  private final int partition;
  private long merges;
  private boolean areAllKnown;

  /** The hybrid time of the last overflow of {@link #failed}, or 0. */
  private long forgottenTime;

  UnconfirmedRows(ShardPorts ports, int partition) {
    this.ports = ports;
    this.partition = partition;
  }

  /**
   * Whether every stored row is either hidden here, or as widespread as this site can make it.
   *
   * @param caughtUpTime as {@link Leadership#caughtUpTime}
   */
  boolean allowRepair(long caughtUpTime) {
    if (!ports.reachesWriteQuorum(partition)) {
      // Being in sync proves nothing then: with W = N, a lone owner is in sync without an exchange.
      return areAllKnown;
    }
    areAllKnown |= ports.inSync().isCurrent(partition) || caughtUpTime > forgottenTime;
    // No exchange is possible, but the site still takes writes, and its reads then come here.
    return areAllKnown || !ports.catchUp().reachesEnoughOwners(partition);
  }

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
      failed.clear();
      areAllKnown = false;
      forgottenTime = ports.shard().hybrid().now();
      ports.inSync().onMissed(partition);
    }
  }

  /** Changes the leaves above these rows, so that they equal no other replica's. */
  void spoil(long[] leaves) {
    int partitions = ports.partitions();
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
