package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.membership.stored.Restore;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.salvage.SalvageNote;
import io.cartwheel.storage.Damage;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.Rollback;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.WriteBatch;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the start on an engine that reports a {@link Rollback}. The node rejoins as an old
 * snapshot does. Unlike a snapshot, the engine can hold a part of a batch, so the node also
 * rebuilds its indexes as after a salvage. The rollback is acknowledged last, so a crash only
 * repeats this.
 */
final class RollbackRecovery {
  private static final Logger log = LoggerFactory.getLogger(RollbackRecovery.class);

  private static final Damage DAMAGE =
      new Damage(List.of("its rolled-back database"), List.of(), true);

  private RollbackRecovery() {}

  /** Does nothing without a rollback. Waits for the disk. */
  static void run(StorageEngine engine, LongSupplier random) {
    Rollback rollback = engine.rollback();
    if (rollback == null) {
      return;
    }
    log.warn(
        "the database has gone back to {}; only other nodes can have the later writes",
        rollback.describeState());
    Restore.markAsRolledBack(NodeStore.peek(engine), rollback.stateMillis(), random.getAsLong());
    WriteBatch.Operation note = new SalvageNote(random.getAsLong(), DAMAGE, false, false).toWrite();
    try (WriteBatch batch = engine.newBatch()) {
      batch.put(note.table(), note.key(), Objects.requireNonNull(note.value()));
      engine.write(batch, Durability.SYNCED);
    }
    rollback.acknowledge().run();
  }
}
