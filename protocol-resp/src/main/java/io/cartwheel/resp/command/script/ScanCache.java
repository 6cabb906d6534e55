package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.request.Coordinator.ScanPage;
import io.cartwheel.cluster.request.Coordinator.ScanRequest;
import io.cartwheel.cluster.ring.Key;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The stretch of the ring that one script has walked, from which its further calls of KEYS and SCAN
 * are answered. It holds committed keys; {@link UncommittedKeys} adds the script's own writes.
 *
 * <p>A scan that continues the stretch reads ahead, in pages that double. A scan with another
 * prefix starts a new stretch for the namespace that both prefixes share, since it is probably part
 * of a loop over similar patterns. A single SCAN reads no more than it would outside a script.
 */
@NullMarked
final class ScanCache {
  private static final int MAX_READ_AHEAD_KEYS = 4_096;
  private static final int KEY_OVERHEAD_BYTES = 64;

  private final Function<ScanRequest, ScanPage> cluster;

  /** The request for the stretch's first page; null while there is no stretch. */
  private @Nullable ScanRequest stretch;

  /** The stretch's keys, in order of position. */
  private List<Key> keys = new ArrayList<>();

  private long nextPosition;
  private boolean reachesEndOfRing;
  private int readAheadKeys;
  private long sizeBytes;
  private boolean mayWidenPrefix = true;

  ScanCache(Function<ScanRequest, ScanPage> cluster) {
    this.cluster = cluster;
  }

  /** Reads at most one page from the cluster. The request's range must end with the ring. */
  ScanPage scan(ScanRequest request) {
    ScanRequest first = stretchFor(request);
    if (!reachesEndOfRing && request.from() == nextPosition) {
      int limit = Math.max(request.limit(), readAheadKeys);
      // Only a probe lets the keys without the prefix fill its page.
      boolean isProbe = request.names() == null && readAheadKeys == 0;
      append(
          cluster.apply(
              first.startingAt(nextPosition, limit).matching(isProbe ? null : _ -> true)));
      readAheadKeys = Math.min(2 * limit, MAX_READ_AHEAD_KEYS);
    }
    return pageFor(request);
  }

  long sizeBytes() {
    return sizeBytes;
  }

  /** Frees the memory. A wider prefix would only fill it again, with keys that nobody reuses. */
  void evict() {
    clear();
    stretch = null;
    mayWidenPrefix = false;
  }

  private void clear() {
    keys = new ArrayList<>();
    sizeBytes = 0;
    readAheadKeys = 0;
    reachesEndOfRing = false;
  }

  /** Starts a new stretch unless the request lies in the present one, or continues it. */
  private ScanRequest stretchFor(ScanRequest request) {
    byte[] prefix = request.prefix();
    if (stretch != null
        && stretch.database() == request.database()
        && stretch.types().equals(request.types())) {
      if (!startsWith(prefix, stretch.prefix())) {
        prefix = mayWidenPrefix ? sharedNamespace(prefix, stretch.prefix()) : prefix;
      } else if (Long.compareUnsigned(request.from(), stretch.from()) >= 0
          && (reachesEndOfRing || Long.compareUnsigned(request.from(), nextPosition) <= 0)) {
        return stretch;
      }
    }
    clear();
    nextPosition = request.from();
    // The stretch must also serve other patterns.
    stretch = request.withPrefix(prefix).matching(null);
    return stretch;
  }

  /** Gives {@code job:} for {@code job:10:} and {@code job:11:}, so that it also fits job 2. */
  private static byte[] sharedNamespace(byte[] one, byte[] other) {
    int shared = Arrays.mismatch(one, other);
    int end = shared;
    while (end > 0 && Character.isLetterOrDigit(one[end - 1] & 0xff)) {
      end--;
    }
    return Arrays.copyOf(one, end > 0 ? end : shared);
  }

  private void append(ScanPage page) {
    for (Key key : page.keys()) {
      keys.add(key);
      sizeBytes += KEY_OVERHEAD_BYTES + (long) key.bytes().length;
    }
    nextPosition = page.next();
    reachesEndOfRing = nextPosition == 0;
  }

  private ScanPage pageFor(ScanRequest request) {
    // Keys that share a cursor must share a page, or the next page would repeat some of them.
    long cursorMask = -1L << (Long.SIZE - request.granularityBits());
    List<Key> found = new ArrayList<>();
    long lastCursor = request.from();
    for (Key key : keys.subList(indexOf(request.from()), keys.size())) {
      if (startsWith(key.bytes(), request.prefix())) {
        long cursor = key.position() & cursorMask;
        if (found.size() >= request.limit() && cursor != lastCursor) {
          return new ScanPage(found, cursor);
        }
        found.add(key);
        lastCursor = cursor;
      }
    }
    return new ScanPage(found, nextPosition);
  }

  /** The index of the first key at this position or after it. */
  private int indexOf(long position) {
    int low = 0;
    int high = keys.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Long.compareUnsigned(keys.get(middle).position(), position) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private static boolean startsWith(byte[] name, byte[] prefix) {
    return name.length >= prefix.length
        && Arrays.equals(name, 0, prefix.length, prefix, 0, prefix.length);
  }
}
