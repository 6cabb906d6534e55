package io.cartwheel.cluster.shard;

import io.cartwheel.storage.Durability;

/** Stores the {@link Promise}s of one shard, in order with its rows. On the shard's loop only. */
public record Promises(Ring ring, TransactionStorage storage, LocalRows rows) {
  /** Stages a promise, in place of an earlier one on the same subject. */
  public void put(Promise.Kind kind, byte[] subject, byte[] details) {
    Promise promise = new Promise(kind, ring.directoryOf(ring.self()), subject, details);
    storage.stageChunk(Promise.nameOf(kind, subject), promise.encode());
  }

  public void remove(Promise.Kind kind, byte[] subject) {
    storage.stageChunk(Promise.nameOf(kind, subject), null);
  }

  /** Runs a task once all that has been staged is on the disk. */
  public void whenSynced(Runnable task) {
    rows.whenStored(Durability.SYNCED, task);
  }
}
