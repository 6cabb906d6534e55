package io.cartwheel.server.backup;

import java.util.List;

/**
 * The records of a range of keys, as stored.
 *
 * @param start by which the next backup finds its own version of the range; unused in format 1
 * @param contentBytes the length of the records; unused in format 1
 * @param chunks a base with all records of some earlier time, then the {@link Delta}s since
 */
record Segment(Boundary start, int contentBytes, List<Chunk> chunks) {
  /**
   * Names a cut between two segments, alike in all backups that have it.
   *
   * @param position on the ring; unsigned, and never less than that of the cut before
   * @param hash tells apart the cuts at one position, as in a large collection
   */
  record Boundary(long position, long hash) {
    static final Boundary FIRST = new Boundary(0, 0);

    /** A cut that the size forces moves with each change before it, so it is named by counting. */
    Boundary nextForced() {
      return new Boundary(position, hash + 1);
    }
  }

  static long bytesOf(List<Chunk> chunks) {
    return chunks.stream().mapToLong(Chunk::bytes).sum();
  }
}
