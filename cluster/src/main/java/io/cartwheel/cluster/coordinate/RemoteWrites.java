package io.cartwheel.cluster.coordinate;

import io.cartwheel.cluster.coordinate.write.RemoteRows;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** What the links to other sites need of one shard's coordinator. */
public record RemoteWrites(CoordinatorShard coordinator, WriteHold hold) {
  /**
   * Writes {@link RemoteRows}, unless a backup is holding writes; on the shard's loop.
   *
   * @param done told whether a write quorum has stored them
   */
  public void merge(
      List<KeyedRow> rows,
      long readTime,
      BiConsumer<EntryId, Row> onMerged,
      Consumer<Boolean> done) {
    if (hold.tryBegin()) {
      coordinator.merge(
          new RemoteRows(rows, readTime, onMerged.andThen(this::settleIfContested)),
          isStored -> {
            hold.onEnded();
            done.accept(isStored);
          });
    } else {
      done.accept(false);
    }
  }

  /**
   * A head beside a SET or DEL may have no elements left, yet shows the key until it is settled.
   */
  private void settleIfContested(EntryId entry, Row merged) {
    if (merged.count() > 1
        && entry instanceof Key key
        && merged.siblings().stream().map(Sibling::isCollection).distinct().count() > 1) {
      coordinator.settleAt(key, 0);
    }
  }

  /** Runs a task on the shard's loop once its present requests are replicated; from any thread. */
  public void afterLocalRequests(Runnable task) {
    coordinator.afterRequests(() -> coordinator.whenReplicated(task));
  }
}
