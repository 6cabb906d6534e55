package io.cartwheel.cluster.replica.hints;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.storage.StorageIterator;
import java.util.ArrayList;
import java.util.List;

/** Reads the hints of one shard that an earlier process has left on the disk. */
final class StoredHints {
  /** After this many entries, the walk lets other work have its thread. */
  private static final int ENTRIES_PER_SLICE = 4_096;

  /** Takes a hint; on the shard's loop. */
  interface Taker {
    void take(NodeName target, EntryId id, HintKey.Hint hint);
  }

  private record Stored(NodeName target, EntryId id, HintKey.Hint hint) {}

  private final Disk disk;
  private final EventLoop loop;
  private final Share share;
  private final int partitions;

  StoredHints(Disk disk, EventLoop loop, Share share, int partitions) {
    this.disk = disk;
    this.loop = loop;
    this.share = share;
    this.partitions = partitions;
  }

  /**
   * Reads all that are there now.
   *
   * @param then called after the last one has been taken
   */
  void read(Taker taker, Runnable then) {
    readSlice(disk.snapshotOfHints(), taker, then);
  }

  private void readSlice(StorageIterator snapshot, Taker taker, Runnable then) {
    List<Stored> slice = new ArrayList<>();
    disk.onIo(
        () -> walk(snapshot, slice),
        loop,
        more -> {
          slice.forEach(one -> taker.take(one.target, one.id, one.hint));
          if (more) {
            readSlice(snapshot, taker, then);
          } else {
            then.run();
          }
        });
  }

  /** Returns whether there is more; closes the snapshot at its end. */
  private boolean walk(StorageIterator snapshot, List<Stored> into) {
    for (int i = 0; i < ENTRIES_PER_SLICE; i++) {
      if (!snapshot.next()) {
        snapshot.close();
        return false;
      }
      byte[] stored = snapshot.key();
      EntryId id = HintKey.id(stored);
      if (share.has(id.partition(partitions))) {
        into.add(new Stored(HintKey.target(stored), id, HintKey.hint(snapshot.value())));
      }
    }
    return true;
  }
}
