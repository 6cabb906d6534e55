package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The step from one pack of a key to the next. Commands, merges and commits all change a pack in
 * this way, and the row store stages it as one row.
 *
 * @param headBefore its values may have been left out
 * @param elements the changed ones, by name; null if only their summary has come from a peer
 */
public record PackChange(
    Key key,
    StoredRow headBefore,
    PackRecord next,
    PackSummary summary,
    @Nullable List<Draft.Made> elements) {
  /** Derives the summary from two packs. */
  public static PackChange between(Key key, Pack base, PackRecord next) {
    return of(key, base.head(), next, differences(key, base.entries(), next.pack().entries()));
  }

  static PackChange of(Key key, StoredRow headBefore, PackRecord next, List<Draft.Made> elements) {
    return new PackChange(key, headBefore, next, PackSummary.of(elements, next.pack()), elements);
  }

  /**
   * Stores rows of the key in its pack, and drops what then lies below the floor.
   *
   * @return null if the result cannot be stored as a pack
   */
  public static @Nullable PackChange tryApply(
      Key key, Pack base, List<Draft.Made> rows, Pack.Limits limits) {
    if (rows.size() > 1 + base.entries().size() + limits.elements()) {
      return null;
    }
    StoredRow head = base.head();
    List<Pack.Entry> written = new ArrayList<>(rows.size());
    for (int i = 0; i < rows.size(); i++) {
      Draft.Made row = rows.get(i);
      if (row.id() instanceof Key) {
        head = row.after();
      } else {
        written.add(new Pack.Entry(row.id().element(), row.after()));
      }
    }
    Pack next = base.after(head, written);
    if (!next.implies(base.head().row().elements().floor())) {
      return null;
    }
    PackChange change = between(key, base, PackRecord.of(next));
    return limits.admit(change.summary.rows(), change.summary.contentBytes()) ? change : null;
  }

  private static List<Draft.Made> differences(
      Key key, List<Pack.Entry> before, List<Pack.Entry> after) {
    List<Draft.Made> changed = new ArrayList<>();
    for (int b = 0, a = 0; b < before.size() || a < after.size(); ) {
      int order = order(before, b, after, a);
      byte[] name = (order < 0 ? before.get(b) : after.get(a)).name();
      StoredRow was = order <= 0 ? before.get(b++).row() : StoredRow.ABSENT;
      StoredRow is = order >= 0 ? after.get(a++).row() : StoredRow.ABSENT;
      if (!Objects.equals(was, is)) {
        changed.add(new Draft.Made(ElementId.of(key, name), was, is));
      }
    }
    return changed;
  }

  /** Compares the names at two indexes; the end of a list comes after every name. */
  private static int order(List<Pack.Entry> before, int b, List<Pack.Entry> after, int a) {
    if (b == before.size()) {
      return 1;
    }
    return a == after.size()
        ? -1
        : Arrays.compareUnsigned(before.get(b).name(), after.get(a).name());
  }

  public boolean changesHead() {
    return !Objects.equals(headBefore, next.head());
  }

  /** The {@link #elements} of a change that was derived at this node. */
  public List<Draft.Made> requireElements() {
    return Objects.requireNonNull(elements);
  }

  /** The key, and the ids of those elements. */
  public List<EntryId> ids() {
    List<EntryId> ids = new ArrayList<>(1 + requireElements().size());
    ids.add(key);
    requireElements().forEach(element -> ids.add(element.id()));
    return ids;
  }

  /** The same change with its elements, which takes decoding the new record. */
  public PackChange withElements(Pack base) {
    return new PackChange(
        key, headBefore, next, summary, differences(key, base.entries(), next.pack().entries()));
  }

  /** The same change at a node that has these local fields before and after it. */
  public PackChange withMints(StoredRow.@Nullable Mint before, StoredRow.@Nullable Mint after) {
    if (Objects.equals(before, headBefore.mint()) && Objects.equals(after, next.head().mint())) {
      return this;
    }
    return new PackChange(
        key, new StoredRow(headBefore.row(), before), next.withMint(after), summary, elements);
  }
}
