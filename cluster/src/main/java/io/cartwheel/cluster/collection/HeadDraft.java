package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.VersionVector;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link Draft} that reads and writes the key's own row: a collection's metadata and
 * expiry, the import mark, and whether the next version overwrites the stored ones.
 */
@NullMarked
final class HeadDraft {
  private final Edits edits;
  private final KeyWriter writer;
  private final Keyspace keyspace;
  private final Row before;
  private final Reading original;

  /** Null until the collection has been created. */
  private @Nullable CollectionMetadata metadata;

  private long expiryMillis;

  /** When the collection that was there has expired; 0 if none has. */
  private long expiredMillis;

  private boolean isOverwritten;

  /** Overwritten by more than an increment, so that nothing of the earlier value is left. */
  private boolean isReplaced;

  /** The strings that go although the key is not overwritten. */
  private VersionVector deletedValues = VersionVector.EMPTY;

  private boolean keepsImportMark;
  private boolean isChanged;
  private boolean setsDeadline;

  /** How often the key has been deleted, overwritten or given a deadline. */
  private int writes;

  /**
   * @param before the stored row
   * @param visible that row without emptied heads, and with its deadlines imposed
   */
  HeadDraft(Edits edits, KeyWriter writer, Keyspace keyspace, Row before, Row visible) {
    this.edits = edits;
    this.writer = writer;
    this.keyspace = keyspace;
    this.before = before;
    this.original = shown(visible);
    if (wasCollection()) {
      metadata =
          CollectionMetadata.merged(
              original.live().get(0), visible, writer.execution().nowMillis());
      expiryMillis = original.live().get(0).expiryMillis();
    } else {
      for (int i = 0; i < visible.count(); i++) {
        if (visible.sibling(i).isCollection()) {
          expiredMillis = Math.max(expiredMillis, visible.sibling(i).expiryMillis());
        }
      }
    }
  }

  private boolean wasCollection() {
    return original.exists() && original.live().get(0).isCollection();
  }

  private Reading shown(Row row) {
    return Reading.of(
        row, keyspace.showsNewest(row.hasTokenWrite()), writer.execution().nowMillis());
  }

  /** The values that the key shows once it has no elements. */
  List<Sibling> valuesIn(Row visible) {
    if (!wasCollection()) {
      return original.live();
    }
    return visible.count() == 1 ? List.of() : shown(visible.without(Sibling::isCollection)).live();
  }

  Reading original() {
    return original;
  }

  boolean hasExpired() {
    return expiredMillis != 0;
  }

  boolean isOverwritten() {
    return isOverwritten;
  }

  boolean isChanged() {
    return isOverwritten || isChanged;
  }

  boolean isMaintenance() {
    return !isOverwritten && !setsDeadline && edits.hasOnlyExpired();
  }

  int writes() {
    return writes;
  }

  byte[] note() {
    return metadata == null ? Element.NO_VALUE : metadata.note();
  }

  void note(byte[] note) {
    metadata = new CollectionMetadata(born().bornMillis(), note);
  }

  void expireAt(long millis) {
    born();
    expiryMillis = writer.execution().storedExpiry(millis);
    setsDeadline = true;
    writes++;
    isChanged = true;
  }

  void overwrite(boolean isIncrement) {
    writes++;
    isOverwritten = true;
    isReplaced |= !isIncrement;
    metadata = null;
    expiredMillis = 0;
  }

  /** As {@link #overwrite}, for a collection that goes on with its metadata and its expiry. */
  void rewrite() {
    writes++;
    isOverwritten = true;
  }

  /** The collection has lost its last element, so the next write creates a new one. */
  void onEmptied() {
    metadata = null;
  }

  /** Deletes the strings that an earlier state of the row had, hidden behind its collection. */
  void deleteValuesOf(Row earlier) {
    deletedValues = earlier.context();
    isChanged |= before.siblings().stream().anyMatch(this::isDeletedValue);
  }

  private boolean isDeletedValue(Sibling sibling) {
    return !sibling.isCollection()
        && sibling.isLive(writer.execution().nowMillis())
        && deletedValues.covers(sibling.dot());
  }

  void markChanged() {
    isChanged = true;
  }

  void keepImportMark() {
    keepsImportMark = true;
  }

  /** Returns what takes back the changes from here on; see {@link Draft#resume}. */
  Runnable savepoint() {
    CollectionMetadata savedMetadata = metadata;
    long savedExpiryMillis = expiryMillis;
    boolean wasOverwritten = isOverwritten;
    boolean wasReplaced = isReplaced;
    boolean wasChanged = isChanged;
    boolean hadSetDeadline = setsDeadline;
    return () -> {
      metadata = savedMetadata;
      expiryMillis = savedExpiryMillis;
      isOverwritten = wasOverwritten;
      isReplaced = wasReplaced;
      isChanged = wasChanged;
      setsDeadline = hadSetDeadline;
    };
  }

  /** The key's next row, without what it knows of the elements. */
  Row nextRow(ValueDraft value) {
    Row beside =
        isOverwritten
            ? before.discard(before.context())
            : CollectionMetadata.besideNext(before, writer.execution().nowMillis());
    if (beside.count() > 0) {
      beside = beside.without(this::isDeletedValue);
    }
    return beside.with(nextSibling(value));
  }

  private Sibling nextSibling(ValueDraft value) {
    if (edits.type() != Draft.NONE) {
      return headWith(nextStamp()).marked(nextImportMark());
    }
    if (isOverwritten && !value.siblings().isEmpty()) {
      return value.toStore().marked(nextImportMark());
    }
    // What has expired is reaped sooner than a tombstone.
    return expiredMillis == 0
        ? writer.stamp().tombstone(isOverwritten ? Sibling.STRING : Sibling.EMPTIED)
        : writer.stamp().head(Sibling.EMPTIED, Element.NO_VALUE, expiredMillis).stripped();
  }

  /**
   * A flush must not take the removal of expired fields, or a consumer's empty read, for a client's
   * later write. After a single step, the line of the key needs the identity of such a read.
   */
  private Stamp nextStamp() {
    Stamp stamp = writer.stamp();
    boolean isUnnoticed =
        edits.isQuiet()
            && !isOverwritten
            && !setsDeadline
            && (edits.hasOnlyExpired() || keyspace.consistency().isTransactional());
    if (!isUnnoticed || !wasCollection()) {
      return stamp;
    }
    long clientTime = original.live().get(0).clientTime();
    return new Stamp(stamp.mint(), stamp.time(), new RequestId(RequestId.NO_PROCESS, clientTime));
  }

  /** A key is marked as imported only while it holds nothing that a client has written. */
  private int nextImportMark() {
    int mark = original.importMark();
    if (writer.execution().importMark() != Sibling.NOT_IMPORTED) {
      boolean isClients = original.exists() && mark == Sibling.NOT_IMPORTED && !isReplaced;
      return isClients ? Sibling.NOT_IMPORTED : writer.execution().importMark();
    }
    return isMaintenance() || keepsImportMark ? mark : Sibling.NOT_IMPORTED;
  }

  /** A collection that no command has changed shows the time of its last write. */
  Sibling shownHead(boolean hasChanges) {
    boolean isAsStored = original.exists() && !hasChanges;
    return headWith(isAsStored ? writer.stamp().at(original.live().get(0).time()) : writer.stamp());
  }

  private Sibling headWith(Stamp stamp) {
    byte[] encoded = born().encode(before, setsDeadline);
    return stamp.head(edits.type(), encoded, expiryMillis);
  }

  /** The collection's metadata, which the first write creates. */
  CollectionMetadata born() {
    if (metadata == null) {
      metadata = new CollectionMetadata(writer.execution().nowMillis(), Element.NO_VALUE);
      // No deadline of a collection that is known to have ended may take this one.
      setsDeadline = isOverwritten || !before.isEmpty();
      long ttlMillis = keyspace.defaultTtlMillis();
      expiryMillis =
          ttlMillis == 0
              ? Sibling.NO_EXPIRY
              : writer.execution().storedExpiry(writer.execution().nowMillis() + ttlMillis);
    }
    return metadata;
  }
}
