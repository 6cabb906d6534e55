package io.cartwheel.server.migration.replica;

import io.cartwheel.resp.rdb.TooLargeException;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.LoggedCommand;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.live.KeyName;
import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.SkippedKeyException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The keys that lack the effect of a command, until they are copied from the source again. For one
 * thread.
 *
 * <p>A {@link KeyDump} is restored when the stream reaches the dump's offset, so it contains all
 * earlier commands and none of the later ones. Until then, a command that uses a stale key makes
 * its other keys stale too. A key that cannot be copied is reported as a problem.
 */
final class StaleKeys {
  private static final int MAX_BYTES = 8 << 20;
  private static final int KEY_OVERHEAD_BYTES = 512;
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int REPLY_MILLIS = 5_000;

  /**
   * @param exactOffset up to which the key was right
   * @param isOnlyAbsent whether a cache lacks the key, so that nobody can read a wrong value
   */
  private record Cause(String detail, long exactOffset, boolean isOnlyAbsent) {}

  private final Report report;

  /** Both are in the order of their offsets. */
  private final Map<KeyName, Cause> causes = new LinkedHashMap<>();

  private final Queue<KeyDump> dumps = new ArrayDeque<>();
  private long bytes;
  private long dueNanos = System.nanoTime();

  StaleKeys(Report report) {
    this.report = report;
  }

  boolean isEmpty() {
    return causes.isEmpty();
  }

  /** Up to which offset no key is stale. */
  long exactOffset() {
    return isEmpty() ? Long.MAX_VALUE : causes.values().iterator().next().exactOffset;
  }

  /**
   * @param offset at which the command begins that the key has missed
   */
  void add(KeyName key, String detail, long offset) {
    add(key, new Cause(detail, offset, false));
  }

  /** For a key of a cache, which was evicted or is new; the cluster cannot tell which. */
  void addAbsent(KeyName key, long offset) {
    add(key, new Cause("a cache lacks the key", offset, true));
  }

  private void add(KeyName key, Cause cause) {
    Cause earlier = causes.putIfAbsent(key, cause);
    if (earlier == null) {
      bytes += key.name().length() + KEY_OVERHEAD_BYTES;
      if (bytes > MAX_BYTES) {
        resolve(key, "too many keys wait for that");
      }
    } else if (earlier.isOnlyAbsent && !cause.isOnlyAbsent) {
      causes.put(key, new Cause(cause.detail, earlier.exactOffset, false));
    }
  }

  boolean isOnlyAbsent(KeyName key) {
    return Objects.requireNonNull(causes.get(key)).isOnlyAbsent;
  }

  /**
   * A key that has missed another write meanwhile stays stale, and is dumped again.
   *
   * @param error of its RESTORE; empty if there was none
   */
  void onRefilled(KeyName key, String error) {
    if (isOnlyAbsent(key)) {
      resolve(key, error.isEmpty() ? null : error);
    }
  }

  /** Follows the data of stale keys through a command that was applied. */
  void onWrite(LoggedCommand command, List<KeyName> keys, long offset) {
    boolean readsStaleKey =
        switch (command.name()) {
          case "DEL", "UNLINK", "MSET" -> false;
          // These can read keys that they do not name.
          case "SORT", "EVAL", "EVALSHA" -> true;
          default -> keys.size() > 1 && keys.stream().anyMatch(causes::containsKey);
        };
    if (readsStaleKey) {
      keys.forEach(
          key -> add(key, command.name() + ": it may have read a key that lacked a write", offset));
    }
  }

  /** Dumps the oldest stale keys, at most once a second. */
  void askIfDue(ServerUrl master) throws IOException {
    if (isEmpty() || !dumps.isEmpty() || System.nanoTime() - dueNanos < 0) {
      return;
    }
    try (RedisConnection source = RedisConnection.open(master, REPLY_MILLIS)) {
      long dumpedBytes = 0;
      for (Iterator<KeyName> keys = List.copyOf(causes.keySet()).iterator();
          keys.hasNext() && dumpedBytes < MAX_BYTES; ) {
        Retries.checkCancelled();
        dumpedBytes += dump(source, keys.next());
      }
    } catch (LinkException | ErrorReplyException e) {
      // The supervisor shows why the source does not answer. The keys wait for the next round.
    }
    dueNanos = System.nanoTime() + INTERVAL_NANOS;
  }

  /** Returns the size of the dump. */
  private int dump(RedisConnection source, KeyName key) throws IOException {
    try {
      KeyDump dump = KeyDump.read(source, key);
      dumps.add(dump);
      return dump.payload().length;
    } catch (SkippedKeyException | TooLargeException e) {
      resolve(key, FailureText.of(e));
    } catch (ErrorReplyException e) {
      // A key whose slot is moving arrives with the snapshots that follow the move.
      if (!e.isTransient() && !e.isRedirection()) {
        resolve(key, e.withoutArguments());
      }
    }
    return 0;
  }

  /**
   * A dump that is valid at exactly this offset, if any. The caller must {@link #resolve} its key.
   */
  @Nullable KeyDump takeDue(StreamOffset reached) {
    while (!dumps.isEmpty() && !dumps.element().at().includes(reached)) {
      dumps.remove(); // The source has failed over since, so the key is dumped again.
    }
    return !dumps.isEmpty() && dumps.element().at().equals(reached) ? dumps.remove() : null;
  }

  /**
   * @param failure why the key could not be copied; null if it was
   */
  void resolve(KeyName key, @Nullable String failure) {
    Cause cause = Objects.requireNonNull(causes.remove(key));
    bytes -= key.name().length() + KEY_OVERHEAD_BYTES;
    if (failure != null && cause.isOnlyAbsent) {
      report.warn(
          "some keys are left out of a cache, since they cannot be copied again: " + failure);
    } else if (failure != null) {
      String detail = cause.detail + "; the key cannot be copied again: " + failure;
      report.add(new Problem(Problem.Reason.COMMAND, key.database(), key.bytes(), detail));
    }
  }
}
