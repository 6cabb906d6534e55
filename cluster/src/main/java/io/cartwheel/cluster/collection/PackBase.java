package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All rows of a small key as a transaction has read them. Immutable.
 *
 * @param fingerprint of their record; {@link PackRecord#UNKNOWN} if that is not to be swapped
 */
public record PackBase(Pack pack, long fingerprint) {
  public static final PackBase ABSENT = new PackBase(Pack.EMPTY, PackRecord.OF_ABSENT_KEY);

  /** A key that has never had elements. */
  public static PackBase ofPlain(StoredRow head) {
    return head.isAbsent() ? ABSENT : new PackBase(new Pack(head, List.of()), PackRecord.UNKNOWN);
  }

  /** A pack that a peer has sent; null if the bytes are none. */
  public static @Nullable PackBase tryDecode(byte[] bytes) {
    try {
      return new PackBase(
          PackCodec.decode(bytes, 0, bytes.length),
          PackRecord.fingerprintOf(bytes, 0, bytes.length));
    } catch (MalformedException noPack) {
      return null;
    }
  }

  /** Merges the transaction's rows as an owner would; null if they have to travel as rows. */
  public @Nullable PackSwap swapFor(RemoteKey copy, Pack.Limits limits) {
    if (!copy.isChanged() || copy.head().elements().isEmpty()) {
      return null;
    }
    List<Draft.Made> merged = new ArrayList<>();
    copy.forEachChange((id, row) -> {
      StoredRow before = id instanceof Key ? pack.head() : pack.find(id.element());
      merged.add(new Draft.Made(id, before, before.merge(row)));
    });
    for (Draft.Made row : merged) {
      // The receiver of a summarized swap applies the vector limit only to the head.
      if (row.after().row().context().size() > copy.head().context().size()) {
        return null;
      }
    }
    PackChange change = PackChange.tryApply(copy.key(), pack, merged, limits);
    return change == null ? null : PackSwap.of(fingerprint, change, true);
  }
}
