package io.cartwheel.cluster.version;

import java.util.Arrays;
import java.util.function.LongUnaryOperator;

/**
 * A set of writes that has, with each, all earlier ones of its actor: a version vector by hybrid
 * times instead of counters. Times let it stay short without forgetting: the entries of old actors
 * give way to one horizon, up to which it has the writes of all actors. Immutable.
 */
public final class Frontier {
  public static final Frontier EMPTY = new Frontier(0, new long[0]);

  private static final int STRIDE = 2;

  private final long horizon;

  /** Actor, time; actor, time; ... in order of the actors. All times are after the horizon. */
  private final long[] entries;

  private Frontier(long horizon, long[] entries) {
    this.horizon = horizon;
    this.entries = entries;
  }

  /** The writes of one actor up to a time. */
  public static Frontier of(long actor, long time) {
    return time <= 0 ? EMPTY : new Frontier(0, new long[] {actor, time});
  }

  public boolean isEmpty() {
    return horizon == 0 && entries.length == 0;
  }

  /** Up to when it has the actor's writes; 0 if it has none. */
  public long timeOf(long actor) {
    for (int i = 0; i < entries.length; i += STRIDE) {
      if (entries[i] == actor) {
        return entries[i + 1];
      }
    }
    return horizon;
  }

  public boolean covers(Frontier other) {
    return other.latestBeyond(this) == 0;
  }

  /** The time of the latest write that it has and the other lacks; 0 if there is none. */
  public long latestBeyond(Frontier other) {
    long latest = horizon > other.horizon ? horizon : 0;
    for (int i = 0; i < entries.length; i += STRIDE) {
      if (entries[i + 1] > other.timeOf(entries[i])) {
        latest = Math.max(latest, entries[i + 1]);
      }
    }
    return latest;
  }

  /** The writes of both. Idempotent, commutative, associative. */
  public Frontier join(Frontier other) {
    if (covers(other)) {
      return this;
    }
    if (other.covers(this)) {
      return other;
    }
    long[] actors = Arrays.copyOf(actors(), (entries.length + other.entries.length) / STRIDE);
    System.arraycopy(
        other.actors(), 0, actors, entries.length / STRIDE, other.entries.length / STRIDE);
    Arrays.sort(actors);
    return build(
        Math.max(horizon, other.horizon),
        actors,
        actor -> Math.max(timeOf(actor), other.timeOf(actor)));
  }

  /** Those of its writes that are not after the horizon. */
  public Frontier ofAllActors() {
    return horizon == 0 ? EMPTY : upTo(horizon);
  }

  /** Those of its writes that are not later than this. */
  public Frontier upTo(long time) {
    if (time == Long.MAX_VALUE) {
      return this;
    }
    return build(Math.min(horizon, time), actors(), actor -> Math.min(timeOf(actor), time));
  }

  /**
   * The same writes and more, with fewer entries: the horizon moves over the oldest.
   *
   * @param actors so many entries may stay
   * @param latestTime the horizon goes no further, however many are left
   */
  public Frontier shortened(int actors, long latestTime) {
    int surplus = entries.length / STRIDE - actors;
    if (surplus <= 0) {
      return this;
    }
    long moved =
        Arrays.stream(actors())
            .map(this::timeOf)
            .sorted()
            .limit(surplus)
            .filter(time -> time <= latestTime)
            .max()
            .orElse(horizon);
    return build(moved, actors(), this::timeOf);
  }

  int actorCount() {
    return entries.length / STRIDE;
  }

  /** Those that have entries of their own. */
  public long[] actors() {
    long[] actors = new long[entries.length / STRIDE];
    Arrays.setAll(actors, i -> entries[i * STRIDE]);
    return actors;
  }

  private static Frontier build(long horizon, long[] sortedActors, LongUnaryOperator timeOf) {
    long[] entries = new long[sortedActors.length * STRIDE];
    int length = 0;
    for (long actor : sortedActors) {
      long time = timeOf.applyAsLong(actor);
      if (time > horizon && (length == 0 || entries[length - STRIDE] != actor)) {
        entries[length++] = actor;
        entries[length++] = time;
      }
    }
    return new Frontier(horizon, Arrays.copyOf(entries, length));
  }

  /** What {@link #write} takes, at most. */
  int sizeBytes() {
    return Long.BYTES * (entries.length + 2);
  }

  public void write(ByteWriter out) {
    out.writeVarint(horizon).writeVarint(entries.length / STRIDE);
    for (long number : entries) {
      out.writeLong(number);
    }
  }

  public static Frontier read(ByteReader in) {
    long horizon = in.readVarint();
    long[] entries = new long[in.readCount(STRIDE * Long.BYTES) * STRIDE];
    for (int i = 0; i < entries.length; i += STRIDE) {
      entries[i] = in.readLong();
      entries[i + 1] = in.readLong();
      if (entries[i + 1] <= horizon || (i > 0 && entries[i] <= entries[i - STRIDE])) {
        throw new MalformedException("a frontier out of order");
      }
    }
    return new Frontier(horizon, entries);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Frontier that
        && horizon == that.horizon
        && Arrays.equals(entries, that.entries);
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(horizon) + Arrays.hashCode(entries);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("{*@").append(horizon);
    for (long actor : actors()) {
      text.append(", ").append(Long.toHexString(actor)).append('@').append(timeOf(actor));
    }
    return text.append('}').toString();
  }
}
