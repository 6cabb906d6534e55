package io.cartwheel.server.backup.store;

import io.cartwheel.server.backup.store.Bucket.Entry;
import io.cartwheel.server.backup.store.Bucket.Guard;
import io.cartwheel.server.backup.store.Store.UnavailableException;
import io.cartwheel.server.backup.store.Store.Use;
import io.cartwheel.server.client.Retries;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A lock on a bucket's prefix that a dead process loses. It needs only consistent listings: each
 * contender writes an object and then lists, so of any two at least one sees the other.
 *
 * <p>A contender deletes an object that has expired by the server's clock, and lists again. The
 * holder renews by writing a new object and then checking that its previous one still exists. So
 * either the holder learns of its loss, or the contender sees the new object. Thread-safe.
 */
final class Lease {
  static final Duration DURATION = Duration.ofMinutes(1);

  private static final String FOLDER = "locks";
  private static final int RENEWALS_PER_DURATION = 12;
  private static final long POLL_MILLIS = 500;

  private final Bucket bucket;
  private final Use use;
  private final Duration duration;
  private final String ownPrefix;
  private @Nullable String current;

  /** The objects that may exist. A failed or interrupted renewal leaves one beside the current. */
  private final Set<String> written = new LinkedHashSet<>();

  private long attempts;
  private long renewedNanos;
  private boolean isOver;

  Lease(Bucket bucket, Use use, Duration duration) {
    this.bucket = bucket;
    this.use = use;
    this.duration = duration;
    this.ownPrefix = prefixOf(use) + UUID.randomUUID() + "-";
  }

  private static String prefixOf(Use use) {
    return FOLDER + "/" + use.name().toLowerCase(Locale.ROOT) + "-";
  }

  Duration renewalPeriod() {
    return duration.dividedBy(RENEWALS_PER_DURATION);
  }

  /** Waits while a conflicting lease may be that of a dead process; fails if it is renewed. */
  void acquire(Consumer<String> notes) throws IOException {
    List<Entry> all = renew();
    List<Entry> first = conflicting(all);
    if (!first.isEmpty()) {
      notes.accept(
          "%s is locked; waiting up to %d s, in case that command has died"
              .formatted(bucket.describe(""), duration.toSeconds()));
    }
    for (List<Entry> others = first; !others.isEmpty(); others = conflicting(all)) {
      if (!first.containsAll(others)) {
        throw UnavailableException.inUse(bucket.describe(""));
      }
      Instant now = all.stream().map(Entry::modified).max(Instant::compareTo).orElseThrow();
      for (Entry other : others) {
        if (other.modified().plus(duration).isBefore(now)) {
          bucket.delete(other.name(), Guard.NONE);
        }
      }
      Retries.sleep(POLL_MILLIS);
      all = renew();
    }
  }

  private List<Entry> conflicting(List<Entry> all) {
    List<String> prefixes =
        Stream.of(Use.values()).filter(use::excludes).map(Lease::prefixOf).toList();
    return all.stream()
        .filter(lock -> !lock.name().startsWith(ownPrefix))
        .filter(lock -> prefixes.stream().anyMatch(lock.name()::startsWith))
        .toList();
  }

  /** Fails unless the lease has been held without a gap. Returns the objects of all leases. */
  synchronized List<Entry> renew() throws IOException {
    requireNotOver();
    long begunNanos = System.nanoTime();
    String previous = current;
    // Never the name of a failed renewal, whose object a contender may be about to delete.
    String next = ownPrefix + attempts++;
    written.add(next);
    bucket.put(next, new byte[0]);
    List<Entry> all = new ArrayList<>();
    bucket.list(FOLDER, all::add);
    current = next;
    if (previous != null) {
      isOver = all.stream().noneMatch(lock -> lock.name().equals(previous));
      requireNotOver();
      bucket.delete(previous, Guard.NONE);
      written.remove(previous);
    }
    renewedNanos = begunNanos;
    return all;
  }

  /** Fails unless the lease will last for at least half of its duration. */
  synchronized void requireFresh() throws IOException {
    requireNotOver();
    while (System.nanoTime() - renewedNanos > duration.toNanos() / 2) {
      renew();
    }
  }

  private void requireNotOver() throws UnavailableException {
    if (isOver) {
      throw new UnavailableException("this command has lost its lock on " + bucket.describe(""));
    }
  }

  synchronized void release() {
    isOver = true;
    // The SDK sends nothing from an interrupted thread, and a cancelled command must unlock too.
    boolean isInterrupted = Thread.interrupted();
    try {
      for (String object : written) {
        bucket.delete(object, Guard.NONE);
      }
    } catch (IOException expiresByItself) {
      // The next command waits for that.
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
