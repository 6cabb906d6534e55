package io.cartwheel.cluster.bus.order;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.request.ExpiryCheck;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Row;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The keys that have expired in this shard's replicas, and wait for their owners to confirm that. A
 * check without a verdict is repeated. On the shard's loop only.
 *
 * <p>Half of the memory is for new keys, and holds their expiry back when it is full. The other
 * half is for repeats, and must hold nothing back, because a node can be cut off for hours. A key
 * that finds no room is left to the other owners.
 */
@NullMarked
final class ExpiryChecks {
  private static final int AT_ONCE = 256;

  /** What a key takes here besides its name and its row. */
  private static final int OVERHEAD_BYTES = 200;

  private static final int FIRST_PAUSE_MILLIS = 50;
  private static final int MAX_PAUSE_MILLIS = 800;

  interface Listener {
    /**
     * @param isStored false if the value has been removed from this node's replica
     */
    void onConfirmed(Key key, Row expired, boolean isStored);
  }

  private static final class Entry {
    private final Key key;
    private final Row expired;
    private final long sizeBytes;
    private boolean isStored = true;
    private boolean hasFailed;

    Entry(Key key, Row expired) {
      this.key = key;
      this.expired = expired;
      this.sizeBytes = (long) OVERHEAD_BYTES + key.bytes().length + expired.sizeBytes();
    }
  }

  private final EventLoop loop;
  private final Listener listener;
  private final long halfBytes;
  private final Map<Key, Entry> entries = new LinkedHashMap<>();
  private final Set<Entry> fresh = new LinkedHashSet<>();
  private final Set<Entry> repeats = new LinkedHashSet<>();
  private final Set<Entry> paused = new LinkedHashSet<>();

  private ExpiryCheck owners = (key, expired, done) -> done.accept(ExpiryCheck.Verdict.UNKNOWN);
  private long freshBytes;
  private long failedBytes;
  private int underWay;
  private int pauseMillis = FIRST_PAUSE_MILLIS;
  private boolean isStartScheduled;
  private boolean isPauseScheduled;

  ExpiryChecks(EventLoop loop, Listener listener, long maxBytes) {
    this.loop = loop;
    this.listener = listener;
    this.halfBytes = maxBytes / 2;
  }

  void checkWith(ExpiryCheck check) {
    owners = check;
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Leaves some room for the values that merges and moves remove, which cannot wait. */
  boolean isBusy() {
    return freshBytes > halfBytes / 2;
  }

  /** Does nothing if the key waits already. */
  void add(Key key, Row expired) {
    if (freshBytes <= halfBytes && !entries.containsKey(key)) {
      Entry entry = new Entry(key, expired.versionsOnly());
      entries.put(key, entry);
      fresh.add(entry);
      freshBytes += entry.sizeBytes;
      scheduleStart();
    }
  }

  /** The key's check goes on without its value. */
  void onRemoved(Key key) {
    Entry entry = entries.get(key);
    if (entry != null) {
      entry.isStored = false;
    }
  }

  void cancel(Key key) {
    Entry entry = entries.remove(key);
    if (entry == null) {
      return;
    }
    fresh.remove(entry);
    repeats.remove(entry);
    paused.remove(entry);
    if (entry.hasFailed) {
      failedBytes -= entry.sizeBytes;
    } else {
      freshBytes -= entry.sizeBytes;
    }
    if (failedBytes == 0) {
      pauseMillis = FIRST_PAUSE_MILLIS;
    }
  }

  /** In a turn of its own, because a check reads the row whose change may have led here. */
  private void scheduleStart() {
    if (!isStartScheduled && !(fresh.isEmpty() && repeats.isEmpty())) {
      isStartScheduled = true;
      loop.execute(this::start);
    }
  }

  private void start() {
    isStartScheduled = false;
    for (int room = AT_ONCE - underWay; room > 0; room--) {
      Set<Entry> queue = fresh.isEmpty() ? repeats : fresh;
      if (queue.isEmpty()) {
        return;
      }
      Entry entry = queue.iterator().next();
      queue.remove(entry);
      underWay++;
      owners.check(entry.key, entry.expired, verdict -> onVerdict(entry, verdict));
    }
  }

  private void onVerdict(Entry entry, ExpiryCheck.Verdict verdict) {
    underWay--;
    scheduleStart();
    if (entries.get(entry.key) != entry) {
      return;
    }
    if (verdict == ExpiryCheck.Verdict.UNKNOWN && (entry.hasFailed || failedBytes <= halfBytes)) {
      pause(entry);
      return;
    }
    cancel(entry.key);
    if (verdict == ExpiryCheck.Verdict.EXPIRED) {
      listener.onConfirmed(entry.key, entry.expired, entry.isStored);
    }
  }

  private void pause(Entry entry) {
    if (!entry.hasFailed) {
      entry.hasFailed = true;
      freshBytes -= entry.sizeBytes;
      failedBytes += entry.sizeBytes;
    }
    paused.add(entry);
    if (!isPauseScheduled) {
      isPauseScheduled = true;
      loop.schedule(pauseMillis, this::endPause);
      pauseMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
    }
  }

  private void endPause() {
    isPauseScheduled = false;
    repeats.addAll(paused);
    paused.clear();
    scheduleStart();
  }
}
