package io.cartwheel.storage.bdb;

import com.sleepycat.je.Cursor;
import com.sleepycat.je.Database;
import com.sleepycat.je.DatabaseEntry;
import com.sleepycat.je.LockMode;
import com.sleepycat.je.OperationStatus;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads the entries of a database, without locks. */
final class BdbEntries {
  private static final byte[] NO_VALUE = {};

  private BdbEntries() {}

  /** What is there now, perhaps not committed yet; null for nothing. */
  static byte @Nullable [] get(Database database, byte[] key) {
    DatabaseEntry value = new DatabaseEntry();
    OperationStatus status =
        database.get(null, new DatabaseEntry(key), value, LockMode.READ_UNCOMMITTED);
    return status == OperationStatus.SUCCESS ? value.getData() : null;
  }

  /**
   * Some entries in order, perhaps not committed yet: about as many bytes as asked for, and at
   * least one entry if there is any.
   *
   * @param from the least key
   * @param to a key beyond the last; null for none
   * @param withValues if not, they are empty, and only the inner nodes of the tree are read
   */
  static NavigableMap<byte[], byte[]> read(
      Database database, byte[] from, byte @Nullable [] to, long maxBytes, boolean withValues) {
    NavigableMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
    DatabaseEntry key = new DatabaseEntry(from);
    DatabaseEntry value = new DatabaseEntry();
    value.setPartial(0, 0, !withValues);
    long bytes = 0;
    try (Cursor cursor = database.openCursor(null, null)) {
      OperationStatus status = cursor.getSearchKeyRange(key, value, LockMode.READ_UNCOMMITTED);
      while (status == OperationStatus.SUCCESS
          && bytes < maxBytes
          && (to == null || Arrays.compareUnsigned(key.getData(), to) < 0)) {
        entries.put(key.getData(), withValues ? value.getData() : NO_VALUE);
        bytes += key.getSize() + value.getSize();
        status = cursor.getNext(key, value, LockMode.READ_UNCOMMITTED);
      }
    }
    return entries;
  }

  /** How many entries there are from a key on; walks over the inner nodes of the tree. */
  static long count(Database database, byte[] from) {
    DatabaseEntry key = new DatabaseEntry(from);
    DatabaseEntry nothing = new DatabaseEntry();
    nothing.setPartial(0, 0, true);
    try (Cursor cursor = database.openCursor(null, null)) {
      return cursor.getSearchKeyRange(key, nothing, LockMode.READ_UNCOMMITTED)
              == OperationStatus.SUCCESS
          ? 1 + cursor.skipNext(Long.MAX_VALUE, key, nothing, LockMode.READ_UNCOMMITTED)
          : 0;
    }
  }
}
