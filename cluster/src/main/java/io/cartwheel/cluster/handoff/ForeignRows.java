package io.cartwheel.cluster.handoff;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.replica.RowRanges;
import io.cartwheel.cluster.replica.rows.Walker;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.shard.Ring;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Searches partitions for rows that others own, and gives them hints, since nobody knows whether
 * the owners have them. Such rows remain when this node loses a partition without handing it over,
 * when n is lowered, or when a process ends before it has dropped them. On the shard's loop only.
 */
final class ForeignRows {
  /** The search pauses while a shard's hints take more than this. */
  private static final long MAX_HINT_BYTES = 16 << 20;

  private static final int PAUSE_MILLIS = 10;

  private final HandoffPorts ports;
  private final Ring ring;
  private final RowRanges ranges;
  private final Walker.Pass pass;
  private final Queue<Integer> suspects = new ArrayDeque<>();
  private boolean isSearching;

  ForeignRows(HandoffPorts ports, RowRanges ranges) {
    this.ports = ports;
    this.ring = ports.ring();
    this.ranges = ranges;
    this.pass = ports.walker().newPass();
  }

  void suspect(int partition) {
    suspects.add(partition);
  }

  void suspectAll(PartitionTable table) {
    suspects.clear();
    for (int place = 0; place < ports.shard().share().size(table.partitions()); place++) {
      suspects.add(ports.shard().share().partitionAt(place));
    }
  }

  /** How many partitions may hold rows that others own, without hints. */
  int unchecked() {
    return suspects.size() + (isSearching ? 1 : 0);
  }

  /** Searches the suspected partitions one after the other, unless that is under way. */
  void search() {
    while (!isSearching && !suspects.isEmpty()) {
      int partition = suspects.remove();
      if (mayHaveForeignRows(partition)) {
        isSearching = true;
        int partitions = ring.requireTable().partitions();
        search(StorageKey.startOf(partition, partitions), StorageKey.endOf(partition, partitions));
      }
    }
  }

  private boolean mayHaveForeignRows(int partition) {
    return ring.keyspaces().all().stream()
        .anyMatch(keyspace -> !ring.owners(partition, keyspace.n()).isSelfKeeper());
  }

  private void search(StorageKey from, StorageKey end) {
    if (from.equals(end)) {
      isSearching = false;
      search();
      return;
    }
    pass.<RowRanges.Page>read(
        done -> ranges.versions(from, end, key -> true, done),
        page -> page.rows().size(),
        page -> {
          boolean hasHinted = false;
          for (KeyedRow row : page.rows()) {
            if (ring.isForeign(row.entry()) && !ports.hintTable().isHeld(row.entry())) {
              ports.hints().keepForOwners(row.entry(), row.row());
              hasHinted = true;
            }
          }
          Runnable next = () -> search(page.until(), end);
          pass.rest(Walker.Pace.PROMPT, hasHinted ? () -> whenHintsHaveRoom(next) : next);
        });
  }

  /** Hints are held in memory, and after n was lowered most rows may need them. */
  private void whenHintsHaveRoom(Runnable task) {
    if (ports.hintTable().targets().stream().mapToLong(ports.hintTable()::bytes).sum()
        < MAX_HINT_BYTES) {
      task.run();
    } else {
      ports.loop().schedule(PAUSE_MILLIS, () -> whenHintsHaveRoom(task));
    }
  }
}
