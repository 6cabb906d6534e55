package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.storage.StorageIterator;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;

/**
 * All rows that a node had at one moment, read once, in pages. A page is a sequence of a storage
 * key and a stored row, each after its length. Keys never descend, but one can come twice. For I/O
 * threads.
 */
public final class RowSnapshot implements AutoCloseable {
  /** A page ends with the row that takes it to this size. */
  private static final int PAGE_BYTES = 256 << 10;

  private final StorageIterator stored;
  private final NavigableMap<byte[], byte[]> handedOff;
  private boolean isAtEnd;

  /**
   * @param handedOff as {@link HandedOffRows#stop} returns them
   */
  public RowSnapshot(StorageIterator stored, NavigableMap<byte[], byte[]> handedOff) {
    this.stored = stored;
    this.handedOff = handedOff;
  }

  /** The next page; empty after the last. */
  public synchronized byte[] nextPage() {
    ByteWriter page = new ByteWriter();
    while (!isAtEnd && page.size() < PAGE_BYTES) {
      isAtEnd = !stored.next();
      byte[] key = isAtEnd ? null : stored.key();
      while (!handedOff.isEmpty()
          && (key == null || Arrays.compareUnsigned(handedOff.firstKey(), key) <= 0)) {
        Map.Entry<byte[], byte[]> row = handedOff.pollFirstEntry();
        page.writeBytes(row.getKey()).writeBytes(row.getValue());
      }
      if (key != null) {
        page.writeBytes(key).writeBytes(stored.value());
      }
    }
    return page.finish();
  }

  @Override
  public synchronized void close() {
    stored.close();
  }
}
