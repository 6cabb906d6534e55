package io.cartwheel.resp.command.session;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The keys that a connection watches, and what was there when it began to. */
public final class WatchedKeys {
  /** What a key and its versions take besides its bytes. */
  private static final long KEY_OVERHEAD_BYTES = 320;

  private final Set<Key> keys = new LinkedHashSet<>();
  private final Map<Key, Reading> seen = new ConcurrentHashMap<>();

  private long sizeBytes;
  private boolean isIncomplete;

  /**
   * These are about to be read. On the connection's loop.
   *
   * @return false if all together would take more than {@code maxBytes}
   */
  boolean expect(List<Key> more, long maxBytes) {
    for (Key key : more) {
      long bytes = keys.contains(key) ? 0 : KEY_OVERHEAD_BYTES + key.bytes().length;
      if (sizeBytes + bytes > maxBytes) {
        isIncomplete = true;
        return false;
      }
      keys.add(key);
      sizeBytes += bytes;
    }
    return true;
  }

  long sizeBytes() {
    return sizeBytes;
  }

  /** A key has been read; if that was done before, only the first time counts. From any thread. */
  public void onRead(Key key, Reading reading) {
    // Whether a key has changed is seen by its versions.
    List<Sibling> versions = reading.live().stream().map(Sibling::versionOnly).toList();
    seen.putIfAbsent(key, new Reading(reading.context(), versions));
  }

  /** All of them, in their order. On the connection's loop. */
  public Set<Key> keys() {
    return keys;
  }

  /** Whether there was no room for some keys. On the connection's loop. */
  public boolean isIncomplete() {
    return isIncomplete;
  }

  /** What was there, without values; null if that could not be read. From any thread. */
  public @Nullable Reading seen(Key key) {
    return seen.get(key);
  }
}
