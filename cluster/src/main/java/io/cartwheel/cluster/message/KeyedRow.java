package io.cartwheel.cluster.message;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StringPatch;
import java.util.AbstractList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an entry holds: a whole row, or part of one.
 *
 * @param patch stands for the row's one value, which is omitted; only in a {@code Merge} or a
 *     commit record
 */
public record KeyedRow(EntryId entry, Row row, @Nullable StringPatch patch) {
  public KeyedRow(EntryId entry, Row row) {
    this(entry, row, null);
  }

  /**
   * The rows whose merge has the effect of a swap, the head first. Elements are decoded on demand.
   */
  public static List<KeyedRow> of(PackSwap swap) {
    return new AbstractList<>() {
      private @Nullable List<Pack.Entry> written;

      @Override
      public KeyedRow get(int index) {
        if (index == 0) {
          return new KeyedRow(swap.key(), swap.change().next().head().row());
        }
        if (written == null) {
          written = swap.written();
        }
        Pack.Entry entry = written.get(index - 1);
        return new KeyedRow(ElementId.of(swap.key(), entry.name()), entry.row().row());
      }

      @Override
      public int size() {
        return 1 + swap.writtenCount();
      }
    };
  }

  /** Whether its patch stands for a value that a replica lacks; a doubled or late one does not. */
  public boolean patchesValueBeside(Row ours) {
    return patch != null && !ours.merge(row).isWhole();
  }

  /** About how many bytes it takes in a message, or slightly more. */
  public long sizeBytes() {
    return sizeOf(entry, row) + (patch == null ? 0 : patch.sizeBytes());
  }

  /** About how many bytes its receiver holds to merge it: a patch needs its whole string. */
  public long mergedBytes() {
    return sizeBytes() + (patch == null ? 0 : patch.length());
  }

  /**
   * {@link #sizeBytes} for an entry and a row that are not yet together; sizes elsewhere are
   * derived from this.
   */
  public static long sizeOf(EntryId entry, Row row) {
    return entry.key().length + entry.element().length + row.sizeBytes();
  }
}
