package io.cartwheel.server.backup;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import io.cartwheel.cluster.collection.FirstWrite;
import io.cartwheel.server.backup.RestoreOptions.Kind;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where a restore, or a part of one, continues after an interruption; the target stores it. All
 * records before it have been acknowledged, and those after it may have been written.
 *
 * @param chunk the index of a segment, {@link #PREPARING} or {@link #FINISHED}
 * @param record the index in that segment
 * @param ownsKey whether the key of that record is the restore's, even if the target has it
 * @param counts of the keys before it
 * @param window the segments whose keys may have reached only some of their owners
 */
record RestorePosition(
    Run run, long chunk, int record, boolean ownsKey, Counts counts, @Nullable Window window) {
  /** The target is not ready for keys yet. */
  static final long PREPARING = -1;

  /** A part has restored all its keys. */
  static final long FINISHED = -2;

  private static final Pattern TEXT =
      Pattern.compile(
          "job=(\\S+) run=(\\S+) mode=(EMPTY|MERGE|OVERWRITE|REPLACE) skipped=(\\S*)"
              + " chunk=(-?\\d{1,18}) record=(\\d{1,9}) owns-key=(true|false)"
              + " written=(\\d{1,18}) kept=(\\d{1,18}) expired=(\\d{1,18})"
              + "(?: began=(\\d{1,18}))?"
              + "(?: session=(\\S+) started=(true|false))?"
              + "(?: window=(\\d{1,18})-(\\d{1,18}) write=(\\d{1,18})@(\\d{1,18}))?"
              + "(?: failed=(\\d{1,18}))?");

  /**
   * The invocation that owns the position, and what it was asked to do.
   *
   * @param job names the backup and the selection
   * @param id random
   * @param skipped the definitions that any run of the job was told to leave alone
   * @param beganMillis the cluster's time before the first write; 0 if an earlier release began it
   * @param session null for an undivided restore, and for a part that has joined none
   */
  record Run(
      String job,
      String id,
      Mode mode,
      Set<Kind> skipped,
      long beganMillis,
      @Nullable Session session) {
    Run resumedBy(String nextId, Set<Kind> alsoSkipped, long began) {
      Set<Kind> all = Stream.concat(skipped.stream(), alsoSkipped.stream()).collect(toSet());
      return new Run(job, nextId, mode, all, began, session);
    }

    Run in(Session next) {
      return new Run(job, id, mode, skipped, beganMillis, next);
    }

    boolean sharesSessionWith(Run other) {
      return session != null && other.session != null && session.id.equals(other.session.id);
    }

    boolean isStarted() {
      return session != null && session.isStarted;
    }

    /** The message for a command that does not match this unfinished run. */
    String mismatch() {
      return "the target's unfinished restore is of another backup, or has other options: it is of "
          + job.substring(0, Math.max(0, job.indexOf('/')))
          + "; compare --prefix, --key-name, --db, the number of parts, and --merge, --replace or --overwrite";
    }
  }

  /**
   * What the parts of one restore have in common.
   *
   * @param id drawn by the first part, so that the positions of an earlier attempt do not count
   * @param isStarted whether all parts were verified and the definitions restored
   */
  record Session(String id, boolean isStarted) {}

  /** Segments whose keys go straight to their owners, as one write. */
  record Window(SegmentRange segments, FirstWrite write) {}

  static RestorePosition beginning(Run run) {
    return new RestorePosition(run, PREPARING, 0, false, Counts.NONE, null);
  }

  RestorePosition with(Run next) {
    return new RestorePosition(next, chunk, record, ownsKey, counts, window);
  }

  RestorePosition withWindow(@Nullable Window next) {
    return new RestorePosition(run, chunk, record, ownsKey, counts, next);
  }

  RestorePosition at(long nextChunk, int nextRecord, boolean owns, Counts now) {
    return new RestorePosition(run, nextChunk, nextRecord, owns, now, window);
  }

  /** Null if the text is no position. */
  static @Nullable RestorePosition parse(String stored) {
    Matcher text = TEXT.matcher(stored);
    if (!text.matches()) {
      return null;
    }
    Run run =
        new Run(
            text.group(1),
            text.group(2),
            Mode.valueOf(text.group(3)),
            Stream.of(Kind.values())
                .filter(kind -> text.group(4).contains(kind.name()))
                .collect(toSet()),
            text.group(11) == null ? 0 : number(text, 11),
            text.group(12) == null
                ? null
                : new Session(text.group(12), Boolean.parseBoolean(text.group(13))));
    return new RestorePosition(
        run,
        number(text, 5),
        (int) number(text, 6),
        Boolean.parseBoolean(text.group(7)),
        new Counts(
            number(text, 8),
            number(text, 9),
            number(text, 10),
            text.group(18) == null ? 0 : number(text, 18)),
        text.group(14) == null
            ? null
            : new Window(
                new SegmentRange(number(text, 14), number(text, 15)),
                new FirstWrite(number(text, 16), number(text, 17))));
  }

  private static long number(Matcher text, int group) {
    return Long.parseLong(text.group(group));
  }

  String text() {
    String text =
        "job=%s run=%s mode=%s skipped=%s chunk=%s record=%s owns-key=%s written=%s kept=%s expired=%s began=%s"
            .formatted(
                run.job,
                run.id,
                run.mode,
                run.skipped.stream().map(Kind::name).collect(joining(",")),
                chunk,
                record,
                ownsKey,
                counts.written(),
                counts.kept(),
                counts.expired(),
                run.beganMillis);
    if (run.session != null) {
      text += " session=%s started=%s".formatted(run.session.id, run.session.isStarted);
    }
    if (window != null) {
      SegmentRange range = window.segments;
      text +=
          " window=%s-%s write=%s@%s"
              .formatted(range.first(), range.end(), window.write.id(), window.write.millis());
    }
    // Earlier releases cannot read this field, and so cannot finish without reporting those keys.
    return counts.failed() == 0 ? text : text + " failed=" + counts.failed();
  }
}
