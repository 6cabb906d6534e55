package io.cartwheel.resp.push;

import io.cartwheel.cluster.memory.MemoryAccount;
import io.cartwheel.cluster.request.ClusterBus.Change;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.RequestId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Which connections of this node may have cached which keys. A key that is evicted for lack of room
 * is invalidated, as in Redis. Safe for use by all threads; connections that do not track never
 * come here.
 */
public final class Trackers {
  /** The writers of so many requests are remembered; NOLOOP fails for one reported later still. */
  private static final int MAX_WRITES = 16_384;

  /** Bounds how long an eviction holds the lock, and the length of its messages. */
  private static final int EVICTIONS_AT_ONCE = 1_024;

  /**
   * How large the table may grow. Both limits can change.
   *
   * @param maxKeys 0 for no limit
   */
  public record Limits(LongSupplier maxBytes, LongSupplier maxKeys) {}

  /** The numbers that INFO shows. */
  public record Counts(int clients, int keys, long items, int prefixes) {}

  /** Invalidations by connection. They are collected under the lock, and sent outside it. */
  private static final class Outbox {
    private final Map<ClientCache, List<EntryId>> keys = new LinkedHashMap<>(2);

    void add(ClientCache cache, EntryId key) {
      keys.computeIfAbsent(cache, any -> new ArrayList<>(1)).add(key);
    }

    void send() {
      keys.forEach(ClientCache::invalidate);
    }
  }

  /** A write that its connection is not told of, as long as {@link Reader#doubts} stays so. */
  private record OwnWrite(Reader connection, long doubts) {}

  private final Limits limits;
  private final TrackingTable table;
  private final Map<Reader, ClientCache> connections = new LinkedHashMap<>();
  private final Map<Reader, TrackingMode> broadcasts = new LinkedHashMap<>();
  private final Map<RequestId, OwnWrite> writers = new LinkedHashMap<>();
  private long lastReaderId;

  public Trackers(Limits limits, MemoryAccount memory) {
    this.limits = limits;
    this.table = new TrackingTable(memory);
  }

  /** A connection begins to track. */
  synchronized Reader enter(ClientCache cache) {
    Reader connection = new Reader(++lastReaderId, cache);
    connections.put(connection, cache);
    return connection;
  }

  /** The connection wants every change of the keys with these prefixes. */
  synchronized void broadcast(Reader connection, TrackingMode mode) {
    broadcasts.put(connection, mode);
  }

  synchronized void leave(Reader connection) {
    table.leave(connection);
    connections.remove(connection);
    broadcasts.remove(connection);
    writers.values().removeIf(write -> write.connection == connection);
  }

  /** A reader that is told nothing: {@link #settle} shows what has changed. */
  synchronized Reader newTentativeReader(Reader connection) {
    return new Reader(++lastReaderId, connection);
  }

  /** A key is about to be read. Returns its entry; null if the connection has left. */
  TrackingTable.@Nullable Entry remember(Reader reader, EntryId key) {
    TrackingTable.Entry entry;
    boolean isFull;
    synchronized (this) {
      entry = reader.hasLeft() ? null : table.add(key, reader);
      isFull = isFull();
    }
    if (isFull) {
      evict();
    }
    return entry;
  }

  /** Whether a connection is yet to be told of a key's next change. */
  synchronized boolean remembers(Reader connection, EntryId key) {
    return table.contains(key, connection);
  }

  /** Readers that have left count until they are swept out. */
  synchronized boolean hasReaders(EntryId key) {
    return table.contains(key);
  }

  /**
   * Ends a tentative read.
   *
   * @param isKept whether the connection takes it over
   * @return whether the key is unchanged since it was remembered
   */
  synchronized boolean settle(Reader tentative, EntryId key, boolean isKept) {
    boolean isUnchanged = table.contains(key, tentative);
    if (isUnchanged && isKept && !tentative.hasLeft()) {
      table.add(key, tentative.connection);
    }
    table.remove(key, tentative);
    return isUnchanged;
  }

  /** Invalidates the oldest keys until the table is within its limits. */
  public void evict() {
    for (boolean isFull = true; isFull; ) {
      Outbox outbox = new Outbox();
      synchronized (this) {
        for (int i = 0; i < EVICTIONS_AT_ONCE && isFull(); i++) {
          take(table.oldest(), null, outbox);
        }
        isFull = isFull();
      }
      outbox.send();
    }
  }

  private boolean isFull() {
    long maxKeys = limits.maxKeys.getAsLong();
    return table.sizeBytes() > limits.maxBytes.getAsLong()
        || (maxKeys > 0 && table.keys() > maxKeys);
  }

  /** A connection is not to be told of what this request changes. */
  synchronized void spare(Reader connection, RequestId request) {
    writers.put(request, new OwnWrite(connection, connection.doubts));
    if (writers.size() > MAX_WRITES) {
      writers.remove(writers.keySet().iterator().next());
    }
  }

  /** The connection is to be told of its earlier requests after all. */
  synchronized void stopSparing(Reader connection) {
    connection.doubts++;
  }

  private @Nullable Reader sparedBy(@Nullable RequestId request) {
    OwnWrite write = writers.get(request);
    return write != null && write.doubts == write.connection.doubts ? write.connection : null;
  }

  /** Each connection gets its share of these changes at once. */
  void onChanged(List<Change> changes) {
    Outbox outbox = new Outbox();
    synchronized (this) {
      for (Change change : changes) {
        Reader spared = sparedBy(change.writer());
        take(change.key(), spared, outbox);
        broadcasts.forEach((connection, mode) -> {
          if (connection != spared && connection.cache != null && mode.follows(change.key())) {
            outbox.add(connection.cache, change.key());
          }
        });
      }
    }
    outbox.send();
  }

  /** Tells those that have read these keys, without waiting for word from the owners. */
  void onWritten(List<? extends EntryId> keys, @Nullable Reader spared) {
    if (!keys.isEmpty()) {
      Outbox outbox = new Outbox();
      synchronized (this) {
        keys.forEach(key -> take(key, spared, outbox));
      }
      outbox.send();
    }
  }

  void onLost() {
    List<ClientCache> all;
    synchronized (this) {
      all = List.copyOf(connections.values());
      table.clear();
      // A hint may yet bring an own write, after its connection has read the old value again.
      writers.clear();
    }
    all.forEach(ClientCache::invalidateAll);
  }

  private void take(EntryId key, @Nullable Reader spared, Outbox outbox) {
    table.take(key, spared, cache -> outbox.add(cache, key));
  }

  /** Those of all connections, each once. */
  synchronized List<String> prefixes() {
    return broadcasts.values().stream()
        .flatMap(mode -> mode.prefixes().stream())
        .distinct()
        .toList();
  }

  public synchronized Counts counts() {
    return new Counts(connections.size(), table.keys(), table.items(), prefixes().size());
  }
}
