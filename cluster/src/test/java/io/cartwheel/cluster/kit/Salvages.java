package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.salvage.LostRows;
import io.cartwheel.cluster.replica.salvage.SalvageNote;
import io.cartwheel.cluster.replica.salvage.SalvageRecovery;
import io.cartwheel.storage.Damage;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.KeyRange;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.util.List;

/** Does to any engine of a stopped node what a salvage and its operator do. */
public final class Salvages {
  public static final String FILE = "000042.sst";

  private Salvages() {}

  /** Removes a range, and leaves the note for the next start. */
  public static void lose(StorageEngine engine, Table table, KeyRange range) {
    Damage damage = new Damage(List.of(FILE), List.of(new Damage.Loss(table, range)), false);
    long id = NodeStore.peek(engine).salvages() * 31 + range.hashCode() + table.name().hashCode();
    WriteBatch.Operation note = new SalvageNote(id, damage, false, false).toWrite();
    try (WriteBatch batch = engine.newBatch();
        StorageIterator lost = engine.iterate(table, range.from(), range.to())) {
      while (lost.next()) {
        batch.delete(table, lost.key());
      }
      batch.put(note.table(), note.key(), note.value());
      engine.write(batch, Durability.SYNCED);
    }
  }

  /** What {@code cartwheel salvage} does last. */
  public static void recoverAndAccept(StorageEngine engine) {
    SalvageRecovery.run(engine);
    LostRows.read(NodeStore.peek(engine)).accepted().tryWrite(NodeStore.peek(engine));
  }

  /** Lets a node start that has found no good copy; returns whether it had. */
  public static boolean acceptLoss(StorageEngine engine) {
    LostRows lost = LostRows.read(NodeStore.peek(engine));
    return lost != null && lost.hasNoGoodCopy() && lost.accepted().tryWrite(NodeStore.peek(engine));
  }
}
