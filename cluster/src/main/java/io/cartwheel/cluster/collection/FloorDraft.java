package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.collection.tree.Item;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.Row;
import java.util.List;

/**
 * The part of a {@link Draft} that deletes elements in bulk. It decides how far the key's floor
 * rises, and gives tombstones to the elements that the floor may not pass; see {@link
 * ObservedRemoval}.
 */
final class FloorDraft {
  private final Edits edits;
  private final KeyWriter writer;
  private final Keyspace keyspace;
  private final Row before;
  private final ElementContext known;

  /** The writes whose elements are deleted. Elements of later writes stay. */
  private Frontier deleted = Frontier.EMPTY;

  /**
   * @param before the stored head
   * @param known what that head and the index know of the elements
   */
  FloorDraft(Edits edits, KeyWriter writer, Keyspace keyspace, Row before, ElementContext known) {
    this.edits = edits;
    this.writer = writer;
    this.keyspace = keyspace;
    this.before = before;
    this.known = known;
  }

  /** Whether no write of an element is known. */
  boolean isEmpty() {
    return known.isEmpty();
  }

  /** Deletes the elements of the stored collection, which has expired. */
  void deleteExpired() {
    deleted = CollectionMetadata.writtenUnder(before);
  }

  /** Takes back all deletes. */
  void reset() {
    deleted = Frontier.EMPTY;
  }

  /** Whether no write is in transit, so that the floor alone can delete all stored elements. */
  boolean canPassAll() {
    return ObservedRemoval.isCurrent(edits, keyspace) && removal().needsNoTombstones();
  }

  boolean deletePart() {
    ObservedRemoval removal = removal();
    if (removal.needsNoTombstones() || removal.seen().live() == 0) {
      return false;
    }
    List<Item> part = removal.firstPart(edits);
    if (edits.execution().memoryLimitBytes() == Long.MAX_VALUE) {
      // Each rise of the floor has the whole index sifted, so only the first part raises it.
      deleted = before.holds(edits.execution().request()) ? Frontier.EMPTY : removal.floor();
    } else if (part.size() == removal.seen().live()
        || ObservedRemoval.canPassWritesInTransit(edits, keyspace)) {
      // A transaction cannot hold the index to sift it, so only its delete raises the floor.
      return false;
    }
    ObservedRemoval.remove(edits, part);
    return true;
  }

  void requireDeletable() {
    ExecutionContext execution = edits.execution();
    // Otherwise the writes in transit arrive while the key is being copied.
    if (!ObservedRemoval.isCurrent(edits, keyspace)) {
      removal().aboveFloor(execution, execution.maxChanged() / 2);
    }
  }

  private ObservedRemoval removal() {
    return new ObservedRemoval(
        edits.stored().index(), known.floor().join(deleted).join(writer.completeWrites(keyspace)));
  }

  /** Whether no element has changed since the snapshot. */
  boolean isUnchangedSince(FloorDraft snapshot) {
    return snapshot.known.covers(known)
        && snapshot.edits.stored().index().digest() == edits.stored().index().digest();
  }

  /** Deletes the snapshot's elements, except those that have changed since. */
  void deleteAsOf(FloorDraft snapshot) {
    ObservedRemoval removal = snapshot.removal();
    removal.removeUnchanged(edits);
    deleted = removal.floor();
  }

  /** Deletes all stored elements that the request has not written again. */
  void deleteAll() {
    if (ObservedRemoval.canPassWritesInTransit(edits, keyspace)) {
      deleted = deleted.join(known.written());
    } else if (!known.isEmpty()) {
      ObservedRemoval removal = removal();
      removal.completeClearing(edits);
      deleted = removal.floor();
    }
  }

  /**
   * Removing the last element does not raise the floor, because other elements may be in transit.
   */
  ElementContext nextContext(boolean isOverwritten) {
    ElementContext next = known.without(deleted);
    if (!isOverwritten) {
      next =
          next.without(
              edits.isCleared() ? CollectionMetadata.writtenUnder(before) : writer.spent());
    }
    if (edits.changed().isEmpty()) {
      return next;
    }
    return writer.withOwnWrite(next);
  }
}
