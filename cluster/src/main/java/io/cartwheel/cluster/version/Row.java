package io.cartwheel.cluster.version;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What replicas hold and exchange for one key: a context, and the siblings that no known write has
 * seen. This is the dotted version vector set of Almeida, Baquero, Goncalves, Preguica and Fonte,
 * "Scalable and Accurate Causality Tracking for Eventually Consistent Stores" (2014). Immutable.
 * The context covers the dot of every sibling.
 *
 * <p>Most rows have one sibling. It is kept in the row itself, for the sake of the processor's
 * cache.
 */
public final class Row {
  private static final Sibling[] NO_MORE = {};

  public static final Row EMPTY = new Row(VersionVector.EMPTY, null, NO_MORE);

  /** What a context's entry and a sibling without its value take, at most. */
  private static final int ENTRY_BYTES = 25;

  private static final int SIBLING_BYTES = 64;

  private final VersionVector context;

  /** The first sibling, or null if there is none. */
  private final @Nullable Sibling first;

  private final Sibling[] more;
  private final long sizeBytes;

  private final ElementContext elements;

  private Row(VersionVector context, @Nullable Sibling first, Sibling[] more) {
    this(context, first, more, ElementContext.NONE);
  }

  private Row(
      VersionVector context, @Nullable Sibling first, Sibling[] more, ElementContext elements) {
    this.elements = elements;
    this.context = context;
    this.first = first;
    this.more = more;
    long bytes = (long) ENTRY_BYTES * context.size() + elements.sizeBytes();
    bytes += first == null ? 0 : SIBLING_BYTES + first.contentBytes();
    for (Sibling sibling : more) {
      bytes += SIBLING_BYTES + sibling.contentBytes();
    }
    this.sizeBytes = bytes;
  }

  /**
   * @param context everything known of the key
   * @param siblings in order of their dots
   */
  public Row(VersionVector context, List<Sibling> siblings) {
    this(
        context,
        siblings.isEmpty() ? null : siblings.get(0),
        siblings.size() < 2
            ? NO_MORE
            : siblings.subList(1, siblings.size()).toArray(Sibling[]::new));
  }

  /** A row with one sibling. */
  Row(VersionVector context, Sibling only) {
    this(context, only, NO_MORE);
  }

  /** The row that one write leaves if it has seen nothing but earlier writes of its actor. */
  public static Row of(Sibling only) {
    return new Row(VersionVector.of(only.actor(), only.counter(), only.time()), only);
  }

  /** A row with the first {@code count} of these siblings, which are in order of their dots. */
  static Row of(VersionVector context, Sibling[] siblings, int count) {
    return new Row(
        context,
        count == 0 ? null : siblings[0],
        count < 2 ? NO_MORE : Arrays.copyOfRange(siblings, 1, count));
  }

  /** Everything known of the key. */
  public VersionVector context() {
    return context;
  }

  /** What is known of the key's elements. */
  public ElementContext elements() {
    return elements;
  }

  /** The row that knows this of its elements too; this very object if it did before. */
  public Row knowing(ElementContext news) {
    return news.isEmpty() || elements.covers(news)
        ? this
        : new Row(context, first, more, elements.join(news));
  }

  /** How many siblings there are, including dead ones. */
  public int count() {
    return first == null ? 0 : 1 + more.length;
  }

  /** Sibling {@code index}, 0 to {@link #count}, in order of their dots. */
  @SuppressWarnings("NullAway") // If there are any, there is a first.
  public Sibling sibling(int index) {
    return index == 0 ? first : more[index - 1];
  }

  /**
   * All siblings, in order of their dots. Where speed matters, loop over {@link #count} instead.
   */
  public List<Sibling> siblings() {
    return new Siblings(this);
  }

  private static final class Siblings extends AbstractList<Sibling> implements RandomAccess {
    private final Row row;

    Siblings(Row row) {
      this.row = row;
    }

    @Override
    public Sibling get(int index) {
      if (index < 0 || index >= row.count()) {
        throw new IndexOutOfBoundsException(index);
      }
      return row.sibling(index);
    }

    @Override
    public int size() {
      return row.count();
    }
  }

  public boolean isEmpty() {
    return context.isEmpty();
  }

  /**
   * What both rows know. A sibling stays if both hold it, or if one holds it and the other's
   * context does not cover it. Idempotent, commutative, associative. Returns this very object if
   * {@code other} brings nothing new, so callers may detect a change by identity.
   */
  public Row merge(Row other) {
    return mergeVersions(other).knowing(elements).knowing(other.elements);
  }

  private Row mergeVersions(Row other) {
    if (other.isEmpty()) {
      return this;
    }
    if (isEmpty() || isOvertakenBy(other)) {
      return other;
    }
    Sibling[] kept = new Sibling[count() + other.count()];
    int count = 0;
    boolean isMine = true;
    boolean isTheirs = true;
    int mine = 0;
    int theirs = 0;
    while (mine < count() || theirs < other.count()) {
      int order = order(mine, other, theirs);
      if (order == 0) {
        Sibling a = sibling(mine++);
        Sibling b = other.sibling(theirs++);
        int byForm = a.form().compareTo(b.form());
        kept[count++] = byForm >= 0 ? a : b;
        isMine &= byForm >= 0;
        isTheirs &= byForm <= 0;
      } else if (order < 0) {
        Sibling a = sibling(mine++);
        if (other.context.covers(a)) {
          isMine = false;
        } else {
          kept[count++] = a;
          isTheirs = false;
        }
      } else {
        Sibling b = other.sibling(theirs++);
        if (context.covers(b)) {
          isTheirs = false;
        } else {
          kept[count++] = b;
          isMine = false;
        }
      }
    }
    return merged(context.join(other.context), other, isMine, isTheirs, kept, count);
  }

  /**
   * Whether the other row has one sibling that is news here, and knows everything that is known
   * here: so it is with most merges.
   */
  // Identity is meant: join returns its own vector if the other brings nothing.
  @SuppressWarnings("ReferenceEquality")
  private boolean isOvertakenBy(Row other) {
    return other.count() == 1
        && !context.covers(other.sibling(0))
        && other.context.join(context) == other.context;
  }

  /** One of the two rows if it equals the result, else a new one. */
  // Identity is meant: join returns one of the two vectors if it equals the result.
  @SuppressWarnings("ReferenceEquality")
  private Row merged(
      VersionVector joined,
      Row other,
      boolean isMine,
      boolean isTheirs,
      Sibling[] kept,
      int count) {
    if (isMine && joined == context) {
      return this;
    }
    return isTheirs && joined == other.context ? other : of(joined, kept, count);
  }

  /** Compares the dots at two indexes; the end of a row comes after every dot. */
  private int order(int mine, Row other, int theirs) {
    if (mine == count()) {
      return 1;
    }
    return theirs == other.count() ? -1 : sibling(mine).compareDots(other.sibling(theirs));
  }

  /** The row without the siblings that {@code past} covers, and with {@code past} known. */
  public Row discard(VersionVector past) {
    if (past.covers(context)) {
      return new Row(context.join(past), null, NO_MORE, elements);
    }
    Row rest = without(past::covers);
    return new Row(context.join(past), rest.first, rest.more, elements);
  }

  /** The row without some siblings, which its context then hides; this very object if all stay. */
  public Row without(Predicate<Sibling> goes) {
    Sibling[] kept = new Sibling[count()];
    int count = 0;
    for (int i = 0; i < count(); i++) {
      if (!goes.test(sibling(i))) {
        kept[count++] = sibling(i);
      }
    }
    return count == count() ? this : of(context, kept, count).knowing(elements);
  }

  /** The row with one more sibling, whose dot nobody has seen. */
  public Row with(Sibling fresh) {
    VersionVector known = context.with(fresh);
    if (first == null) {
      return new Row(known, fresh, NO_MORE, elements);
    }
    Sibling[] all = new Sibling[count() + 1];
    int at = 0;
    while (at < count() && sibling(at).compareDots(fresh) < 0) {
      all[at] = sibling(at);
      at++;
    }
    all[at] = fresh;
    for (int i = at; i < count(); i++) {
      all[i + 1] = sibling(i);
    }
    return of(known, all, all.length).knowing(elements);
  }

  /** Whether no value has been omitted, so that the row may be stored. */
  public boolean isWhole() {
    for (int i = 0; i < count(); i++) {
      if (sibling(i).form() == Sibling.Form.OMITTED) {
        return false;
      }
    }
    return true;
  }

  /** Whether this request wrote one of the siblings. */
  public boolean holds(RequestId request) {
    for (int i = 0; i < count(); i++) {
      if (sibling(i).isOf(request)) {
        return true;
      }
    }
    return false;
  }

  /** As {@link #versionsOnly} if the row has a single value, and that is longer than this. */
  public Row omittingValueOver(long bytes) {
    return count() == 1 && sibling(0).valueBytes() > bytes ? versionsOnly() : this;
  }

  /** The row with other copies of its siblings; this very object if all stay. */
  // Identity is meant: a copy may equal its original, and hold its value in another way.
  @SuppressWarnings("ReferenceEquality")
  public Row withEach(UnaryOperator<Sibling> copy) {
    Sibling[] copies = new Sibling[count()];
    boolean isSame = true;
    for (int i = 0; i < copies.length; i++) {
      copies[i] = copy.apply(sibling(i));
      isSame &= copies[i] == sibling(i);
    }
    return isSame ? this : of(context, copies, copies.length).knowing(elements);
  }

  /** A row with one sibling, as {@link Sibling#holding}. */
  public Row holding(BlockString value) {
    return new Row(context, sibling(0).holding(value), NO_MORE, elements);
  }

  /** The same versions without their values, as {@link Sibling#versionOnly}. */
  public Row versionsOnly() {
    Sibling[] bare = new Sibling[count()];
    for (int i = 0; i < bare.length; i++) {
      bare[i] = sibling(i).versionOnly();
    }
    return of(context, bare, bare.length).knowing(elements);
  }

  /**
   * Whether merging {@code other} into this row would leave the same siblings here, whatever their
   * forms. Contexts alone do not count: a vector may have been cut on one side, and would be
   * repaired for ever. Besides, whoever holds the same siblings has learned, with each of them,
   * what it covers.
   */
  public boolean includes(Row other) {
    int mine = 0;
    int theirs = 0;
    while (mine < count() || theirs < other.count()) {
      int order = order(mine, other, theirs);
      boolean stays =
          order == 0
              || (order < 0
                  ? !other.context.covers(sibling(mine))
                  : context.covers(other.sibling(theirs)));
      if (!stays) {
        return false;
      }
      mine += order <= 0 ? 1 : 0;
      theirs += order >= 0 ? 1 : 0;
    }
    return elements.covers(other.elements);
  }

  /**
   * Whether it holds the sibling with this dot and no other.
   *
   * @param counter 0 for no sibling at all
   */
  public boolean holdsOnly(long actor, long counter) {
    return first == null
        ? counter == 0
        : more.length == 0 && first.counter() == counter && first.actor() == actor;
  }

  /** Whether both hold the same siblings. */
  public boolean sameDots(Row other) {
    if (count() != other.count()) {
      return false;
    }
    for (int i = 0; i < count(); i++) {
      if (sibling(i).compareDots(other.sibling(i)) != 0) {
        return false;
      }
    }
    return true;
  }

  /** Whether any sibling has an expiry, so that the time matters to what the row shows. */
  public boolean mayExpire() {
    for (int i = 0; i < count(); i++) {
      if (sibling(i).expiryMillis() != Sibling.NO_EXPIRY) {
        return true;
      }
    }
    return false;
  }

  /** Whether any sibling {@link Sibling#hasBlocks}. */
  public boolean hasBlocks() {
    for (int i = 0; i < count(); i++) {
      if (sibling(i).hasBlocks()) {
        return true;
      }
    }
    return false;
  }

  /** Whether any sibling {@link Sibling#isPartial}. */
  public boolean isPartial() {
    for (int i = 0; i < count(); i++) {
      if (sibling(i).isPartial()) {
        return true;
      }
    }
    return false;
  }

  /** Whether any sibling has a {@link Tally}. */
  public boolean hasTally() {
    for (int i = 0; i < count(); i++) {
      if (sibling(i).tally() != null) {
        return true;
      }
    }
    return false;
  }

  /** How many siblings are live at this time. */
  public int liveCount(long nowMillis) {
    int live = 0;
    for (int i = 0; i < count(); i++) {
      live += sibling(i).isLive(nowMillis) ? 1 : 0;
    }
    return live;
  }

  /** Whether any sibling, live or dead, was written with a context token. */
  public boolean hasTokenWrite() {
    for (int i = 0; i < count(); i++) {
      if (RequestId.hasToken(sibling(i).requestSequence())) {
        return true;
      }
    }
    return false;
  }

  /** About how many bytes it takes in a message, slightly overestimated. */
  public long sizeBytes() {
    return sizeBytes;
  }

  /** The latest hybrid time known in this row, 0 if it is empty. */
  public long latestTime() {
    return context.latestTime();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Row that
        && context.equals(that.context)
        && siblings().equals(that.siblings())
        && elements.equals(that.elements);
  }

  @Override
  public int hashCode() {
    return 31 * context.hashCode() + siblings().hashCode();
  }

  @Override
  public String toString() {
    return context + " " + siblings() + (elements.isEmpty() ? "" : " " + elements);
  }
}
