package io.cartwheel.server.backup;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import io.cartwheel.server.backup.RestoreOptions.Kind;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import java.io.IOException;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where a restore continues after an interruption; the target stores it. All records before it have
 * been acknowledged, and those after it may have been written.
 *
 * @param job names the backup and the selection
 * @param run the random ID of the invocation that owns the restore
 * @param skipped the definitions that any of its runs was told to leave alone
 * @param chunk the index of a segment; {@link #PREPARING} until the target is ready for keys
 * @param record the index in that segment
 * @param ownsKey whether the key of that record is the restore's, even if the target has it
 * @param counts of the keys before it
 * @param beganMillis the cluster's time before the first write; 0 if an earlier release began it
 */
record RestorePosition(
    String job,
    String run,
    RestoreOptions.Mode mode,
    Set<Kind> skipped,
    long chunk,
    int record,
    boolean ownsKey,
    Counts counts,
    long beganMillis) {
  static final long PREPARING = -1;

  private static final Pattern TEXT =
      Pattern.compile(
          "job=(\\S+) run=(\\S+) mode=(EMPTY|MERGE|OVERWRITE|REPLACE) skipped=(\\S*)"
              + " chunk=(-?\\d{1,18}) record=(\\d{1,9}) owns-key=(true|false)"
              + " written=(\\d{1,18}) kept=(\\d{1,18}) expired=(\\d{1,18})"
              + "(?: began=(\\d{1,18}))?");

  /** Another command has begun or resumed a restore into the same target. */
  static final class TakenOverException extends IOException {
    TakenOverException() {
      super("stopped, because another restore has taken over the target");
    }
  }

  RestorePosition resumedBy(String nextRun, Set<Kind> alsoSkipped, long began) {
    Set<Kind> all = Stream.concat(skipped.stream(), alsoSkipped.stream()).collect(toSet());
    return new RestorePosition(job, nextRun, mode, all, chunk, record, ownsKey, counts, began);
  }

  RestorePosition at(long nextChunk, int nextRecord, boolean owns, Counts now) {
    return new RestorePosition(
        job, run, mode, skipped, nextChunk, nextRecord, owns, now, beganMillis);
  }

  /** That of the target's unfinished restore; null if there is none. */
  static @Nullable RestorePosition load(RedisConnection target) throws IOException {
    Matcher text = TEXT.matcher(Replies.text(Retries.call(target, "RESTORER", "PROGRESS")));
    return !text.matches()
        ? null
        : new RestorePosition(
            text.group(1),
            text.group(2),
            RestoreOptions.Mode.valueOf(text.group(3)),
            Stream.of(Kind.values())
                .filter(kind -> text.group(4).contains(kind.name()))
                .collect(toSet()),
            Long.parseLong(text.group(5)),
            Integer.parseInt(text.group(6)),
            Boolean.parseBoolean(text.group(7)),
            new Counts(
                Long.parseLong(text.group(8)),
                Long.parseLong(text.group(9)),
                Long.parseLong(text.group(10))),
            text.group(11) == null ? 0 : Long.parseLong(text.group(11)));
  }

  /** The same, unless another run has taken over, and so may have deleted this one's keys. */
  static RestorePosition loadOwn(RedisConnection target, String run) throws IOException {
    RestorePosition stored = load(target);
    if (stored == null || !stored.run.equals(run)) {
      throw new TakenOverException();
    }
    return stored;
  }

  /**
   * Advances this run's position. If that overwrites a takeover of the same moment, the other run
   * stops at its next check instead.
   */
  void store(RedisConnection target) throws IOException {
    loadOwn(target, run);
    takeOver(target);
  }

  /** Stores this position in place of any other. */
  void takeOver(RedisConnection target) throws IOException {
    Retries.call(
        target,
        "RESTORER",
        "PROGRESS",
        "job=%s run=%s mode=%s skipped=%s chunk=%s record=%s owns-key=%s written=%s kept=%s expired=%s began=%s"
            .formatted(
                job,
                run,
                mode,
                skipped.stream().map(Kind::name).collect(joining(",")),
                chunk,
                record,
                ownsKey,
                counts.written(),
                counts.kept(),
                counts.expired(),
                beganMillis));
  }

  static void clear(RedisConnection target) throws IOException {
    Retries.call(target, "RESTORER", "PROGRESS", "");
  }
}
