package io.cartwheel.storage.salvage;

import io.cartwheel.storage.KeyRange;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Walks the readable entries of a range in a store that does not change, and records the gaps.
 *
 * <p>An engine does not tell where a damaged block ends. So keys are treated as numbers, and an
 * exponential search finds the nearest one at which a new iterator can begin.
 */
public final class SkippingIterator implements StorageIterator {
  private final Function<KeyRange, StorageIterator> open;
  private final byte[] end;
  private final int precisionBytes;
  private final List<KeyRange> gaps = new ArrayList<>();

  /** All keys below this one have been returned, or lie in a gap. */
  private byte[] at;

  private @Nullable StorageIterator entries;
  private byte[] key = {};
  private byte[] value = {};

  /**
   * @param open makes an iterator, which throws {@link StorageException} at damage; any other
   *     exception ends the walk
   * @param precisionBytes how many bytes of a key the search distinguishes; each costs up to 16
   *     attempts per gap
   */
  public SkippingIterator(
      Function<KeyRange, StorageIterator> open, KeyRange range, int precisionBytes) {
    this.open = open;
    this.at = range.from();
    this.end = range.to();
    this.precisionBytes = precisionBytes;
  }

  /** The ranges that have been skipped so far, in order. */
  public List<KeyRange> gaps() {
    return gaps;
  }

  @Override
  public boolean next() {
    while (Arrays.compareUnsigned(at, end) < 0) {
      boolean isFresh = entries == null;
      try {
        return step();
      } catch (StorageException damaged) {
        close();
        // An iterator that reads ahead may have failed beyond its next entry, so it is tried again.
        if (isFresh) {
          byte[] resumed = nextReadable();
          gaps.add(new KeyRange(at, resumed));
          at = resumed;
        }
      }
    }
    return false;
  }

  private boolean step() {
    entries = entries != null ? entries : open.apply(new KeyRange(at, end));
    if (!Objects.requireNonNull(entries).next()) {
      at = end;
      return false;
    }
    key = entries.key();
    value = entries.value();
    at = KeyRange.successor(key);
    return true;
  }

  private byte[] nextReadable() {
    int width = Math.min(at.length + Long.BYTES, precisionBytes);
    BigInteger start = new BigInteger(1, Arrays.copyOf(at, width));
    BigInteger bad = start;
    BigInteger good = start.add(BigInteger.ONE);
    for (int bit = 1; !isReadableFrom(keyOf(good, width)); bit++) {
      bad = good;
      good = start.add(BigInteger.ONE.shiftLeft(bit));
    }
    while (good.subtract(bad).bitLength() > 1) {
      BigInteger middle = bad.add(good).shiftRight(1);
      if (isReadableFrom(keyOf(middle, width))) {
        good = middle;
      } else {
        bad = middle;
      }
    }
    return keyOf(good, width);
  }

  /** The key of this many bytes that stands for a number; at most the end of the range. */
  private byte[] keyOf(BigInteger number, int width) {
    if (number.bitLength() > width * Byte.SIZE) {
      return end;
    }
    // The extra bit keeps the leading zeros.
    byte[] bytes = Arrays.copyOfRange(number.setBit(width * Byte.SIZE).toByteArray(), 1, width + 1);
    return Arrays.compareUnsigned(bytes, end) < 0 ? bytes : end;
  }

  private boolean isReadableFrom(byte[] from) {
    if (Arrays.equals(from, end)) {
      return true;
    }
    try (StorageIterator probe = open.apply(new KeyRange(from, end))) {
      if (probe.next()) {
        probe.value();
      }
      return true;
    } catch (StorageException damaged) {
      return false;
    }
  }

  @Override
  public byte[] key() {
    return key;
  }

  @Override
  public byte[] value() {
    return value;
  }

  @Override
  public void close() {
    StorageIterator closed = entries;
    entries = null;
    if (closed != null) {
      closed.close();
    }
  }
}
