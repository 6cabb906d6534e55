package io.cartwheel.cluster.version;

import java.util.ArrayList;
import java.util.List;

/**
 * Which of the concurrent heads of a collection say when it expires. Every write makes a head, but
 * most only repeat the deadline that they find. So the value of a head begins with its
 * <em>settings</em>: the writes that have chosen a deadline, or none, as far as it knows. A head is
 * <em>outdated</em> beside one that knows all its settings and more. Of the others the latest
 * deadline counts. That is a multi-value register (Shapiro, Preguica, Baquero and Zawirski, 2011)
 * to which the write of an element adds nothing. Pure.
 */
public final class Deadlines {
  private static final long NEVER = Long.MAX_VALUE;

  /** In the first byte: the head itself is a setting; earlier ones follow. */
  private static final int SETS = 1;

  private static final int KNOWS = 2;

  /**
   * A setting forgets those of more actors. It then counts as concurrent with them, which shortens
   * no life.
   */
  private static final int MAX_ACTORS = 10;

  private Deadlines() {}

  /**
   * Begins the value of the head that replaces those of a row.
   *
   * @param sets whether it chooses its deadline, or only repeats it
   */
  public static void writeSettings(ByteWriter out, Row row, boolean sets) {
    Frontier known = Frontier.EMPTY;
    for (int i = 0; i < row.count(); i++) {
      known = row.sibling(i).isCollection() ? known.join(settingsOf(row.sibling(i))) : known;
    }
    boolean knows = !known.isEmpty() && !(sets && known.actorCount() > MAX_ACTORS);
    out.writeByte((sets ? SETS : 0) | (knows ? KNOWS : 0));
    if (knows) {
      known.write(out);
    }
  }

  /** Reads what {@link #writeSettings} wrote; returns the settings before the head's own. */
  public static Frontier readSettings(ByteReader in) {
    return (in.readByte() & KNOWS) == 0 ? Frontier.EMPTY : Frontier.read(in);
  }

  private static Frontier settingsOf(Sibling head) {
    Frontier earlier = readSettings(new ByteReader(head.value()));
    return (head.value()[0] & SETS) == 0
        ? earlier
        : earlier.join(Frontier.of(head.actor(), head.time()));
  }

  /**
   * The row as it is to be judged, not stored: no head outlives the deadline that counts. But one
   * that was written after it has passed is of the next collection.
   */
  public static Row imposedOn(Row row, long nowMillis) {
    long millis = row.count() < 2 ? NEVER : countingMillis(row);
    if (millis == NEVER) {
      return row;
    }
    List<Sibling> siblings = new ArrayList<>(row.siblings());
    siblings.replaceAll(one ->
        wouldOutlive(one, millis) && !isAfter(one, millis, nowMillis)
            ? one.expiringAt(millis)
            : one);
    return new Row(row.context(), siblings).knowing(row.elements());
  }

  /** The writes that have expired, if such a later head has taken their elements for its own. */
  public static Frontier overlooked(Row row, long nowMillis) {
    long millis = row.count() < 2 ? NEVER : countingMillis(row);
    return millis != NEVER
            && row.siblings().stream()
                .anyMatch(one -> wouldOutlive(one, millis) && isAfter(one, millis, nowMillis))
        ? row.elements().written().upTo(HybridClock.ofMillis(millis) - 1)
        : Frontier.EMPTY;
  }

  private static boolean wouldOutlive(Sibling sibling, long millis) {
    return sibling.isCollection() && millisOf(sibling) > millis;
  }

  /** Hybrid time follows the fastest clock, so a head may be later than a deadline yet to come. */
  private static boolean isAfter(Sibling head, long millis, long nowMillis) {
    return millis <= Math.min(nowMillis, HybridClock.millisOf(head.time()));
  }

  private static long countingMillis(Row row) {
    if (!row.mayExpire()) {
      return NEVER;
    }
    List<Sibling> heads = row.siblings().stream().filter(Sibling::isCollection).toList();
    List<Frontier> all = heads.stream().map(Deadlines::settingsOf).toList();
    return heads.stream()
        .filter(head -> !isOutdated(settingsOf(head), all))
        .mapToLong(Deadlines::millisOf)
        .max()
        .orElse(NEVER);
  }

  private static boolean isOutdated(Frontier settings, List<Frontier> all) {
    return all.stream().anyMatch(other -> other.covers(settings) && !settings.covers(other));
  }

  private static long millisOf(Sibling head) {
    return head.expiryMillis() == Sibling.NO_EXPIRY ? NEVER : head.expiryMillis();
  }
}
