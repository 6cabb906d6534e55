package io.cartwheel.server.backup;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowCodec;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** Merges the nodes' copies of one row, and notes whose copies the result depends on. Reusable. */
final class RowCopies {
  private Row merged = Row.EMPTY;

  /** The nodes whose copies may have something that no other node's has. */
  private final BitSet soleHolders = new BitSet();

  /** The encoding of {@link #merged}, if the last decoded copy had all of it. */
  private @Nullable ByteBuffer complete;

  private long decoded;

  /** Takes a stored row. A copy that equals the result so far is not decoded. */
  @SuppressWarnings("ReferenceEquality") // A merge that brings nothing returns the same object.
  void add(int node, byte[] page, int from, int length) {
    ByteReader stored = RowCodec.headOf(page, from, length);
    RowCodec.readMint(stored); // Replicas differ in their local fields.
    ByteBuffer encoded = ByteBuffer.wrap(page, stored.position(), stored.remaining());
    Row before = merged;
    if (!encoded.equals(complete)) {
      Row copy = RowCodec.decode(page, from, length).row();
      decoded++;
      merged = before.merge(copy);
      complete = copy.merge(before) == copy ? encoded : null;
    }
    boolean isSoleHolder = merged != before || soleHolders.get(node);
    if (complete != null) {
      soleHolders.clear();
    }
    soleHolders.set(node, isSoleHolder);
  }

  /** Returns the merged row, adds the nodes that it depends on to the set, and begins the next. */
  Row take(BitSet needed) {
    Row row = merged;
    needed.or(soleHolders);
    merged = Row.EMPTY;
    soleHolders.clear();
    complete = null;
    return row;
  }

  /** How many copies have been decoded, of all rows. */
  long decoded() {
    return decoded;
  }
}
