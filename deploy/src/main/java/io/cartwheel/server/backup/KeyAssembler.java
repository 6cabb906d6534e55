package io.cartwheel.server.backup;

import io.cartwheel.cluster.collection.CollectionMetadata;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.version.Deadlines;
import io.cartwheel.cluster.version.ElementSieve;
import io.cartwheel.cluster.version.HeldExpiry;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.backup.KeyPart;
import io.cartwheel.resp.command.type.DataTypes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Turns merged rows into what clients would have read at the time of the snapshot, by the rules of
 * {@code Draft}. Tombstones, expired values and versions are left out. It keeps one part of one key
 * in memory.
 */
final class KeyAssembler {
  // A part is restored in one step of its coordinator, which holds up other commands.
  private static final int PART_ELEMENTS = 512;
  private static final int PART_BYTES = 128 << 10;

  /** About what a record takes besides names and values. */
  private static final int OVERHEAD_BYTES = 8;

  private final Keyspaces keyspaces;
  private final long nowMillis;
  private final Segmenter out;
  private final SortedMap<Integer, Long> counts = new TreeMap<>();
  private long keys;
  private @Nullable OpenKey open;

  KeyAssembler(Keyspaces keyspaces, long nowMillis, Segmenter out) {
    this.keyspaces = keyspaces;
    this.nowMillis = nowMillis;
    this.out = out;
  }

  /** Takes the rows in the order of their storage keys, so a head comes before its elements. */
  void add(EntryId id, Row row) throws IOException {
    if (id instanceof Key key) {
      closeKey();
      open = key.database() == Database.SYSTEM ? null : new OpenKey(key, row);
    } else if (open != null && open.key.equals(Key.of(id))) {
      open.add(id, row);
    }
  }

  long keys() {
    return keys;
  }

  /** Returns how many keys each database has. */
  SortedMap<Integer, Long> finish() throws IOException {
    closeKey();
    out.flush();
    return counts;
  }

  private void closeKey() throws IOException {
    if (open != null && open.close()) {
      counts.merge(open.key.database(), 1L, Long::sum);
      keys++;
    }
    open = null;
  }

  private final class OpenKey {
    private final Key key;
    private final Row head;

    /** The live head of its collection, if any. */
    private final @Nullable Sibling collection;

    private final boolean hasExpiredElements;
    private List<Element> elements = new ArrayList<>();
    private byte type;
    private long bytes;
    private boolean isFirst = true;
    private Segment.@Nullable Boundary cut;

    OpenKey(Key key, Row stored) {
      this.key = key;
      this.head = Deadlines.imposedOn(ElementSieve.withoutEmptiedHeads(stored), nowMillis);
      List<Sibling> live = shown(head);
      this.collection = !live.isEmpty() && live.get(0).isCollection() ? live.get(0) : null;
      this.hasExpiredElements =
          collection == null && head.siblings().stream().anyMatch(Sibling::isCollection);
    }

    private List<Sibling> shown(Row row) {
      return Reading.of(row, keyspaces.of(key).showsNewest(row.hasTokenWrite()), nowMillis).live();
    }

    void add(EntryId id, Row row) throws IOException {
      ElementKind kind = ElementKind.of(id.element());
      if (kind == null) {
        throw new MalformedException("an element of an unknown kind");
      }
      Element element =
          DataTypes.collection(kind)
              .merged(kind, id.element(), ElementSieve.sift(row, head.elements()));
      if (element == null
          || hasExpiredElements
          || (element.expiryMillis() != Sibling.NO_EXPIRY && element.expiryMillis() <= nowMillis)) {
        return;
      }
      int size = OVERHEAD_BYTES + element.name().length + element.value().length;
      if (!elements.isEmpty()
          && (cut != null
              || kind.type() != type
              || elements.size() == PART_ELEMENTS
              || bytes + size > PART_BYTES)) {
        writeElements(false);
        // Of types that were written concurrently the greatest is shown, and that comes last.
        isFirst = kind.type() != type;
      }
      type = kind.type();
      elements.add(
          new Element(element.name(), element.value(), HeldExpiry.real(element.expiryMillis())));
      // Each element's row repeats the key.
      bytes += size + key.bytes().length;
      cut = Segmenter.cutAfter(id, size);
    }

    private void writeElements(boolean isLast) throws IOException {
      long expiryMillis = collection == null ? Sibling.NO_EXPIRY : collection.expiryMillis();
      byte[] note =
          collection == null || collection.type() != type
              ? Element.NO_VALUE
              : CollectionMetadata.merged(collection, head, nowMillis).note();
      out.add(
          key,
          new KeyPart(type, isFirst, isLast, HeldExpiry.real(expiryMillis), note, elements),
          cut);
      elements = new ArrayList<>();
      bytes = 0;
    }

    /** Returns whether the key exists. */
    boolean close() throws IOException {
      if (!elements.isEmpty()) {
        writeElements(true);
        return true;
      }
      Row strings = head.without(Sibling::isCollection);
      List<Sibling> shown = shown(strings);
      if (shown.isEmpty()) {
        return false;
      }
      // All of them, also where only the newest is shown. That is restored last, and stays newest.
      // But a backup cannot tell the siblings of tokens from those of plain writes, so under
      // conflicts = tokens it has only what is shown.
      Keyspace keyspace = keyspaces.of(key);
      boolean dropsHidden =
          keyspace.conflicts() == Keyspace.Conflicts.TOKENS
              && keyspace.showsNewest(strings.hasTokenWrite());
      List<Sibling> values =
          dropsHidden
              ? new ArrayList<>(shown)
              : Reading.of(strings, false, nowMillis).liveAndHidden();
      values.sort(Comparator.comparingLong(Sibling::time).thenComparing(Sibling::compareDots));
      if (shown.size() == 1) {
        // It can be a union of HyperLogLogs, or older than a counter that a SET has replaced.
        Sibling winner = shown.get(0);
        values.removeIf(one -> one.time() == winner.time() && one.isOfRequestOf(winner));
        values.add(winner);
      }
      for (int i = 0; i < values.size(); i++) {
        Sibling one = values.get(i);
        long expiryMillis = HeldExpiry.real(one.expiryMillis());
        out.add(
            key,
            new KeyPart(
                one.type(), i == 0, i == values.size() - 1, expiryMillis, one.value(), List.of()),
            Segmenter.cutAfter(key, OVERHEAD_BYTES + key.bytes().length + one.valueBytes()));
      }
      return true;
    }
  }
}
