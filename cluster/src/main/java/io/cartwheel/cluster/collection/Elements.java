package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.collection.StoredKey.Use;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The elements of one kind in a {@link Draft}: a map from names to values, with ranks. Each method
 * may throw as the draft's do.
 */
public final class Elements {
  private final Edits edits;
  private final ElementKind kind;

  Elements(Edits edits, ElementKind kind) {
    this.edits = edits;
    this.kind = kind;
  }

  /** O(1). */
  public long size() {
    return edits.count(kind);
  }

  /** Null if there is none of this name. */
  public @Nullable Element get(byte[] name) {
    return size() == 0 ? null : known(name).element();
  }

  /** Which of these names there are, by their places. It asks the index, and reads no row. */
  public BitSet present(List<byte[]> names) {
    BitSet present = new BitSet();
    if (size() == 0) {
      return present;
    }
    edits.execution().onRead(names.size(), 0);
    ElementIndex index = edits.index(kind);
    boolean areResident = true;
    for (int i = 0; i < names.size(); i++) {
      byte[] stored = kind.stored(names.get(i));
      areResident &= index.isResident(stored);
      present.set(i, areResident && index.contains(stored));
    }
    if (!areResident) {
      throw new CacheMiss();
    }
    return present;
  }

  /** All that is known of a name: its versions, removals included. */
  public Row versions(byte[] name) {
    return known(name).row();
  }

  /** All values that were written concurrently under a name, in order of their dots. */
  public List<Element> siblings(byte[] name) {
    return versions(name).siblings().stream()
        .filter(sibling -> sibling.form() == Sibling.Form.VALUE)
        .map(sibling -> Element.of(name, sibling))
        .toList();
  }

  /**
   * These are about to be read, put or removed. Without this, a command would begin again for each
   * one that is on the disk only.
   */
  public void expect(List<byte[]> names) {
    expect(names, Use.READ);
  }

  /** The same for those that are only going to be put. */
  public void expectPuts(List<byte[]> names) {
    expect(names, useToPut());
  }

  private Use useToPut() {
    return kind.isUnited() ? Use.READ : Use.OVERWRITE;
  }

  /** The same for those that are going to be removed. */
  public void expectRemovals(List<byte[]> names) {
    expect(names, ElementWrites.useToRemove(edits, kind));
  }

  private void expect(List<byte[]> names, Use use) {
    if (names.size() > 1) {
      List<byte[]> stored = new ArrayList<>(names.size());
      names.forEach(name -> stored.add(kind.stored(name)));
      edits.getAll(stored, use);
    }
  }

  /**
   * Overwrites all known values of a name. Also to put the same again is a write: it wins over a
   * concurrent remove. A bit set keeps the bits that it has, so that a copy in several steps undoes
   * no write that came between them.
   *
   * @return whether there was none
   */
  public boolean put(Element element) {
    KnownElement known = edits.get(kind.stored(element.name()), useToPut());
    boolean isNew = !Element.isIn(known.row());
    Element kept = kind.isUnited() ? known.element() : null;
    ElementWrites.put(edits, known, asStored(kept == null ? element : element.unitedWith(kept)));
    return isNew;
  }

  /**
   * As {@link #put}, for a number that has been incremented: concurrent increments add up.
   *
   * @param sum with its new value: decimal digits, or a {@link Score}
   */
  public void increment(Element sum) {
    ElementWrites.increment(edits, known(sum.name()), asStored(sum));
  }

  /** Gives another expiry, or {@link Sibling#NO_EXPIRY}, to an element that is there. */
  public void expireAt(Element element, long millis) {
    ElementWrites.renew(edits, known(element.name()), asStored(element.expiringAt(millis)));
  }

  /** The names of the first {@code most} fields whose expiry is {@link HeldExpiry held}. */
  public List<byte[]> held(int most) {
    return edits.held(most).stream().map(item -> kind.nameIn(Items.storedOf(item))).toList();
  }

  /** Removes all known values of a name; returns what was there, or null. */
  public @Nullable Element remove(byte[] name) {
    KnownElement known = edits.get(kind.stored(name), ElementWrites.useToRemove(edits, kind));
    Element element = known.element();
    if (element != null) {
      ElementWrites.put(edits, known, null);
    } else {
      ElementWrites.removeHidden(edits, known);
    }
    return element;
  }

  /** In unsigned order of their names, or of {@link ElementKind#cursorOf} for a scattered kind. */
  public Ranking byName() {
    return new Ranking(edits, kind, false);
  }

  /** In unsigned order of value, then name; only for a ranked kind. It reads no rows. */
  public Ranking byValue() {
    return new Ranking(edits, kind, true);
  }

  private Element asStored(Element element) {
    long millis = edits.execution().storedExpiry(element.expiryMillis());
    return millis == element.expiryMillis() ? element : element.expiringAt(millis);
  }

  private KnownElement known(byte[] name) {
    return edits.get(kind.stored(name), Use.READ);
  }
}
