package io.cartwheel.server.migration.export;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.client.SlotsUncoveredException;
import io.cartwheel.server.migration.live.ChangesLostException;
import io.cartwheel.server.migration.live.CopiedKeys;
import io.cartwheel.server.migration.live.ForeignKeys;
import io.cartwheel.server.migration.live.KeptKeyCheck;
import io.cartwheel.server.migration.live.KeyName;
import io.cartwheel.server.migration.live.LiveCopy;
import io.cartwheel.server.migration.live.SampleCheck;
import io.cartwheel.server.migration.live.SparedKeys;
import io.cartwheel.server.migration.live.UnportableKeys;
import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.migration.sink.KeptKeys;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An export to a running Redis. Servers that are wrong from the start end it at once. After that,
 * an export that follows waits for both sides without a time limit, and then copies all keys again.
 */
public final class RedisExport {
  /** How long an export that is asked to finish waits for a side that is away. */
  private static final long FINISH_MILLIS = 10_000;

  /** It also gives up once so many copies in a row have failed. */
  private static final int FINISH_FAILURES = 5;

  /**
   * What to export, and where to.
   *
   * @param reportsConflicts whether a kept key that differs from the cluster's is a problem
   * @param isForced whether the first scan deletes extra keys even if the cluster is empty
   */
  public record Options(
      LiveCopy.Options copy, ServerUrl redis, boolean reportsConflicts, boolean isForced) {}

  private final Options options;
  private final Report report;
  private final Consumer<String> notes;
  private final BooleanSupplier isFinishing;
  private final SourceNodes nodes;
  private final TargetServers target;
  private final ExportPolicy policy;
  private final SparedKeys spared;

  /** Null unless the export follows. */
  private final @Nullable ForeignKeys foreign;

  private volatile @Nullable LiveCopy copy;

  // Both count the failures since the last complete scan.
  private Retries retries = new Retries();
  private int failures;

  /**
   * @param notes tells the user of outages
   * @param isFinishing as for {@link LiveCopy}
   */
  public RedisExport(
      Options options, Report report, Consumer<String> notes, BooleanSupplier isFinishing) {
    this.options = options;
    this.report = report;
    this.notes = notes;
    this.isFinishing = isFinishing;
    this.nodes = new SourceNodes(options.copy.source(), report);
    this.target = new TargetServers(options.redis);
    this.policy = new ExportPolicy(options.copy, nodes, target, options.isForced, report);
    this.spared = new SparedKeys(report);
    this.foreign = options.copy.follows() ? new ForeignKeys(new CopiedKeys(true), report) : null;
  }

  /** Whether it follows, and has copied all keys once. From any thread, like {@link #describe}. */
  public boolean canFinish() {
    return options.copy.follows() && policy.scansEnded() > 0;
  }

  /** Adds the lag, the backlog, and what the export waits for. */
  public Status.Line describe(Status.Line line) {
    LiveCopy running = copy;
    if (canFinish()) {
      line.put("has-copy", "yes")
          .put("lag-seconds", TimeUnit.MILLISECONDS.toSeconds(report.lagMillis()))
          .put("backlog", running == null ? 0 : running.backlog());
    }
    String obstacle = report.obstacle();
    return obstacle.isEmpty() ? line : line.put("waiting", obstacle);
  }

  /** Runs on the caller's thread; an interrupt cancels it. */
  public void run() throws IOException {
    try {
      locateAtStart();
      while (!tryToCopy()) {
        awaitServers();
      }
    } catch (IOException e) {
      if (canFinish()) {
        notes.accept(ageOfCopy());
      }
      throw e;
    }
  }

  /** Waits as long for a cluster that is starting as a command would be retried. */
  private void locateAtStart() throws IOException {
    for (Retries patience = new Retries(); ; ) {
      try {
        nodes.locate();
        target.locate();
        return;
      } catch (ErrorReplyException e) {
        if (!e.isTransient()) {
          throw e;
        }
        patience.awaitRetry(e);
      }
    }
  }

  /** Returns false after a failure that a new copy can make up for. */
  private boolean tryToCopy() throws IOException {
    int scansBefore = policy.scansEnded();
    try {
      policy.admit();
      LiveCopy started =
          new LiveCopy(options.copy.from(nodes.current()), report, isFinishing).withPolicy(policy);
      if (foreign != null) {
        started.withGuards(
            foreign,
            SampleCheck.ofExport(target.firstMaster(), options.copy.reading(), foreign, report)
                .deletingExtra(options.copy.deletesExtra(), spared));
      }
      copy = started;
      started.run(() -> ExportSink.open(nodes, target, this::keptKeysOf, this::guardOf, report));
      return true;
    } catch (IOException e) {
      if (policy.scansEnded() > scansBefore) {
        retries = new Retries();
        failures = 0;
      }
      onFailure(e);
      return false;
    }
  }

  private OverwriteGuard guardOf(UnportableKeys unportable) {
    return new OverwriteGuard(unportable, spared, options.copy.deletesExtra(), report);
  }

  private KeptKeys keptKeysOf(ServerUrl master) {
    return options.reportsConflicts || foreign != null
        ? new KeptKeyCheck(master, report, this::onConflict)
        : KeptKeys.IGNORED;
  }

  private void onConflict(Problem conflict) {
    byte[] key = conflict.key();
    if (foreign != null && key != null) {
      foreign.onConflict(KeyName.of(conflict.database(), key));
    }
    if (options.reportsConflicts) {
      report.add(conflict);
    } else if (key != null) {
      report.warn(
          "some kept keys differ from the cluster's, so their changes are not copied either");
    }
  }

  private void onFailure(IOException failure) throws IOException {
    if (!options.copy.follows()
        || !policy.hasBegun()
        || !mayPass(failure)
        || (isFinishing.getAsBoolean() && failures >= FINISH_FAILURES)) {
      throw failure;
    }
    if (failure instanceof ErrorReplyException error && error.isTransient()) {
      nodes.preferAnother();
    }
    if (failures++ == 0) {
      notes.accept(
          "warning: changes were missed ("
              + FailureText.of(failure)
              + "), so all keys are copied again");
      notes.accept(ageOfCopy());
      notes.accept(
          "End this export before clients switch to the Redis, or it will undo their writes.");
    }
    report.beginStage("restarting", 0);
    report.waits(this, FailureText.of(failure));
  }

  private boolean mayPass(IOException failure) {
    if (failure instanceof ErrorReplyException error) {
      // A Redis that took a whole scan and then refuses writes has failed over, or cannot save.
      return error.isTransient()
          || error.isRedirection()
          || (canFinish() && error.code().matches("READONLY|MISCONF|NOREPLICAS"));
    }
    return failure instanceof LinkException
        || failure instanceof ChangesLostException
        || failure instanceof SlotsUncoveredException;
  }

  private void awaitServers() throws IOException {
    while (true) {
      retries.pause();
      try {
        nodes.locate();
        target.locate();
        report.resumes(this);
        return;
      } catch (InterruptedIOException cancelled) {
        throw cancelled;
      } catch (IOException e) {
        report.waits(this, FailureText.of(e));
        if (isFinishing.getAsBoolean() && report.waitingMillis() > FINISH_MILLIS) {
          throw e;
        }
      }
    }
  }

  private String ageOfCopy() {
    Instant time = Instant.now().minusMillis(report.lagMillis()).truncatedTo(ChronoUnit.SECONDS);
    return canFinish()
        ? "The Redis has the cluster's data as of " + time + "."
        : "The Redis has no complete copy yet.";
  }
}
