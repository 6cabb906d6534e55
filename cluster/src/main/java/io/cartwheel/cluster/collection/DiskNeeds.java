package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowNews;
import io.cartwheel.cluster.version.Sibling;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * What a transaction's changes of one key need from the disks: room, and protection against a power
 * loss. It judges the rows, whichever commands have made them. For one thread at a time.
 */
@NullMarked
public final class DiskNeeds {
  /** What rows store, in ascending order. */
  public enum Content {
    /** They are tombstones and heads. */
    NO_VALUES,
    /** They have values only because the rest is removed. */
    REMAINDER,
    /** They add data. */
    NEW_VALUES
  }

  /** The elements that a {@link Rewrite} has stored again, and no command has changed. */
  private Set<EntryId> copies = Set.of();

  private long extraBytes;
  private boolean isRewritten;
  private boolean isCleared;
  private boolean isMovedHere;
  private boolean hasRemovedElements;

  /**
   * Whether a row is new data for a disk that is low on space. A stream's counters and gaps are
   * not: they are written to remove its entries.
   */
  public static boolean addsData(EntryId id, Row after, Row before) {
    return RowNews.hasValueBeside(after, before)
        && (id instanceof Key || !ElementKind.recordsRemovals(id.element()));
  }

  /**
   * @param hasStoredElements whether the key had elements before the transaction
   */
  void onFinished(Draft draft, boolean hasStoredElements) {
    isCleared |= draft.isCleared() && hasStoredElements;
    isMovedHere |= draft.isMovedHere() && draft.hasChanges();
    Rewrite rewrite = draft.rewrite();
    if (rewrite != null) {
      isRewritten = true;
      extraBytes += rewrite.extraBytes();
      copies = copies.isEmpty() ? new HashSet<>() : copies;
    }
  }

  /**
   * @param isFirst whether the transaction has not changed the element before
   */
  void onElement(Draft.Made made, boolean isFirst) {
    hasRemovedElements |=
        isFirst && Element.isIn(made.before().row()) && !Element.isIn(made.after().row());
    if (!isRewritten) {
      return;
    }
    if (!hasSameValue(made.before().row(), made.after().row())) {
      copies.remove(made.id());
    } else if (isFirst) {
      copies.add(made.id());
    }
  }

  private static boolean hasSameValue(Row before, Row after) {
    if (!Element.isIn(after)) {
      return false;
    }
    byte[] value = after.sibling(0).value();
    return before.siblings().stream()
        .anyMatch(one -> one.form() == Sibling.Form.VALUE && Arrays.equals(one.value(), value));
  }

  Content ofElement(EntryId id, Row written) {
    if (!RowNews.hasValueBeside(written, Row.EMPTY)) {
      return Content.NO_VALUES;
    }
    return copies.contains(id) || !addsData(id, written, Row.EMPTY)
        ? Content.REMAINDER
        : Content.NEW_VALUES;
  }

  /** A JSON document is one value, so a removal from it stores the rest again. */
  static Content ofHead(Row before, Row after) {
    if (!RowNews.hasValueBeside(after, before)) {
      return Content.NO_VALUES;
    }
    return documentBytes(after) > 0 && documentBytes(after) < documentBytes(before)
        ? Content.REMAINDER
        : Content.NEW_VALUES;
  }

  private static int documentBytes(Row head) {
    return head.count() == 1 && head.sibling(0).type() == Sibling.JSON && head.sibling(0).hasValue()
        ? head.sibling(0).valueBytes()
        : 0;
  }

  /** How much more a {@link Content#REMAINDER} takes than tombstones for what goes. */
  long extraBytes(Row before, Row after) {
    return extraBytes + (RowNews.hasValueBeside(after, before) ? documentBytes(after) : 0);
  }

  /** Whether the floor deletes old elements that only the transaction's rows bring back. */
  public boolean isRewritten() {
    return isRewritten;
  }

  /** Whether the floor deletes elements from before the transaction. */
  public boolean isCleared() {
    return isCleared;
  }

  /** Whether the transaction takes something out of the key, which another key may have got. */
  boolean losesData(Row headBefore, Row headAfter) {
    return isCleared || hasRemovedElements || (hasValue(headBefore) && !hasValue(headAfter));
  }

  private static boolean hasValue(Row head) {
    return RowNews.hasValueBeside(head, Row.EMPTY);
  }

  /** Whether the key gets the contents of another key, which the transaction deletes. */
  public boolean isMovedHere() {
    return isMovedHere;
  }
}
