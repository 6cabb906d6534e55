package io.cartwheel.server.migration.report;

import com.dynatrace.hash4j.hashing.Hashing;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.ValueKind;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The running account of one migration. Safe for use by all threads. */
public final class Report {
  /** What became of a key. */
  public enum Outcome {
    /** It is at the target. */
    WRITTEN,
    /** The target had a key of that name, which stays. */
    KEPT,
    /** A client had written a key of that name, which is replaced. Counted beside WRITTEN. */
    REPLACED,
    /** It had expired, so it was left out. */
    EXPIRED,
    /** The source no longer has it, so it was deleted at the target. */
    DELETED,
    /** It had concurrent values, of which the newest was chosen. Counted beside its outcome. */
    NEWEST_SIBLING;

    /** Its name in a status. */
    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** The keys of one type that were read, with the bytes of their names and data. */
  private record Sizes(long keys, long bytes, long largestBytes) {}

  private record Obstacle(String why, long sinceNanos) {}

  /** A key that keeps changing would be reported with each change, if none were remembered. */
  private static final int REMEMBERED_PROBLEMS = 10_000;

  /** Warnings describe the source, so only a hostile file has more different ones. */
  private static final int MAX_WARNINGS = 100;

  /** The spared keys that a status names, which leaves room for the other warnings. */
  private static final int MAX_LISTED_SPARED_KEYS = 20;

  private final Consumer<Problem> onProblem;
  private final Consumer<String> onWarning;
  private final Set<Long> reported = new LinkedHashSet<>();
  private final Map<Outcome, Long> outcomes = new EnumMap<>(Outcome.class);
  private final Map<ValueKind, Sizes> sizes = new EnumMap<>(ValueKind.class);
  private final Map<Problem.Reason, Long> problems = new EnumMap<>(Problem.Reason.class);
  private final Set<String> warnings = new LinkedHashSet<>();

  private final Map<Object, Obstacle> obstacles = new LinkedHashMap<>();

  private StageMeter stage = new StageMeter("starting", 0, false);
  private long stageNanos = System.nanoTime();
  private long caughtUpNanos = System.nanoTime();
  private long sparedKeys;

  /** Both listeners are told at once, on the caller's thread. */
  public Report(Consumer<Problem> onProblem, Consumer<String> onWarning) {
    this.onProblem = onProblem;
    this.onWarning = onWarning;
  }

  /**
   * @param name a word for users, such as {@code copying}
   * @param estimatedKeys or another measure of the keys that it will go through; 0 if unknown
   */
  public void beginStage(String name, long estimatedKeys) {
    begin(new StageMeter(name, estimatedKeys, false));
  }

  /** Begins a stage that reads files of so many bytes. */
  public void beginFileStage(String name, long bytes) {
    begin(new StageMeter(name, bytes, true));
  }

  private synchronized void begin(StageMeter next) {
    stage = next;
    stageNanos = System.nanoTime();
  }

  /**
   * @param units of the stage's total: keys of the source, or bytes
   */
  public synchronized void advance(long keys, long units) {
    stage.advance(keys, units);
  }

  /** Counts elements of a large key. Those that will not be written are taken back. */
  public synchronized void advanceElements(long read, long written) {
    stage.advanceElements(read, written);
  }

  public synchronized Progress progress() {
    return stage.progress(millisSince(stageNanos));
  }

  public synchronized void onRead(ValueKind kind, long bytes) {
    Sizes before = sizes.getOrDefault(kind, new Sizes(0, 0, 0));
    sizes.put(
        kind,
        new Sizes(before.keys + 1, before.bytes + bytes, Math.max(before.largestBytes, bytes)));
  }

  public void add(Outcome outcome) {
    add(outcome, 1);
  }

  public synchronized void add(Outcome outcome, long keys) {
    outcomes.merge(outcome, keys, Long::sum);
  }

  public synchronized long count(Outcome outcome) {
    return outcomes.getOrDefault(outcome, 0L);
  }

  public void add(Problem problem) {
    synchronized (this) {
      boolean isRepeated = isRepeated(problem);
      // Each failed command counts, but a key is listed once.
      if (!isRepeated || problem.reason() == Problem.Reason.COMMAND) {
        problems.merge(problem.reason(), 1L, Long::sum);
      }
      if (isRepeated) {
        return;
      }
    }
    onProblem.accept(problem);
  }

  private boolean isRepeated(Problem problem) {
    if (problem.key() == null) {
      return false;
    } else if (reported.size() == REMEMBERED_PROBLEMS) {
      reported.remove(reported.iterator().next());
    }
    return !reported.add(Hashing.xxh3_64().hashCharsToLong(problem.toJson()));
  }

  public synchronized long problemCount() {
    return problems.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Something that the user should know, though no data is missing. Repeats are dropped. */
  public void warn(String text) {
    synchronized (this) {
      if (warnings.size() == MAX_WARNINGS || !warnings.add(text)) {
        return;
      }
    }
    onWarning.accept(text);
  }

  /**
   * A snapshot had something outside its keys that is not copied. A search index is no problem,
   * because the keys that it describes are whole, and no selection could leave it out.
   */
  public void onSkipped(RdbRecord.Skipped skipped) {
    if (skipped.equals(RdbRecord.Skipped.SEARCH)) {
      warn("Cartwheel has no search, so " + skipped.what() + " are not copied");
    } else {
      add(Problem.general(Problem.Reason.INCOMPLETE, "without " + skipped.what()));
    }
  }

  /** Names a key that is not deleted. The listener hears of each, and a status lists the first. */
  public void warnOfSparedKey(String text) {
    synchronized (this) {
      if (warnings.size() < MAX_WARNINGS) {
        warnings.add(
            ++sparedKeys <= MAX_LISTED_SPARED_KEYS
                ? text
                : "further keys are not deleted either; cartwheel import verify lists them");
      }
    }
    onWarning.accept(text);
  }

  /** Shows why a part of the migration cannot go on, until that part {@link #resumes}. */
  public synchronized void waits(Object part, String why) {
    Obstacle before = obstacles.get(part);
    obstacles.put(part, new Obstacle(why, before == null ? System.nanoTime() : before.sinceNanos));
  }

  public synchronized void resumes(Object part) {
    obstacles.remove(part);
  }

  /** Why some part of the migration waits; empty if none does. */
  public synchronized String obstacle() {
    return obstacles.values().stream().findFirst().map(Obstacle::why).orElse("");
  }

  /** For how long that part has waited; 0 if none does. */
  public synchronized long waitingMillis() {
    return obstacles.values().stream()
        .findFirst()
        .map(oldest -> millisSince(oldest.sinceNanos))
        .orElse(0L);
  }

  /** The target has all that the source had at this value of {@link System#nanoTime}. */
  public synchronized void onCaughtUpTo(long nanos) {
    caughtUpNanos = nanos;
  }

  /** The age of the newest state of the source that the target has; at first, of the migration. */
  public synchronized long lagMillis() {
    return millisSince(caughtUpNanos);
  }

  private static long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }

  /** Takes over the counts, problems and warnings that {@link #describe} has written elsewhere. */
  public synchronized void restore(Status status) {
    caughtUpNanos -= TimeUnit.SECONDS.toNanos(status.summary().number("lag-seconds"));
    for (Outcome outcome : Outcome.values()) {
      outcomes.put(outcome, status.summary().number(outcome.text()));
    }
    for (Status.Line line : status.lines("reason")) {
      problems.put(Problem.Reason.of(line.text("reason")), line.number("count"));
    }
    status.lines("warning").forEach(line -> warnings.add(line.text("warning")));
  }

  /** Adds all counts and warnings to a status. */
  public synchronized Status describe(Status status) {
    Status.Line summary = progress().describe(status.summary());
    summary.put("bytes", sizes.values().stream().mapToLong(Sizes::bytes).sum());
    for (Outcome outcome : Outcome.values()) {
      summary.put(outcome.text(), count(outcome));
    }
    summary.put("problems", problemCount());
    if (!obstacles.isEmpty()) {
      summary.put("waiting", obstacle());
    }
    sizes.forEach((kind, of) ->
        status
            .addLine()
            .put("type", kind.text())
            .put("keys", of.keys)
            .put("bytes", of.bytes)
            .put("largest", of.largestBytes));
    problems.forEach(
        (reason, count) -> status.addLine().put("reason", reason.text()).put("count", count));
    warnings.forEach(text -> status.addLine().put("warning", text));
    return status;
  }
}
