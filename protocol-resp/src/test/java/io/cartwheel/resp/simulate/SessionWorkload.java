package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.ring.Consistency;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Clients at all sites create keys in three keyspaces, alone or together in a transaction, and
 * later delete some or make them persistent. A key must be there until its time is up, unless it is
 * in a cache. One that has expired or was deleted must never be seen again, except at a site where
 * its expiry has yet to arrive.
 */
final class SessionWorkload implements Workload {
  /** Keyspaces that begin as eventual at any level of the run. */
  static final String SESSIONS = "session:";

  static final String CACHE = "cache:";

  /** In the default keyspace. */
  private static final String TOKENS = "token:";

  private static final List<Long> TTLS_MILLIS = List.of(100L, 400L, 1_000L, 2_000L);
  private static final long FOREVER_MILLIS = TimeUnit.DAYS.toMillis(1);
  private static final int RECENT_KEYS = 30;

  private enum Type {
    STRING,
    HASH,
    FIELD,
    SORTED_SET
  }

  private record Sent(Simulation site, Call call) {
    boolean hasAnswered(String number) {
      return call.texts().equals(List.of(number));
    }
  }

  private final Simulation simulation;
  private final boolean expires;
  private final boolean evicts;
  private final List<Entry> entries = new ArrayList<>();

  /**
   * @param evicts whether {@link #CACHE} has a limit in the present database
   */
  SessionWorkload(Simulation simulation, boolean expires, boolean evicts) {
    this.simulation = simulation;
    this.expires = expires;
    this.evicts = evicts;
    for (Simulation site : simulation.writableSites()) {
      site.clients.add(2, this::create);
      site.clients.add(1, this::change);
    }
    simulation.sites.forEach(site -> site.clients.add(2, this::read));
  }

  private void create(Connection connection, Runnable done) {
    List<Entry> created = new ArrayList<>();
    List<Call> commands = new ArrayList<>();
    int count = simulation.random.nextInt(1, 3);
    for (String prefix : simulation.some(count, List.of(TOKENS, SESSIONS, CACHE))) {
      Entry entry = new Entry(prefix + entries.size());
      entries.add(entry);
      created.add(entry);
      commands.addAll(entry.creation());
    }
    List<Call> calls = commands.size() == 1 ? commands : Call.transaction(commands);
    created.forEach(entry -> entry.write = new Sent(connection.simulation, Call.last(calls)));
    connection.send(calls, done);
  }

  private @Nullable Entry anyRecent() {
    int size = entries.size();
    return size == 0
        ? null
        : simulation.any(entries.subList(Math.max(0, size - RECENT_KEYS), size));
  }

  private void change(Connection connection, Runnable done) {
    Entry entry = anyRecent();
    if (entry == null
        || !entry.write.call.isAcknowledged()
        || entry.delete != null
        || entry.persist != null) {
      done.run();
    } else if (simulation.random.nextBoolean()) {
      entry.delete = new Sent(connection.simulation, new Call("DEL", entry.key));
      connection.send(entry.delete.call, done);
    } else {
      entry.persist = new Sent(connection.simulation, entry.persistence());
      connection.send(entry.persist.call, done);
    }
  }

  private void read(Connection connection, Runnable done) {
    Entry entry = anyRecent();
    if (entry == null) {
      done.run();
      return;
    }
    Sent read = new Sent(connection.simulation, entry.reading());
    connection.send(
        read.call,
        () -> {
          entry.judge(read, false);
          done.run();
        });
  }

  @Override
  public void check() {
    simulation.time.advanceMillis(expires ? TTLS_MILLIS.get(TTLS_MILLIS.size() - 1) : 0);
    for (Simulation site : simulation.sites) {
      List<Call> reads = entries.stream().map(Entry::reading).toList();
      site.query(reads);
      for (int i = 0; i < reads.size(); i++) {
        entries.get(i).judge(new Sent(site, reads.get(i)), true);
      }
    }
  }

  private final class Entry {
    final String key;
    final String value;
    final Type type = simulation.any(List.of(Type.values()));
    final long ttlMillis =
        expires && simulation.random.nextInt(4) > 0 ? simulation.any(TTLS_MILLIS) : FOREVER_MILLIS;
    Sent write;
    @Nullable Sent delete;
    @Nullable Sent persist;

    Entry(String key) {
      this.key = key;
      this.value = "of-" + key;
    }

    List<Call> creation() {
      Call expire = new Call("PEXPIRE", key, ttlMillis);
      return switch (type) {
        case STRING -> List.of(new Call("SET", key, value, "PX", ttlMillis));
        case HASH -> List.of(new Call("HSET", key, "f", value), expire);
        case FIELD -> List.of(new Call("HSETEX", key, "PX", ttlMillis, "FIELDS", 1, "f", value));
        case SORTED_SET -> List.of(new Call("ZADD", key, 1, value), expire);
      };
    }

    Call persistence() {
      return type == Type.FIELD
          ? new Call("HPERSIST", key, "FIELDS", 1, "f")
          : new Call("PERSIST", key);
    }

    Call reading() {
      return switch (type) {
        case STRING -> new Call("GET", key);
        case HASH, FIELD -> new Call("HGET", key, "f");
        case SORTED_SET -> new Call("ZRANGE", key, 0, -1);
      };
    }

    /**
     * @param isLast whether each site has all writes of the other
     */
    void judge(Sent read, boolean isLast) {
      if (!read.call.isAcknowledged()) {
        return;
      }
      boolean isThere = read.call.texts().contains(value);
      boolean isDeleted = reaches(delete, read, isLast) && delete.hasAnswered("1");
      boolean isPersistent = reaches(persist, read, isLast) && persist.hasAnswered("1");
      // A deadline is rounded to a millisecond.
      long ttlNanos = TimeUnit.MILLISECONDS.toNanos(ttlMillis);
      boolean isAlive = read.call.endedNanos < write.call.beganNanos + ttlNanos - 1_000_000;
      boolean hasExpired =
          write.call.isAcknowledged()
              && read.call.beganNanos > write.call.endedNanos + ttlNanos + 1_000_000
              && (persist == null
                  || persist.call.isRefused()
                  || (persist.call.isAcknowledged() && !persist.hasAnswered("1")));
      boolean mustBeThere =
          reaches(write, read, isLast)
              && (isAlive || isPersistent)
              && delete == null
              && !(evicts && key.startsWith(CACHE));
      if (isThere && (write.call.isRefused() || (hasExpired && (isLast || !mayLackExpiry(read))))) {
        throw new AssertionError(read.call + " sees a refused or expired value: " + this);
      } else if ((isThere ? isDeleted && !mayOutliveDelete() : mustBeThere) && !mayBeStale(read)) {
        throw new AssertionError(read.call + " is stale: " + this);
      }
    }

    private static boolean reaches(@Nullable Sent write, Sent read, boolean isLast) {
      return write != null && write.call.precedes(read.call) && (isLast || write.site == read.site);
    }

    /**
     * Whether the reader's site may have the transaction's element, but not yet its PEXPIRE. The
     * head, which holds the expiry, is sent first, so the link must have lost it with a node.
     */
    private boolean mayLackExpiry(Sent read) {
      return (type == Type.HASH || type == Type.SORTED_SET)
          && read.site != write.site
          && Stream.of(write, read)
              .anyMatch(sent ->
                  sent.site.excusesAt(
                      Consistency.EVENTUAL,
                      List.of(sent.call),
                      write.call.beganNanos,
                      read.call.endedNanos,
                      Excuse.PARTIAL_ARRIVAL));
    }

    /** A retried write's first attempt can return with its coordinator, as a sibling of the DEL. */
    private boolean mayOutliveDelete() {
      return write.site.excusesAt(
          level(),
          List.of(write.call),
          write.call.beganNanos,
          write.call.endedNanos,
          Excuse.SIBLINGS);
    }

    private Consistency level() {
      return key.startsWith(TOKENS) ? simulation.level() : Consistency.EVENTUAL;
    }

    private boolean mayBeStale(Sent read) {
      return read.site.excusesAt(
          level(),
          List.of(read.call),
          read.call.beganNanos,
          read.call.endedNanos,
          Excuse.FALLBACKS);
    }

    @Override
    public String toString() {
      return Stream.of(write, delete, persist)
          .filter(Objects::nonNull)
          .map(sent -> sent.call + " at " + sent.site.nodes)
          .collect(Collectors.joining(", ", type + " for " + ttlMillis + " ms, ", ""));
    }
  }
}
