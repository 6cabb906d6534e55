package io.cartwheel.server.backup;

import io.cartwheel.server.client.Backoff;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where a restore continues after an interruption; the target stores it. All records before it have
 * been acknowledged, and those after it may have been written.
 *
 * @param job names the backup and the selection
 * @param chunk the index in the manifest; {@link #PREPARING} until the target is ready for keys
 * @param record the index in that chunk
 * @param ownsKey whether the key of that record is the restore's, even if the target has it
 * @param counts of the keys before it
 */
record RestorePosition(
    String job, RestoreOptions.Mode mode, long chunk, int record, boolean ownsKey, Counts counts) {
  static final long PREPARING = -1;

  private static final Pattern TEXT =
      Pattern.compile(
          "job=(\\S+) mode=(EMPTY|MERGE|REPLACE) chunk=(-?\\d{1,18}) record=(\\d{1,9})"
              + " owns-key=(true|false) written=(\\d{1,18}) kept=(\\d{1,18}) expired=(\\d{1,18})");

  RestorePosition at(long nextChunk, int nextRecord, boolean owns, Counts now) {
    return new RestorePosition(job, mode, nextChunk, nextRecord, owns, now);
  }

  /** That of the target's unfinished restore; null if there is none. */
  static @Nullable RestorePosition load(RedisConnection target) throws IOException {
    Matcher text = TEXT.matcher(Replies.text(Backoff.call(target, "RESTORER", "PROGRESS")));
    return !text.matches()
        ? null
        : new RestorePosition(
            text.group(1),
            RestoreOptions.Mode.valueOf(text.group(2)),
            Long.parseLong(text.group(3)),
            Integer.parseInt(text.group(4)),
            Boolean.parseBoolean(text.group(5)),
            new Counts(
                Long.parseLong(text.group(6)),
                Long.parseLong(text.group(7)),
                Long.parseLong(text.group(8))));
  }

  void store(RedisConnection target) throws IOException {
    Backoff.call(
        target,
        "RESTORER",
        "PROGRESS",
        "job=%s mode=%s chunk=%s record=%s owns-key=%s written=%s kept=%s expired=%s"
            .formatted(
                job,
                mode,
                chunk,
                record,
                ownsKey,
                counts.written(),
                counts.kept(),
                counts.expired()));
  }

  static void clear(RedisConnection target) throws IOException {
    Backoff.call(target, "RESTORER", "PROGRESS", "");
  }
}
