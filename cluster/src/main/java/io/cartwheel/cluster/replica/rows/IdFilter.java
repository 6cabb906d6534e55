package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Remembers ids by a few bits each, and says of nearly all others that they are not among them. It
 * never says so of one that is.
 *
 * <p>A Bloom filter whose bits for an id lie in one word, so that a look costs one access to memory
 * (Putze, Sanders and Singler, "Cache-, Hash- and Space-Efficient Bloom Filters", 2007). It grows
 * by further parts, each larger than the one before (Almeida, Baquero, Preguica and Hutchison,
 * "Scalable Bloom Filters", 2007). When it may not grow any more, it goes on with the last part,
 * and tells fewer ids apart. For one thread; others may ask, but may miss the latest ids.
 */
final class IdFilter {
  private static final int FIRST_WORDS = 8;

  /**
   * With {@link #BITS} for each, a full part takes about one other id in 200 for one of its own.
   */
  private static final int IDS_PER_WORD = 4;

  private static final int BITS = 5;

  /** How much larger each part is than the one before: each adds its own mistakes. */
  private static final int GROWTH = 4;

  private long maxWords;
  private long borrowedBytes;
  private volatile List<long[]> parts = List.of();
  private long words;

  /** How many more ids fit the last part. */
  private int left;

  /**
   * @param maxBytes that it may take; with less than 64 it remembers nothing, and tells nothing
   */
  IdFilter(long maxBytes) {
    this.maxWords = maxBytes / Long.BYTES;
  }

  /**
   * Remembers an id.
   *
   * @param hash of the id; others may share it, and are then taken for this one
   */
  void add(long hash) {
    // Also where it remembers nothing.
    if (mayHave(hash)) {
      return;
    }
    if (left == 0) {
      grow();
    }
    long mixed = mix(hash);
    long[] last = parts.get(parts.size() - 1);
    last[wordOf(mixed, last)] |= bitsOf(mixed);
    left--;
  }

  /** Lets it grow beyond its own bytes, if it is full and so many are to spare. */
  void borrow(AtomicLong spareBytes) {
    if (left > 0 || parts.isEmpty()) {
      return;
    }
    long wanted =
        Long.BYTES
            * Math.max(0, words + (long) GROWTH * parts.get(parts.size() - 1).length - maxWords);
    long got = Math.min(wanted, spareBytes.getAndUpdate(spare -> Math.max(0, spare - wanted)));
    borrowedBytes += got;
    maxWords += got / Long.BYTES;
  }

  long borrowedBytes() {
    return borrowedBytes;
  }

  /** False only if the id certainly has not been added. */
  boolean mayHave(long hash) {
    long mixed = mix(hash);
    long bits = bitsOf(mixed);
    List<long[]> all = parts;
    for (int i = all.size() - 1; i >= 0; i--) {
      long[] part = all.get(i);
      if ((part[wordOf(mixed, part)] & bits) == bits) {
        return true;
      }
    }
    return maxWords < FIRST_WORDS;
  }

  private void grow() {
    int last = parts.isEmpty() ? FIRST_WORDS : parts.get(parts.size() - 1).length;
    long next = Math.min(maxWords - words, parts.isEmpty() ? FIRST_WORDS : (long) GROWTH * last);
    if (next >= last && next <= Integer.MAX_VALUE / IDS_PER_WORD) {
      parts = Stream.concat(parts.stream(), Stream.of(new long[(int) next])).toList();
      words += next;
    }
    // A small part adds as many false positives as a large one, and is cheap to leave half full.
    boolean isSmall = words * GROWTH * GROWTH <= maxWords;
    left = parts.get(parts.size() - 1).length * (isSmall ? IDS_PER_WORD / 2 : IDS_PER_WORD);
  }

  /** The finalizer of MurmurHash3: positions in one partition begin alike. */
  private static long mix(long hash) {
    long mixed = (hash ^ hash >>> 33) * 0xff51afd7ed558ccdL;
    mixed = (mixed ^ mixed >>> 33) * 0xc4ceb9fe1a85ec53L;
    return mixed ^ mixed >>> 33;
  }

  private static int wordOf(long mixed, long[] part) {
    return (int) (((mixed >>> Integer.SIZE) * part.length) >>> Integer.SIZE);
  }

  private static long bitsOf(long mixed) {
    long bits = 0;
    for (int i = 0; i < BITS; i++) {
      bits |= 1L << (mixed >>> (i * 6));
    }
    return bits;
  }

  void write(ByteWriter out) {
    out.writeVarint(maxWords).writeVarint(borrowedBytes).writeVarint(left);
    out.writeList(
        parts,
        (to, part) -> {
          to.writeVarint(part.length);
          Arrays.stream(part).forEach(to::writeLong);
        });
  }

  static IdFilter read(ByteReader in) {
    IdFilter filter = new IdFilter(in.readVarint() * Long.BYTES);
    filter.borrowedBytes = in.readVarint();
    filter.left = in.readVarint(Integer.MAX_VALUE);
    filter.parts = in.readList(IdFilter::readPart);
    filter.words = filter.parts.stream().mapToLong(part -> part.length).sum();
    return filter;
  }

  private static long[] readPart(ByteReader in) {
    long[] part = new long[in.readCount(Long.BYTES)];
    Arrays.setAll(part, word -> in.readLong());
    return part;
  }

  /**
   * Lets a filter that was read grow to other bytes of its own.
   *
   * @return false if it takes more already, or has remembered nothing for want of room
   */
  boolean fitTo(long maxBytes) {
    long allowedWords = maxBytes / Long.BYTES + borrowedBytes / Long.BYTES;
    if (words > allowedWords || (maxWords < FIRST_WORDS && allowedWords >= FIRST_WORDS)) {
      return false;
    }
    maxWords = allowedWords;
    return true;
  }
}
