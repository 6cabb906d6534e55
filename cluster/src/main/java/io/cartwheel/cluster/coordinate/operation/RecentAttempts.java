package io.cartwheel.cluster.coordinate.operation;

import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.version.RequestId;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The attempts that have arrived at this shard, kept for as long as their senders may wait. A
 * duplicated message is not executed twice, but gets the first one's answer. Two attempts of one
 * write have different deadlines; the later one finds the earlier one in the row. A duplicate that
 * came later than that would be taken for a new attempt; connections make none. A reply is not kept
 * if there is no room for it: a duplicate is then told that its write may have taken effect.
 *
 * <p>Limited by count, for the sake of what an attempt takes besides its reply. Only a shard that
 * was held up reaches the limit.
 *
 * <p>There are tens of thousands of them while a node is busy, and each outlives several garbage
 * collections. As objects they would make all of these ten times as long. So they are numbers in a
 * ring, in the order of their arrival, and those of equal hash name each other, the latest first: a
 * chain ends at an attempt that is forgotten, because all before it are, too.
 */
public final class RecentAttempts {
  /** Even a hundred thousand attempts per second stay far below. */
  public static final int MAX_ATTEMPTS = 1 << 18;

  private static final int LEAST_PLACES = 1 << 10;

  /** A longer reply is not like others. */
  private static final int USUAL_BYTES = 64;

  // What a record has.
  private static final int PROCESS = 0;
  private static final int SEQUENCE = 1;
  private static final int ATTEMPT = 2;
  private static final int SINCE_NANOS = 3;
  private static final int REPLY_BYTES = 4;

  /** The attempt before it of the same hash. */
  private static final int BEFORE = 5;

  private static final int FIELDS = 6;

  /** Duplicates that await the reply to the first. */
  private record Duplicates(Consumer<Forwarded> answer) {}

  private final long keepNanos;
  private final ByteBudget budget;

  /** How many places there are, a power of two; an attempt's place is its number modulo that. */
  private int places;

  private long[] records;

  /** The reply; until there is one, null or {@link Duplicates}. */
  private @Nullable Object[] fates;

  /** The latest attempt of each hash; attempts are numbered from 1. */
  private long[] latest;

  private long first = 1;
  private long next = 1;

  /** Most writes end alike, and one object will do. */
  private Forwarded usual = Forwarded.unknown(0);

  /**
   * @param budget for the front end's replies to writes that have ended
   */
  public RecentAttempts(long keepNanos, ByteBudget budget) {
    this.keepNanos = keepNanos;
    this.budget = budget;
    this.places = LEAST_PLACES;
    this.records = new long[places * FIELDS];
    this.fates = new Object[places];
    this.latest = new long[places];
  }

  private int placeOf(long number) {
    return (int) number & (places - 1);
  }

  private long get(long number, int field) {
    return records[placeOf(number) * FIELDS + field];
  }

  private void set(long number, int field, long value) {
    records[placeOf(number) * FIELDS + field] = value;
  }

  /**
   * Where {@link #latest} has the attempts of a request. Those that a shard sends one after the
   * other are neighbours there, and so in the processor's cache.
   */
  private int chainOf(long process, long sequence) {
    long sender = (process + (sequence & ((1 << Message.SHARD_BITS) - 1))) * 0x9e3779b97f4a7c15L;
    return (int) ((sender >>> Integer.SIZE) + (sequence >>> Message.SHARD_BITS)) & (places - 1);
  }

  /**
   * Tells {@code answer} what becomes of this very attempt.
   *
   * @param attempt tells retries from duplicates: a write's deadline, or a probe's message ID
   * @return false if the attempt is new; {@code answer} is then not called
   */
  public boolean find(RequestId request, long attempt, long nowNanos, Consumer<Forwarded> answer) {
    forget(nowNanos);
    long process = request.process();
    long sequence = request.sequence();
    long number = latest[chainOf(process, sequence)];
    while (number >= first
        && (get(number, SEQUENCE) != sequence
            || get(number, ATTEMPT) != attempt
            || get(number, PROCESS) != process)) {
      number = get(number, BEFORE);
    }
    if (number < first) {
      return false;
    }
    Object fate = fates[placeOf(number)];
    if (fate instanceof Forwarded reply) {
      answer.accept(reply);
    } else {
      fates[placeOf(number)] =
          new Duplicates(
              fate instanceof Duplicates earlier ? earlier.answer.andThen(answer) : answer);
    }
    return true;
  }

  /** Remembers a new attempt; returns what is to be shown its reply. */
  public Consumer<Forwarded> add(RequestId request, long attempt, long nowNanos) {
    if (size() == places) {
      resize(2 * places);
    }
    long number = next++;
    set(number, PROCESS, request.process());
    set(number, SEQUENCE, request.sequence());
    set(number, ATTEMPT, attempt);
    set(number, SINCE_NANOS, nowNanos);
    set(number, REPLY_BYTES, 0);
    fates[placeOf(number)] = null;
    chain(number);
    return reply -> onEnded(number, reply);
  }

  private void chain(long number) {
    int chain = chainOf(get(number, PROCESS), get(number, SEQUENCE));
    set(number, BEFORE, latest[chain]);
    latest[chain] = number;
  }

  private void resize(int newPlaces) {
    long[] oldRecords = records;
    @Nullable Object[] oldFates = fates;
    int oldPlaces = places;
    places = newPlaces;
    records = new long[places * FIELDS];
    fates = new Object[places];
    latest = new long[places];
    for (long number = first; number < next; number++) {
      int from = (int) number & (oldPlaces - 1);
      System.arraycopy(oldRecords, from * FIELDS, records, placeOf(number) * FIELDS, FIELDS);
      fates[placeOf(number)] = oldFates[from];
      chain(number);
    }
  }

  private void onEnded(long number, Forwarded ended) {
    if (number < first) {
      // It has taken so long to end that it has been forgotten.
      return;
    }
    if (fates[placeOf(number)] instanceof Duplicates waiting) {
      waiting.answer.accept(ended);
    }
    long bytes = ended.reply().length;
    if (ended.isLike(usual)) {
      fates[placeOf(number)] = usual;
    } else if (budget.take(bytes)) {
      set(number, REPLY_BYTES, bytes);
      fates[placeOf(number)] = ended;
      usual = bytes > USUAL_BYTES ? usual : ended;
    } else {
      fates[placeOf(number)] = Forwarded.unknown(0);
    }
  }

  /** Whether no more can be remembered now: a write that is not remembered must not be executed. */
  public boolean isFull() {
    return size() >= MAX_ATTEMPTS;
  }

  public int size() {
    return (int) (next - first);
  }

  /** Forgets what nobody will ask for again. */
  public void forget(long nowNanos) {
    while (first < next && nowNanos - get(first, SINCE_NANOS) > keepNanos) {
      budget.giveBack(get(first, REPLY_BYTES));
      fates[placeOf(first)] = null;
      first++;
    }
    if (first == next && places > LEAST_PLACES) {
      resize(LEAST_PLACES);
    }
  }
}
