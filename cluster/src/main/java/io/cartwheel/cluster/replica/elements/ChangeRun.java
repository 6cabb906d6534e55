package io.cartwheel.cluster.replica.elements;

import com.dynatrace.hash4j.hashing.Hashing;
import io.cartwheel.cluster.collection.KeyDigest;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.message.ElementState;
import io.cartwheel.cluster.version.Row;
import java.util.function.LongSupplier;

/**
 * Counts the changes of a key's elements, and names each run of changes by a single actor, as
 * {@link ElementState} reports them. Forgetting it is safe: a new one starts a new run, which at
 * worst makes a peer compare elements. On the shard's loop only.
 */
final class ChangeRun {
  private final LongSupplier names;
  private long name;
  private long actor;
  private long changes;

  /**
   * @param names unique across all nodes
   */
  ChangeRun(LongSupplier names) {
    this.names = names;
    this.name = names.getAsLong();
  }

  /** An element's row has changed. */
  void onStaged(Row after) {
    long writer = writerOf(after);
    if (writer == 0 || writer != actor) {
      name = names.getAsLong();
      actor = writer;
    }
    changes++;
  }

  ElementState state(long digest) {
    return new ElementState(digest, name, actor, changes);
  }

  /**
   * The state of a pack needs no history. Its run is a hash of the rows that the head's writer has
   * not written, and a hash of the other rows stands for the count of changes.
   */
  static ElementState stateOf(Pack pack) {
    long actor = writerOf(pack.head().row());
    long run = actor;
    long changes = 0;
    for (int i = 0; i < pack.entries().size(); i++) {
      Pack.Entry entry = pack.entries().get(i);
      Row row = entry.row().row();
      long hash = KeyDigest.of(row, Hashing.xxh3_64().hashBytesToLong(entry.name()));
      if (actor != 0 && writerOf(row) == actor) {
        changes ^= hash;
      } else {
        run ^= hash;
      }
    }
    return new ElementState(pack.digest(), run, actor, changes);
  }

  /** The actor of a row's only sibling; 0 if it has none or several. */
  private static long writerOf(Row row) {
    return row.count() == 1 ? row.sibling(0).actor() : 0;
  }
}
