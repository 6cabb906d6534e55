package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowCodec;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Merges the snapshots of several nodes into one ascending sequence, with one page of each in
 * memory.
 */
final class MergedRows {
  /** The pages of one node's {@code RowSnapshot}. */
  @FunctionalInterface
  interface Pages {
    byte[] next() throws IOException;
  }

  private static final class Cursor {
    private final Pages pages;
    private ByteReader page = new ByteReader(new byte[0]);
    private byte[] key = {};

    Cursor(Pages pages) {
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

    Row readRow() {
      int length = page.readCount(1);
      page.skip(length);
      return RowCodec.decode(page.array(), page.position() - length, length).row();
    }
  }

  @FunctionalInterface
  interface Visitor {
    void visit(EntryId id, Row row) throws IOException;
  }

  private final PriorityQueue<Cursor> cursors =
      new PriorityQueue<>((a, b) -> Arrays.compareUnsigned(a.key, b.key));

  MergedRows(List<Pages> nodes) throws IOException {
    for (Pages node : nodes) {
      enqueue(new Cursor(node));
    }
  }

  private void enqueue(Cursor cursor) throws IOException {
    if (cursor.advance()) {
      cursors.add(cursor);
    }
  }

  /** Visits each entry once, with what all nodes together know of it. */
  void forEach(Visitor visitor) throws IOException {
    while (!cursors.isEmpty()) {
      byte[] key = cursors.element().key;
      Row merged = Row.EMPTY;
      while (!cursors.isEmpty() && Arrays.equals(cursors.element().key, key)) {
        Cursor cursor = cursors.remove();
        merged = merged.merge(cursor.readRow());
        enqueue(cursor);
      }
      EntryId id = StorageKey.entryAt(key);
      if (id == null) {
        throw new MalformedException("a row's key of " + key.length + " bytes");
      }
      visitor.visit(id, merged);
    }
  }
}
