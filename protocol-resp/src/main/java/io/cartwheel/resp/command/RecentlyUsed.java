package io.cartwheel.resp.command;

import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A map of bounded size, which forgets what has not been used for longest. Safe for use by all
 * threads.
 */
public final class RecentlyUsed<V> {
  private static final int ENTRY_BYTES = 160;

  private final Map<String, V> values = new LinkedHashMap<>(16, 0.75f, true);
  private final long maxBytes;
  private final ToLongFunction<V> bytesOf;
  private long sizeBytes;

  public RecentlyUsed(long maxBytes, ToLongFunction<V> bytesOf) {
    this.maxBytes = maxBytes;
    this.bytesOf = bytesOf;
  }

  public synchronized @Nullable V get(String name) {
    return values.get(name);
  }

  /** A name always has the same value. */
  public synchronized void put(String name, V value) {
    if (values.putIfAbsent(name, value) == null) {
      sizeBytes += ENTRY_BYTES + bytesOf.applyAsLong(value);
    }
    for (Iterator<V> oldest = values.values().iterator(); sizeBytes > maxBytes; oldest.remove()) {
      sizeBytes -= ENTRY_BYTES + bytesOf.applyAsLong(oldest.next());
    }
  }

  synchronized void clear() {
    values.clear();
    sizeBytes = 0;
  }

  synchronized Map<String, V> snapshot() {
    return new HashMap<>(values);
  }
}
