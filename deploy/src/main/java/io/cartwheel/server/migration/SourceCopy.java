package io.cartwheel.server.migration;

import io.cartwheel.resp.command.Migrations.ImportFlag;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.client.SlotOwner;
import io.cartwheel.server.client.SlotsUncoveredException;
import io.cartwheel.server.client.TargetLimits;
import io.cartwheel.server.migration.JobRecord.Fact;
import io.cartwheel.server.migration.live.BetweenPages;
import io.cartwheel.server.migration.live.ChangesLostException;
import io.cartwheel.server.migration.live.ClusterMode;
import io.cartwheel.server.migration.live.CopiedKeys;
import io.cartwheel.server.migration.live.CopyLoops;
import io.cartwheel.server.migration.live.ExtraKeys;
import io.cartwheel.server.migration.live.ForeignKeys;
import io.cartwheel.server.migration.live.ImportPolicy;
import io.cartwheel.server.migration.live.KeptKeyCheck;
import io.cartwheel.server.migration.live.KeyCounts;
import io.cartwheel.server.migration.live.LiveCopy;
import io.cartwheel.server.migration.live.RedisProbe;
import io.cartwheel.server.migration.live.SampleCheck;
import io.cartwheel.server.migration.live.Shard;
import io.cartwheel.server.migration.live.UnannouncedChanges;
import io.cartwheel.server.migration.replica.ImportedLibraries;
import io.cartwheel.server.migration.replica.LossGuard;
import io.cartwheel.server.migration.replica.ReplicaImport;
import io.cartwheel.server.migration.replica.ReplicaOptions;
import io.cartwheel.server.migration.replica.Source;
import io.cartwheel.server.migration.replica.SpoolSpace;
import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.migration.sink.BatchSink;
import io.cartwheel.server.migration.sink.BatchWriter.OvertakenException;
import io.cartwheel.server.migration.sink.DryRunSink;
import io.cartwheel.server.migration.sink.ImportTarget;
import io.cartwheel.server.migration.sink.KeptKeys;
import io.cartwheel.server.migration.sink.OnConflict;
import io.cartwheel.server.migration.sink.SortSpace;
import java.io.Flushable;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of an import that copies, by scan or as a replica. A source that is wrong from the start
 * ends it at once. After that, it waits for a source that does not answer, and resumes.
 */
final class SourceCopy {
  private static final String SCAN_STREAM = "scan";

  private final JobRecord job;
  private final ImportHost host;
  private final ImportTarget target;
  private final Report report;
  private final BooleanSupplier isFinishing;
  private final LossGuard guard;
  private final ImportedLibraries libraries;
  private final Flushable progress;
  private final ImportPolicy extraKeys;
  private volatile @Nullable Source located;
  private volatile @Nullable LiveCopy scan;
  private volatile @Nullable ReplicaImport replica;

  /**
   * @param isFinishing once it holds, the copy ends when it has all that the source has then
   * @param progress stores the report in the job's record
   */
  SourceCopy(
      JobRecord job,
      ImportHost host,
      ImportTarget target,
      BooleanSupplier isFinishing,
      LossGuard guard,
      ImportedLibraries libraries,
      Flushable progress) {
    this.job = job;
    this.host = host;
    this.target = target;
    this.report = target.report();
    this.isFinishing = isFinishing;
    this.guard = guard;
    this.libraries = libraries;
    this.progress = progress;
    this.extraKeys =
        new ImportPolicy(
            new ExtraKeys(host.self(), listingOf(job), report), onExtraOf(job), report);
  }

  /** The rate protects the source, which only a deleting scan asks about each listed key. */
  private static Shard.Options listingOf(JobRecord job) {
    boolean asksSource = job.has(ImportFlag.SCAN) && job.has(ImportFlag.DELETEEXTRA);
    return new Shard.Options(
        job.selection(), 0, false, asksSource ? job.line(Fact.REQUEST).number("rate") : 0);
  }

  /** FORCE holds for the first full copy, which a node that takes over cannot tell from others. */
  private static ImportPolicy.OnExtra onExtraOf(JobRecord job) {
    if (!job.has(ImportFlag.DELETEEXTRA)) {
      return ImportPolicy.OnExtra.WARN;
    }
    return job.has(ImportFlag.FORCE) && !job.has(Fact.OPENED)
        ? ImportPolicy.OnExtra.FORCE
        : ImportPolicy.OnExtra.DELETE;
  }

  /** Fails if the source cannot be imported. */
  void check() throws IOException {
    ServerUrl source = job.source();
    RedisProbe.requireAnswer(source);
    CopyLoops.requireDistinct(host.self().get(), source);
    if (!job.has(ImportFlag.DRYRUN)) {
      CopyLoops.requireNoExportTo(host.self().get(), source);
      extraKeys.admit(KeyCounts.counter(source, listingOf(job), BetweenPages.NOTHING));
    }
    if (!ClusterMode.isShownBy(source) && ClusterMode.needsAdvice(host.self().get())) {
      report.warn("the source is a single Redis, but " + ClusterMode.ADVICE);
    }
    new Compatibility(host, report::warn).check(source);
  }

  void dryRun() throws IOException {
    TargetLimits limits = TargetLimits.of(host.self().get());
    new LiveCopy(scanOptions(job.source(), limits), report, isFinishing)
        .run(() -> new DryRunSink(limits.databases(), report));
  }

  /** Runs on the caller's thread; an interrupt cancels it. */
  void run() throws IOException {
    // A replica that takes over continues the stream, and so never sees the keys of the snapshot.
    CopiedKeys copied = new CopiedKeys(job.has(ImportFlag.SCAN) || !job.has(Fact.OPENED));
    try {
      copyUntilDone(copied);
    } finally {
      copied.release();
    }
  }

  private void copyUntilDone(CopiedKeys copied) throws IOException {
    ServerUrl named = job.source();
    target.open();
    extraKeys.beforeFirstWrite();
    for (Retries retries = new Retries(); ; retries.pause()) {
      try (Source source = new Source(named, target)) {
        TargetLimits limits = TargetLimits.of(host.self().get());
        List<SlotOwner> masters = source.masters();
        located = source;
        extraKeys.onLocated(masters.get(0).url());
        if (!job.has(ImportFlag.SCAN)) {
          report.resumes(this);
          replicate(source, limits, copied);
          return;
        }
        Source.requireStableSlots(masters);
        report.resumes(this);
        if (guard.admitsOrWaits(SCAN_STREAM, List.of(SCAN_STREAM), masters)) {
          scan(masters, limits, copied);
          return;
        }
      } catch (LinkException
          | SlotsUncoveredException
          | ChangesLostException
          | OvertakenException e) {
        onInterruption(e);
      } catch (ErrorReplyException e) {
        if (!e.isTransient()) {
          throw e;
        }
        onInterruption(e);
      }
    }
  }

  private void onInterruption(IOException cause) {
    report.waits(this, FailureText.of(cause));
    if (scan != null) {
      report.warn("changes were missed (" + cause.getMessage() + "), so all keys are copied again");
      scan = null;
    }
    report.beginStage("restarting", 0);
  }

  /** A scan misses keys that move between masters, so it counts only if no slot has moved. */
  private void scan(List<SlotOwner> masters, TargetLimits limits, CopiedKeys copied)
      throws IOException {
    LiveCopy started = new LiveCopy(scanOptions(masters.get(0).url(), limits), report, isFinishing);
    started.withGuards(new ForeignKeys(copied, report), finalCheck(limits, copied));
    started.withPolicy(extraKeys.forScansOf(masters.get(0).url(), listingOf(job)));
    KeptKeys kept = keptKeysOf(started);
    scan = started;
    SortSpace sortSpace = new SortSpace(host.directory(), host.hasDiskSpace());
    started.run(() ->
        new BatchSink(target.stream(SCAN_STREAM), limits, sortSpace, report).reportingTo(kept));
    Source.requireStableSlots(masters);
  }

  private LiveCopy.Options scanOptions(ServerUrl source, TargetLimits limits) {
    boolean writes = !job.has(ImportFlag.DRYRUN);
    long keysPerSecond = job.line(Fact.REQUEST).number("rate");
    return new LiveCopy.Options(
        source,
        new Shard.Options(job.selection(), limits.maxValueBytes(), false, keysPerSecond),
        onConflict(),
        writes && !job.has(ImportFlag.ONCE),
        writes && job.has(ImportFlag.DELETEEXTRA));
  }

  private void replicate(Source source, TargetLimits limits, CopiedKeys copied) throws IOException {
    Status.Line request = job.line(Fact.REQUEST);
    ReplicaOptions options =
        new ReplicaOptions(
            job.selection(),
            onConflict(),
            this::keptKeys,
            request.number("rate"),
            job.line(Fact.SECRETS).text("psync"),
            new SpoolSpace(host.directory(), request.number("spool-bytes"), host.hasDiskSpace()),
            limits,
            guard,
            libraries,
            copied,
            extraKeys,
            progress);
    boolean isOnce = job.has(ImportFlag.ONCE);
    ReplicaImport started =
        new ReplicaImport(
            target, options, host.commands(), () -> isOnce || isFinishing.getAsBoolean());
    replica = started;
    started.run(source, isOnce ? null : finalCheck(limits, copied));
  }

  private SampleCheck finalCheck(TargetLimits limits, CopiedKeys copied) {
    return SampleCheck.ofImport(
            host.self().get(),
            new Shard.Options(job.selection(), limits.maxValueBytes(), false, 0),
            copied,
            report)
        .deletingExtra(extraKeys.deletes(), extraKeys.spared());
  }

  private KeptKeys keptKeysOf(LiveCopy copy) {
    if (job.has(ImportFlag.ONCE) || job.has(ImportFlag.REPLACE)) {
      return keptKeys();
    }
    UnannouncedChanges changes = new UnannouncedChanges(keptKeys(), report);
    copy.watching(changes);
    return changes;
  }

  private KeptKeys keptKeys() {
    return job.has(ImportFlag.COMPARE)
        ? new KeptKeyCheck(host.self().get(), report)
        : KeptKeys.IGNORED;
  }

  private OnConflict onConflict() {
    return job.has(ImportFlag.REPLACE) ? OnConflict.REPLACE : OnConflict.KEEP;
  }

  /** The source's identities, separated by commas; empty until some runner has reached it. */
  String sourceIds() {
    Source source = located;
    return source == null
        ? job.progress().summary().text("source-ids")
        : String.join(",", source.identities());
  }

  /** Adds what waits to be applied: changed keys of a scan, or bytes in the spools. */
  void describe(Status.Line line) {
    if (guard.isHolding()) {
      line.put("held", "yes");
    }
    LiveCopy scanning = scan;
    ReplicaImport replicating = replica;
    if (scanning != null) {
      line.put("backlog", scanning.backlog());
    } else if (replicating != null) {
      line.put("spooled-bytes", replicating.spooledBytes());
    }
  }
}
