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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Walks the readable entries of a range in a store that does not change, and records the gaps.
 *
 * <p>An engine does not tell where a damaged block ends. So keys are treated as numbers, and an
 * exponential search finds the nearest one at which a new iterator can begin.
 */
public final class SkippingIterator implements StorageIterator {
  /** The first key for which a condition holds, and the one before it. */
  @SuppressWarnings("ArrayRecordComponent")
  private record Boundary(byte[] before, byte[] first) {}

  private final Function<KeyRange, StorageIterator> open;
  private final byte[] end;
  private final int precisionBytes;
  private final List<KeyRange> gaps = new ArrayList<>();

  /** All keys below this one have been returned, or lie in a gap. */
  private byte[] at;

  /** Where the present iterator ends: before some damage, or else at the end. */
  private byte[] limit;

  private @Nullable StorageIterator entries;
  private byte[] key = {};
  private byte[] value = {};

  /**
   * @param open makes an iterator, which throws {@link StorageException} at damage; any other
   *     exception ends the walk
   * @param precisionBytes how many bytes of a key the search distinguishes; each costs up to 48
   *     attempts per gap
   */
  public SkippingIterator(
      Function<KeyRange, StorageIterator> open, KeyRange range, int precisionBytes) {
    this.open = open;
    this.at = range.from();
    this.end = range.to();
    this.limit = end;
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
        if (step()) {
          return true;
        }
      } catch (StorageException damaged) {
        close();
        // An iterator that reads ahead may have failed beyond its next entry, so it is tried again.
        if (isFresh) {
          skipDamage();
        }
      }
    }
    return false;
  }

  /** Returns false at the {@link #limit}. */
  private boolean step() {
    entries = entries != null ? entries : open.apply(new KeyRange(at, limit));
    if (!Objects.requireNonNull(entries).next()) {
      close();
      at = limit;
      limit = end;
      return false;
    }
    key = entries.key();
    value = entries.value();
    at = KeyRange.successor(key);
    return true;
  }

  /** Reading ahead also fails for the sound entries before the damage, so those are read first. */
  private void skipDamage() {
    byte[] soundEnd = search(to -> !isReadable(at, to)).before;
    if (Arrays.compareUnsigned(at, soundEnd) < 0 && Arrays.compareUnsigned(soundEnd, limit) < 0) {
      limit = soundEnd;
    } else {
      byte[] resumed = search(from -> isReadable(from, end)).first;
      gaps.add(new KeyRange(at, resumed));
      at = resumed;
      limit = end;
    }
  }

  /** Finds a nearby key above {@link #at} for which a condition holds, or else the end. */
  private Boundary search(Predicate<byte[]> condition) {
    int width = Math.min(at.length + Long.BYTES, precisionBytes);
    Predicate<BigInteger> holds =
        number -> Arrays.equals(keyOf(number, width), end) || condition.test(keyOf(number, width));
    BigInteger start = new BigInteger(1, Arrays.copyOf(at, width));
    BigInteger low = start;
    BigInteger high = start.add(BigInteger.ONE);
    for (int bit = 1; !holds.test(high); bit++) {
      low = high;
      high = start.add(BigInteger.ONE.shiftLeft(bit));
    }
    while (high.subtract(low).bitLength() > 1) {
      BigInteger middle = low.add(high).shiftRight(1);
      if (holds.test(middle)) {
        high = middle;
      } else {
        low = middle;
      }
    }
    return new Boundary(low.equals(start) ? at : keyOf(low, width), keyOf(high, width));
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

  /** Whether an iterator over this range can begin. */
  private boolean isReadable(byte[] from, byte[] to) {
    try (StorageIterator probe = open.apply(new KeyRange(from, to))) {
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
