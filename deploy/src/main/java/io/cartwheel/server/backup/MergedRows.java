package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.Row;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Merges the snapshots of several nodes into one ascending sequence, with one page of each in
 * memory.
 *
 * <p>It can go on without one node. A failed write within a hash slot may be on that node alone, so
 * the slot in which the node is lost must owe nothing to it; else half of that write would be
 * merged.
 */
final class MergedRows {
  /** The pages of one node's {@code RowSnapshot}. */
  @FunctionalInterface
  interface Pages {
    byte[] next() throws IOException;
  }

  /** Decides whether the other nodes have all acknowledged writes. */
  @FunctionalInterface
  interface LossPolicy {
    boolean goesOnWithout(int node, RetryException cause) throws IOException;
  }

  private static final class Cursor {
    private final int node;
    private final Pages pages;
    private ByteReader page = new ByteReader(new byte[0]);
    private byte[] key = {};

    Cursor(int node, Pages pages) {
      this.node = node;
      this.pages = pages;
    }

    /** Moves to the next row's key; returns false at the end. */
    boolean advance() throws IOException {
      if (page.remaining() == 0) {
        page = new ByteReader(pages.next());
        if (page.remaining() == 0) {
          return false;
        }
      }
      key = page.readBytes();
      return true;
    }

    void readRow(RowCopies copies) {
      int length = page.readCount(1);
      page.skip(length);
      copies.add(node, page.array(), page.position() - length, length);
    }
  }

  private record Loss(int node, RetryException cause) {}

  @FunctionalInterface
  interface Visitor {
    void visit(EntryId id, Row row) throws IOException;
  }

  private final PriorityQueue<Cursor> cursors =
      new PriorityQueue<>((a, b) -> Arrays.compareUnsigned(a.key, b.key));

  private final List<Pages> nodes;
  private final LossPolicy policy;
  private final RowCopies copies = new RowCopies();

  /** The nodes that alone have supplied something in the current hash slot. */
  private final BitSet neededInSlot = new BitSet();

  private int slot;
  private @Nullable Loss loss;
  private boolean isLossAccepted;

  MergedRows(List<Pages> nodes, LossPolicy policy) {
    this.nodes = nodes;
    this.policy = policy;
  }

  long decodedRows() {
    return copies.decoded();
  }

  private void enqueue(Cursor cursor) throws IOException {
    try {
      if (cursor.advance()) {
        cursors.add(cursor);
      }
    } catch (RetryException e) {
      if (loss != null) {
        throw e;
      }
      loss = new Loss(cursor.node, e);
    }
  }

  /** Runs between two rows, once the other copies of the lost node's last row are known. */
  private void judgeLoss() throws IOException {
    if (loss != null && !isLossAccepted) {
      isLossAccepted = !neededInSlot.get(loss.node) && policy.goesOnWithout(loss.node, loss.cause);
      if (!isLossAccepted) {
        throw loss.cause;
      }
    }
  }

  /** Visits each entry once, with what all nodes together know of it. To be called once. */
  void forEach(Visitor visitor) throws IOException {
    for (int node = 0; node < nodes.size(); node++) {
      enqueue(new Cursor(node, nodes.get(node)));
    }
    judgeLoss();
    while (!cursors.isEmpty()) {
      byte[] key = cursors.element().key;

      while (!cursors.isEmpty() && Arrays.equals(cursors.element().key, key)) {
        Cursor cursor = cursors.remove();
        cursor.readRow(copies);
        enqueue(cursor);
      }
      EntryId id = StorageKey.entryAt(key);
      if (id == null) {
        throw new MalformedException("a row's key of " + key.length + " bytes");
      }
      if (Position.slot(id.position()) != slot) {
        slot = Position.slot(id.position());
        neededInSlot.clear();
      }
      visitor.visit(id, copies.take(neededInSlot));
      judgeLoss();
    }
  }
}
