package io.cartwheel.cluster.ring;

import java.util.ArrayList;
import java.util.List;

/**
 * Keys with siblings, in the order of the ring. A cursor is the top bits of a position, and a page
 * never ends between two keys that have the same cursor.
 *
 * @param keys all from the cursor that was asked for up to {@code next}
 * @param next where the next page begins; {@link #END} if there is none
 */
public record ConflictPage(List<Key> keys, long next) {
  /** As many as a JavaScript client's number holds. */
  private static final int CURSOR_BITS = 53;

  /** Greater than every cursor. */
  public static final long END = 1L << CURSOR_BITS;

  /** A page ends once its keys have so many bytes, so that it fits into a message. */
  private static final int MAX_BYTES = 128 << 10;

  public static long cursorOf(long position) {
    return position >>> (Long.SIZE - CURSOR_BITS);
  }

  public static long positionOf(long cursor) {
    return cursor << (Long.SIZE - CURSOR_BITS);
  }

  /** {@link #next} as clients are told it: 0 at the end, as with SCAN. */
  public long clientCursor() {
    return next == END ? 0 : next;
  }

  /** Combines pages that begin at one cursor, as far as all of them reach. */
  public static ConflictPage merge(List<ConflictPage> pages, int limit) {
    long end = pages.stream().mapToLong(ConflictPage::next).min().orElse(END);
    Builder merged = new Builder(limit, Integer.MAX_VALUE);
    for (Key key : pages.stream().flatMap(page -> page.keys.stream()).sorted().toList()) {
      if (cursorOf(key.position()) >= end || !merged.visit(key, true)) {
        break;
      }
    }
    return merged.build(end);
  }

  /** Fills a page from keys that are visited in their order. */
  public static final class Builder {
    private final List<Key> keys = new ArrayList<>();
    private final int limit;
    private int visitsLeft;
    private long bytes;
    private long last = -1;
    private long next = END;

    /**
     * @param maxVisits bounds the work for a page, however few of the keys are wanted
     */
    public Builder(int limit, int maxVisits) {
      this.limit = limit;
      this.visitsLeft = maxVisits;
    }

    /** Returns false if the page has ended before this key. */
    public boolean visit(Key key, boolean isWanted) {
      long cursor = cursorOf(key.position());
      if (cursor != last && (keys.size() >= limit || bytes >= MAX_BYTES || visitsLeft <= 0)) {
        next = cursor;
        return false;
      }
      last = cursor;
      visitsLeft--;
      if (isWanted) {
        keys.add(key);
        bytes += key.bytes().length;
      }
      return true;
    }

    /**
     * @param end the cursor up to which keys were offered
     */
    public ConflictPage build(long end) {
      return new ConflictPage(keys, Math.min(next, end));
    }
  }
}
