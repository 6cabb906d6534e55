package io.cartwheel.storage.divided;

import io.cartwheel.storage.StorageIterator;
import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** Several walks as one, in the order of all their keys; no two have the same key. */
final class MergedIterator implements StorageIterator {
  private final List<StorageIterator> walks;

  /** The keys at which they stand, null for those at their ends. */
  private final byte[] @Nullable [] keys;

  /** Which of them have yet to go on. Where one cannot, the same call may be made again. */
  private final boolean[] due;

  /** The walk with the present entry, -1 where there is none. */
  private int present = -1;

  /**
   * @param walks closed with this
   */
  MergedIterator(List<StorageIterator> walks) {
    this.walks = walks;
    this.keys = new byte[walks.size()][];
    this.due = new boolean[walks.size()];
    Arrays.fill(due, true);
  }

  @Override
  public boolean next() {
    for (int i = 0; i < keys.length; i++) {
      if (due[i]) {
        keys[i] = walks.get(i).next() ? walks.get(i).key() : null;
        due[i] = false;
      }
    }
    present = -1;
    for (int i = 0; i < keys.length; i++) {
      if (keys[i] != null && (present < 0 || Arrays.compareUnsigned(keys[i], keys[present]) < 0)) {
        present = i;
      }
    }
    if (present >= 0) {
      due[present] = true;
    }
    return present >= 0;
  }

  @Override
  public boolean trySeek(byte[] target) {
    for (int i = 0; i < keys.length; i++) {
      if (keys[i] != null && Arrays.compareUnsigned(keys[i], target) < 0) {
        if (!walks.get(i).trySeek(target)) {
          return false;
        }
        due[i] = true;
      }
    }
    return true;
  }

  @Override
  public byte[] key() {
    return current().key();
  }

  @Override
  public byte[] value() {
    return current().value();
  }

  private StorageIterator current() {
    if (present < 0) {
      throw new NoSuchElementException("next() was not called, or returned false");
    }
    return walks.get(present);
  }

  @Override
  public void close() {
    walks.forEach(StorageIterator::close);
  }
}
