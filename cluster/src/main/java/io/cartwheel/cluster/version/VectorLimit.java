package io.cartwheel.cluster.version;

/**
 * Keeps contexts short. Applied when a row is stored, never in a merge, which would then not be
 * associative. The entry with the oldest time goes first, because an actor minted long ago may be
 * the latest writer. Two kinds of entries stay: those of siblings that are in the row, however
 * many, and those whose successor is younger than the grace, within which a replica that was away
 * may come back. Beyond {@link #HARD_FACTOR} times the limit, the grace no longer protects.
 *
 * <p>What a cut costs: a write that the cut entry covered may come back as a sibling of its
 * successor, from a replica that has missed what overwrote it. A cut never costs a value.
 * Immutable.
 */
public final class VectorLimit {
  /** For the sake of the grace, this many times the limit are kept, and no more. */
  public static final int HARD_FACTOR = 10;

  private final int entries;
  private final long graceMillis;

  /**
   * @param entries 1 or more
   * @param graceMillis entries younger than this are spared
   */
  public VectorLimit(int entries, long graceMillis) {
    if (entries < 1 || graceMillis < 0) {
      throw new IllegalArgumentException(entries + " entries, grace " + graceMillis + " ms");
    }
    this.entries = entries;
    this.graceMillis = graceMillis;
  }

  /** Whether there is anything that might be cut. */
  public boolean isExceededBy(Row row) {
    return row.context().size() > entries;
  }

  /**
   * @param now the present hybrid time
   */
  public Cut cut(Row row, long now) {
    return cutTo(entries, row, now);
  }

  /** Cuts only what exceeds {@link #HARD_FACTOR} times the limit, however old the rest is. */
  public Cut cutToHardLimit(Row row, long now) {
    return cutTo((long) entries * HARD_FACTOR, row, now);
  }

  private Cut cutTo(long size, Row row, long now) {
    VersionVector context = row.context();
    int young = 0;
    while (context.size() > size) {
      int oldest = oldestWithoutSibling(context, row);
      if (oldest < 0) {
        break;
      }
      long ageMillis = HybridClock.millisOf(now) - HybridClock.millisOf(nextTime(context, oldest));
      if (ageMillis < graceMillis) {
        if (context.size() <= (long) entries * HARD_FACTOR) {
          break;
        }
        young++;
      }
      context = context.without(oldest);
    }
    int gone = row.context().size() - context.size();
    return gone == 0
        ? new Cut(row, 0, 0)
        : new Cut(new Row(context, row.siblings()).knowing(row.elements()), gone, young);
  }

  /**
   * The same for a row whose writes have all seen each other, at no cost: an entry goes only if a
   * later one is older than the grace, so that no replica can still hold what it covers.
   */
  public Cut cutSerial(Row row, long now) {
    VersionVector context = row.context();
    int old = 0;
    for (int i = 0; i < context.size(); i++) {
      old +=
          HybridClock.millisOf(now) - HybridClock.millisOf(context.timeAt(i)) >= graceMillis
                  && !hasSibling(row, context.actorAt(i))
              ? 1
              : 0;
    }
    return new VectorLimit(Math.max(entries, context.size() - old + 1), graceMillis).cut(row, now);
  }

  /**
   * The time of the entry that follows this one, or its own if none does. A value can be old and
   * yet have been overwritten a moment ago, so other replicas may hold it until that write is old.
   */
  private static long nextTime(VersionVector context, int entry) {
    long own = context.timeAt(entry);
    long next = Long.MAX_VALUE;
    for (int i = 0; i < context.size(); i++) {
      if (context.timeAt(i) > own) {
        next = Math.min(next, context.timeAt(i));
      }
    }
    return next == Long.MAX_VALUE ? own : next;
  }

  private static int oldestWithoutSibling(VersionVector context, Row row) {
    int oldest = -1;
    for (int i = 0; i < context.size(); i++) {
      if ((oldest < 0 || context.timeAt(i) < context.timeAt(oldest))
          && !hasSibling(row, context.actorAt(i))) {
        oldest = i;
      }
    }
    return oldest;
  }

  private static boolean hasSibling(Row row, long actor) {
    for (int i = 0; i < row.count(); i++) {
      if (row.sibling(i).actor() == actor) {
        return true;
      }
    }
    return false;
  }

  /**
   * What is to be stored.
   *
   * @param row the very row that came in, if nothing was cut
   * @param entries how many were cut
   * @param youngEntries how many of these were younger than the grace: to be counted and logged
   */
  public record Cut(Row row, int entries, int youngEntries) {}
}
