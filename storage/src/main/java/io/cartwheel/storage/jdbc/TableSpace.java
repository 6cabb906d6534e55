package io.cartwheel.storage.jdbc;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.Compaction;
import io.cartwheel.storage.DiskUsage;

/** Measures and reclaims the space of a node's tables. Safe for use by all threads. */
interface TableSpace {
  /** So many rows have been put or deleted. */
  void onChanged(int rows);

  /** As {@link BackingStore#diskUsage}. */
  DiskUsage usage();

  /** As {@link BackingStore#compaction}. */
  Compaction compaction();

  /** As {@link BackingStore#compactionRoomBytes}. */
  long compactionRoomBytes();
}
