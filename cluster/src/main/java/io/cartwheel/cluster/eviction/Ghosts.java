package io.cartwheel.cluster.eviction;

/**
 * Remembers about as many removed keys as a cache holds, and learns from those that clients ask for
 * again how to divide the cache between its two queues. If such a <em>ghost</em> left during its
 * probation, the probation was too short; if it left the main queue, that was too small. This is
 * the rule of ARC (Megiddo and Modha, 2003).
 *
 * <p>A ghost is a fingerprint in a direct-mapped table, until a newer one takes its slot. Safe for
 * use by all threads.
 */
final class Ghosts {
  private static final double MIN_PROBATION_SHARE = 0.2;
  private static final double MAX_PROBATION_SHARE = 0.8;

  /** A ghost moves the room of so many keys. With one, the share lags behind a moving hot set. */
  private static final int KEYS_PER_STEP = 8;

  /** A ghost of the rarer kind weighs more, up to this factor. */
  private static final int MAX_WEIGHT = 16;

  private static final int MIN_SLOTS = 64;
  private static final int MAX_SLOTS = 1 << 26;

  /** The table is replaced once the number of keys differs from its length by this factor. */
  private static final double RESIZE_FACTOR = 1.5;

  // The bits of a slot. The others hold the fingerprint.
  private static final int PRESENT = 1;
  private static final int PROTECTED = 2;
  private static final int WANTED = 4;
  private static final int FLAG_BITS = 3;

  /** Below the bits of the hash slot, which all keys with one hash tag share. */
  private static final int FINGERPRINT_SHIFT = 32;

  /** Empty until the cache has been full, so that one with room takes no lock. */
  private volatile char[] slots = {};

  private int ofProbation;
  private int ofMain;
  private volatile double probationShare = MIN_PROBATION_SHARE;

  /** The part of the limit that the main queue leaves to keys on probation. */
  double probationShare() {
    return probationShare;
  }

  /** The cache is full with so many keys. */
  synchronized void fitTo(long keys, long maxBytes) {
    long wanted =
        Math.max(MIN_SLOTS, Math.min(keys, Math.min(MAX_SLOTS, maxBytes / Character.BYTES)));
    if (wanted > RESIZE_FACTOR * slots.length || slots.length > RESIZE_FACTOR * wanted) {
      slots = new char[(int) wanted];
      ofProbation = 0;
      ofMain = 0;
    }
  }

  void add(long position, boolean wasProtected) {
    if (slots.length > 0) {
      synchronized (this) {
        put(position, fingerprint(position) | PRESENT | (wasProtected ? PROTECTED : 0));
      }
    }
  }

  /** Without the lock: a stale answer only changes which key is evicted. */
  boolean contains(long position) {
    char[] table = slots;
    return table.length > 0
        && (table[Math.floorMod(position, table.length)] & ~(PROTECTED | WANTED))
            == (fingerprint(position) | PRESENT);
  }

  /** A client has asked for a key. Returns whether it is a ghost that nobody had asked for. */
  boolean onWanted(long position) {
    return contains(position) && markWanted(position);
  }

  /** A key has been created. Returns whether it was a ghost. */
  boolean remove(long position) {
    if (!contains(position)) {
      return false;
    }
    synchronized (this) {
      markWanted(position);
      put(position, 0);
    }
    return true;
  }

  private synchronized boolean markWanted(long position) {
    int ghost = slots[Math.floorMod(position, slots.length)];
    if (!contains(position) || (ghost & WANTED) != 0) {
      return false;
    }
    double weight =
        (ghost & PROTECTED) != 0 ? -weight(ofMain, ofProbation) : weight(ofProbation, ofMain);
    double share = probationShare + weight * KEYS_PER_STEP / slots.length;
    probationShare = Math.max(MIN_PROBATION_SHARE, Math.min(MAX_PROBATION_SHARE, share));
    put(position, ghost | WANTED);
    return true;
  }

  private static double weight(int ofItsKind, int ofOtherKind) {
    return Math.max(1, Math.min(MAX_WEIGHT, (double) ofOtherKind / ofItsKind));
  }

  private void put(long position, int ghost) {
    char[] table = slots;
    int index = Math.floorMod(position, table.length);
    count(table[index], -1);
    count(ghost, 1);
    table[index] = (char) ghost;
  }

  private void count(int ghost, int change) {
    if ((ghost & PROTECTED) != 0) {
      ofMain += change;
    } else if (ghost != 0) {
      ofProbation += change;
    }
  }

  private static int fingerprint(long position) {
    return (char) (position >>> FINGERPRINT_SHIFT << FLAG_BITS);
  }
}
