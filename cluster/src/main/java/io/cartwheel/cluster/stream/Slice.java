package io.cartwheel.cluster.stream;

import io.cartwheel.cluster.message.KeyedPack;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.StreamMessages.FetchedPage;
import io.cartwheel.cluster.ring.EntryId;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The part of a page that is stored in one commit. Clients get their turn between two. */
record Slice(List<KeyedRow> rows, List<KeyedPack> packs) {
  private static final int MAX_ROWS = 256;
  private static final int MAX_BYTES = 256 << 10;

  /** A pack is staged as one record, so this many of its rows count as one. */
  private static final int PACKED_PER_ROW = 3;

  static Queue<Slice> of(FetchedPage page) {
    Queue<Slice> slices = new ArrayDeque<>();
    cut(page.rows(), row -> 1, KeyedRow::sizeBytes, rows -> slices.add(new Slice(rows, List.of())));
    cut(
        page.packs(),
        pack -> 1 + pack.rowCount() / PACKED_PER_ROW,
        KeyedPack::sizeBytes,
        packs -> slices.add(new Slice(List.of(), packs)));
    return slices;
  }

  private static <T> void cut(
      List<T> all, ToIntFunction<T> rowsOf, ToLongFunction<T> bytesOf, Consumer<List<T>> onPart) {
    int from = 0;
    int rows = 0;
    long bytes = 0;
    for (int to = 1; to <= all.size(); to++) {
      rows += rowsOf.applyAsInt(all.get(to - 1));
      bytes += bytesOf.applyAsLong(all.get(to - 1));
      if (to == all.size() || rows >= MAX_ROWS || bytes >= MAX_BYTES) {
        onPart.accept(all.subList(from, to));
        from = to;
        rows = 0;
        bytes = 0;
      }
    }
  }

  int rowCount() {
    return rows.size() + packs.stream().mapToInt(KeyedPack::rowCount).sum();
  }

  long sizeBytes() {
    return rows.stream().mapToLong(KeyedRow::sizeBytes).sum()
        + packs.stream().mapToLong(KeyedPack::sizeBytes).sum();
  }

  /** Of a pack, only the key. */
  Stream<EntryId> entries() {
    return Stream.concat(rows.stream().map(KeyedRow::entry), packs.stream().map(KeyedPack::key));
  }
}
