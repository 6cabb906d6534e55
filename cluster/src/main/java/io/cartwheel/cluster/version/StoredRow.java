package io.cartwheel.cluster.version;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A row as one node stores it: what replicas exchange, and the node's own fields, which no merge
 * carries. Immutable.
 *
 * @param row what replicas exchange
 * @param mint the actor under which this node mints for this row, or null if it has not done so yet
 * @param blockBytes the size of the blocks into which the value is split on the disk; 0 if the row
 *     is one record. The row store sets it when it stages a row, and needs it back with the row
 *     that a change replaces
 */
public record StoredRow(Row row, @Nullable Mint mint, int blockBytes) {
  public static final StoredRow ABSENT = new StoredRow(Row.EMPTY, null);

  /**
   * The right to extend an actor. Only the process that wrote it uses it; see {@link DotAllocator}.
   *
   * @param actor under which this node last minted
   * @param counter the last counter it handed out
   * @param process random bits of the process that minted
   */
  public record Mint(long actor, long counter, long process) {}

  public StoredRow(Row row, @Nullable Mint mint) {
    this(row, mint, 0);
  }

  public boolean isSplit() {
    return blockBytes > 0;
  }

  /** How many records it has on the disk besides its own. */
  public int blockCount() {
    return isSplit() ? (row.sibling(0).storedBytes() - 1) / blockBytes + 1 : 0;
  }

  /** As {@link Row#versionsOnly}. */
  public StoredRow versionsOnly() {
    return new StoredRow(row.versionsOnly(), mint, blockBytes);
  }

  public boolean isAbsent() {
    return row.isEmpty() && mint == null;
  }

  /**
   * The row with another's versions merged in; the node's own fields stay. Returns this very object
   * if that changes nothing.
   */
  // Identity is meant: a merge that brings nothing returns its own row.
  @SuppressWarnings("ReferenceEquality")
  public StoredRow merge(Row other) {
    Row merged = row.merge(other);
    return merged == row ? this : new StoredRow(merged, mint);
  }

  /** Compares the contents, however they are stored. */
  @Override
  public boolean equals(Object other) {
    return other instanceof StoredRow that
        && row.equals(that.row)
        && Objects.equals(mint, that.mint);
  }

  @Override
  public int hashCode() {
    return Objects.hash(row, mint);
  }
}
