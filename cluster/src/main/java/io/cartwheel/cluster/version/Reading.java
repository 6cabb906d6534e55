package io.cartwheel.cluster.version;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a merged row shows to a reader. Siblings of one request count as one (the greatest dot
 * stands for them). So do siblings of equal value and expiry, unless one of them comes from a
 * read-modify-write. A tombstone or an expired value beside a live one is not shown. Siblings whose
 * values were left out are shown separately, because nobody knows whether they are equal. A
 * collection is never a conflict, and hides the strings beside it. Concurrent counters are shown as
 * their sum, see {@link StringCounters}. The type's {@link MergeRule} decides the rest.
 *
 * @param context what a reader has seen; the token is made from it
 * @param live the live siblings, in order of their dots; more than one if writes were concurrent
 * @param hidden the live values that the merge rule or a newer write hides. The context covers
 *     them, so whoever hands out a token must show them
 * @param instantMillis the time at which a read of replicas has found this; 0 for any other
 *     reading, or if nothing in it expires
 * @param slices null unless values have been omitted for a read of ranges; then those of the one
 *     live value, if there is one
 */
public record Reading(
    VersionVector context,
    List<Sibling> live,
    List<Sibling> hidden,
    long instantMillis,
    @Nullable List<ValueSlice> slices) {
  public static final Reading NOTHING = new Reading(VersionVector.EMPTY, List.of());

  public Reading(VersionVector context, List<Sibling> live) {
    this(context, live, List.of());
  }

  public Reading(VersionVector context, List<Sibling> live, List<Sibling> hidden) {
    this(context, live, hidden, 0, null);
  }

  /** The same with an {@link #instantMillis}. */
  public Reading at(long millis) {
    return new Reading(context, live, hidden, millis, slices);
  }

  /** The same with {@link #slices}. */
  public Reading with(List<ValueSlice> ofValue) {
    return new Reading(context, live, hidden, instantMillis, ofValue);
  }

  /** What the one live value holds in the ranges that the read has asked for. */
  public List<ValueSlice> slicesOf(List<ByteRange> ranges) {
    return slices != null ? slices : ByteRange.cutEach(live.get(0), ranges);
  }

  /** The same without its values, but for their lengths and these ranges of a single one. */
  public Reading sliced(List<ByteRange> ranges) {
    return new Reading(
        context,
        live.stream().map(Sibling::versionOnly).toList(),
        List.of(),
        instantMillis,
        live.size() == 1 ? slicesOf(ranges) : List.of());
  }

  /** A new list of the values that are shown, followed by the hidden ones. */
  public List<Sibling> liveAndHidden() {
    List<Sibling> all = new ArrayList<>(live);
    all.addAll(hidden);
    return all;
  }

  public boolean exists() {
    return !live.isEmpty();
  }

  public boolean isConflict() {
    return live.size() > 1;
  }

  /** As {@link Sibling#importMark}; none if the key is missing, or a client wrote any value. */
  public int importMark() {
    for (Sibling value : hidden.isEmpty() ? live : liveAndHidden()) {
      if (value.importMark() == Sibling.NOT_IMPORTED) {
        return Sibling.NOT_IMPORTED;
      }
    }
    return live.isEmpty() ? Sibling.NOT_IMPORTED : live.get(0).importMark();
  }

  /** The only live sibling, or null if nothing lives; not for a conflict. */
  public @Nullable Sibling single() {
    if (isConflict()) {
      throw new IllegalStateException(live.size() + " siblings");
    }
    return live.isEmpty() ? null : live.get(0);
  }

  /**
   * What a row shows at a time.
   *
   * @param newest whether the key shows only the latest of all siblings, nothing if that one is
   *     dead
   */
  public static Reading of(Row merged, boolean newest, long nowMillis) {
    Row row = ElementSieve.withoutEmptiedHeads(merged);
    Row standing = newest ? CounterResets.resolved(row) : row;
    Reading reading = ofResolved(Derivations.resolved(standing), newest, nowMillis);
    if (!newest || merged.count() < 2 || !reading.exists()) {
      return reading;
    }
    Sibling shown = reading.live.get(0);
    return new Reading(
        reading.context,
        List.of(ValueMerges.shownAsNewest(shown, merged, nowMillis)),
        reading.hidden);
  }

  private static Reading ofResolved(Row row, boolean newest, long nowMillis) {
    Sibling collection =
        row.count() > 1 ? collectionOf(Deadlines.imposedOn(row, nowMillis), nowMillis) : null;
    if (collection != null) {
      return new Reading(row.context(), List.of(collection));
    }

    if (row.count() == 1) {
      Sibling only = row.sibling(0);
      return new Reading(row.context(), only.isLive(nowMillis) ? List.of(only) : List.of());
    }
    if (newest) {
      // The end of a collection is often written by no client, and later than a SET beside it.
      Row strings = row.without(s -> s.isCollection() || s.type() == Sibling.EMPTIED);
      if (strings.count() == 0) {
        return new Reading(row.context(), List.of());
      }
      return ofNewest(row, latestOf(strings.siblings()), nowMillis);
    }
    return ofConcurrent(row.context(), List.copyOf(liveOf(row, nowMillis)));
  }

  private static Reading ofNewest(Row row, Sibling latest, long nowMillis) {
    List<Sibling> values = liveOf(row, nowMillis);
    if (!latest.isLive(nowMillis)) {
      return new Reading(row.context(), List.of(), values);
    }
    Sibling shown = row.hasTally() ? latestOf(values) : latest;
    return new Reading(
        row.context(),
        List.of(shown),
        values.stream()
            .filter(one -> one.compareDots(shown) != 0 && !sameToReaders(one, shown))
            .toList());
  }

  private static Reading ofConcurrent(VersionVector context, List<Sibling> values) {
    // Every write of a new key comes here, with an empty row.
    if (values.size() < 2) {
      return new Reading(context, values);
    }
    Sibling leading = values.get(0);
    for (Sibling value : values) {
      leading = outranks(value, leading) ? value : leading;
    }
    List<Sibling> hidden = ValueMerges.hiddenBy(leading, values);
    return new Reading(context, hidden.isEmpty() ? values : List.of(leading), hidden);
  }

  private static boolean outranks(Sibling a, Sibling b) {
    return a.type() == b.type() ? a.isLaterThan(b) : a.type() > b.type();
  }

  private static Sibling latestOf(List<Sibling> siblings) {
    Sibling latest = siblings.get(0);
    for (Sibling s : siblings) {
      latest = s.isLaterThan(latest) ? s : latest;
    }
    return latest;
  }

  private static List<Sibling> liveOf(Row row, long nowMillis) {
    List<Sibling> live = new ArrayList<>(row.count());
    for (Sibling s : row.siblings()) {
      if (s.isLive(nowMillis) && !s.isCollection()) {
        live.removeIf(earlier -> sameToReaders(earlier, s));
        live.add(s);
      }
    }
    return row.hasTally() ? StringCounters.addedUp(live) : live;
  }

  /** The live heads of a collection as one, of the greatest type and the latest expiry; or null. */
  private static @Nullable Sibling collectionOf(Row row, long nowMillis) {
    Sibling shown = null;
    long expiryMillis = Long.MIN_VALUE;
    boolean lasts = false;
    for (Sibling s : row.siblings()) {
      if (s.isCollection() && s.isLive(nowMillis)) {
        if (shown == null || outranks(s, shown)) {
          shown = s;
        }
        lasts |= s.expiryMillis() == Sibling.NO_EXPIRY;
        expiryMillis = Math.max(expiryMillis, s.expiryMillis());
      }
    }
    return shown == null ? null : shown.expiringAt(lasts ? Sibling.NO_EXPIRY : expiryMillis);
  }

  private static boolean sameToReaders(Sibling a, Sibling b) {
    if (a.isOfRequestOf(b)) {
      // Each tally may hold increments of other requests that the other lacks.
      return a.tally() == null && b.tally() == null;
    }
    return !a.readModifyWrite()
        && !b.readModifyWrite()
        && a.type() == b.type()
        && a.expiryMillis() == b.expiryMillis()
        && a.form() == Sibling.Form.VALUE
        && b.form() == Sibling.Form.VALUE
        && a.hasValueOf(b);
  }
}
