package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerClock;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Looks for flushes at the target's site that can delete the keys of a restore. Nodes tell when
 * their last flushes ended, so a short one is not missed. They forget that in a restart, so the
 * restore also asks while it runs.
 */
final class FlushWatch {
  private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long RUNNING = Long.MAX_VALUE;
  private static final Pattern ENTRY = Pattern.compile("(all|\\d{1,9}):(\\d{1,18})");

  /** The keys that the restore writes. */
  @FunctionalInterface
  interface Keys {
    boolean anyMatch(Predicate<Key> condition) throws IOException;
  }

  private record Flush(String node, int database) {
    boolean covers(Key key) {
      return database == Database.ALL || database == key.database();
    }

    @Override
    public String toString() {
      return (database == Database.ALL ? "FLUSHALL" : "FLUSHDB of database " + database)
          + " at node "
          + node;
    }
  }

  private final Keys keys;
  private final Listener listener;

  /** When each last ended, by the cluster's clock, or {@link #RUNNING}. */
  private final Map<Flush, Long> flushes = new LinkedHashMap<>();

  /** Since when each node can tell; for one that has not answered, {@link Long#MAX_VALUE}. */
  private final SortedMap<String, Long> knownSince = new TreeMap<>();

  /** All that the target was seen with. A key is safe only if each of them keeps it. */
  private final Set<Keyspaces> keyspaces = new HashSet<>();

  private long polledNanos;

  FlushWatch(Keys keys, Listener listener) {
    this.keys = keys;
    this.listener = listener;
  }

  /** Fails if such a flush runs. Otherwise returns a time after which all later flushes end. */
  long requireNone(RedisConnection target) throws IOException {
    long nowMillis = ServerClock.of(target).askedMillis();
    poll(target);
    String running = harmfulAfter(RUNNING - 1);
    if (running != null) {
      throw new IOException(
          "nothing was restored, because a running "
              + running
              + " can delete the keys; wait for its end, or send RING FLUSH STOP");
    }
    // Another node's clock can be slightly ahead.
    return flushes.values().stream()
        .filter(millis -> millis != RUNNING)
        .reduce(nowMillis, Math::max);
  }

  void pollIfDue(RedisConnection target) throws IOException {
    if (System.nanoTime() - polledNanos > POLL_NANOS) {
      poll(target);
    }
  }

  void poll(RedisConnection target) throws IOException {
    Replies.pairs(Replies.text(Retries.call(target, "RING", "FLUSH", "STATUS")))
        .forEach(this::onNode);
    if (!flushes.isEmpty()) {
      keyspaces.add(KeyspaceLine.keyspacesOf(target));
    }
    polledNanos = System.nanoTime();
  }

  private void onNode(Map<String, String> line) {
    String node = line.getOrDefault("name", "");
    String since = line.get("up-since");
    knownSince.put(node, since == null ? Long.MAX_VALUE : Long.parseLong(since));
    for (String field : List.of("last-ended", "running")) {
      for (Matcher entry = ENTRY.matcher(line.getOrDefault(field, "")); entry.find(); ) {
        int database =
            entry.group(1).equals("all") ? Database.ALL : Integer.parseInt(entry.group(1));
        flushes.put(
            new Flush(node, database),
            field.equals("running") ? RUNNING : Long.parseLong(entry.group(2)));
      }
    }
  }

  /**
   * Names a flush that ran after this time and can have deleted restored keys; null if none did.
   */
  @Nullable String harmfulAfter(long millis) throws IOException {
    Set<Integer> checked = new HashSet<>();
    for (Map.Entry<Flush, Long> seen : flushes.entrySet()) {
      Flush flush = seen.getKey();
      if (seen.getValue() > millis
          && checked.add(flush.database)
          && keys.anyMatch(key -> flush.covers(key) && !isKept(key))) {
        return flush.toString();
      }
    }
    return null;
  }

  private boolean isKept(Key key) {
    return keyspaces.stream().allMatch(seen -> seen.of(key).survivesFlush());
  }

  /** Names the nodes that have not answered, or have restarted after this time. */
  void warnOfUnknown(long millis) {
    List<String> nodes =
        knownSince.entrySet().stream()
            .filter(node -> node.getValue() > millis)
            .map(Map.Entry::getKey)
            .toList();
    if (!nodes.isEmpty()) {
      listener.note(
          "warning: it is unknown whether a flush ran meanwhile at " + String.join(", ", nodes));
    }
  }
}
