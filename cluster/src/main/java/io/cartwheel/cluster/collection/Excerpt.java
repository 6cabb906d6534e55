package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.collection.tree.Seek;
import io.cartwheel.cluster.version.Row;
import java.util.List;

/**
 * A part of one key's index and elements, as its coordinator sends it to a {@link RemoteKey}.
 *
 * @param nextRank where {@link Request#fromRank} continues; the size of the index at its end
 */
public record Excerpt(List<StoredPage> pages, List<ElementRow> rows, int nextRank) {
  /** For {@link Request#fromRank}: no range is wanted. */
  public static final int NO_RANGE = Integer.MAX_VALUE;

  public static final Excerpt EMPTY = new Excerpt(List.of(), List.of(), 0);

  /** A page of the index in its stored form. */
  public record StoredPage(long number, byte[] bytes) {}

  /**
   * @param row empty if the element does not live
   */
  public record ElementRow(byte[] element, Row row) {}

  /**
   * What a {@link RemoteKey} asks for. It may get only the beginning of each list.
   *
   * @param elements each comes with the pages that lead to it
   * @param fromRank asks for a bounded run of pages and rows from this rank of the index on
   * @param seeks ask for pages below those that are named. They only save round trips
   */
  public record Request(List<Long> pages, List<byte[]> elements, int fromRank, List<Seek> seeks) {}

  /** About how many bytes it takes in a message. */
  public long sizeBytes() {
    long bytes = 0;
    for (StoredPage page : pages) {
      bytes += Long.BYTES + page.bytes.length;
    }
    for (ElementRow row : rows) {
      bytes += row.element.length + row.row.sizeBytes();
    }
    return bytes;
  }
}
