package io.cartwheel.server.migration.replica;

import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.SlotMoves;
import io.cartwheel.server.client.SlotOwner;
import io.cartwheel.server.client.SlotsUncoveredException;
import io.cartwheel.server.migration.live.LiveCopy;
import io.cartwheel.server.migration.live.SampleCheck;
import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.BatchSink;
import io.cartwheel.server.migration.sink.BatchWriter;
import io.cartwheel.server.migration.sink.ImportTarget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Imports a running server, or all masters of a Redis Cluster, as their replica. Each master has a
 * stream and a thread of its own; the caller's thread watches the source for failovers and moved
 * slots, and decides when a cut-over is complete.
 *
 * <p>A key that moves between masters is deleted in one stream and restored in another, and nothing
 * orders the two. So each stream applies only the slots that its master had when it began, and all
 * streams begin anew once slots have moved.
 */
public final class ReplicaImport {
  private static final long TICK_MILLIS = 50;
  private static final long SURVEY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A resharding moves slot after slot. It counts as finished after so long without a change. */
  private static final long SETTLE_MILLIS = 5_000;

  /** A minute of 2,000 writes per second, of 500 bytes each. */
  private static final long ADVISED_BACKLOG_BYTES = 64 << 20;

  private static final String MOVING_SLOTS = "the source is moving slots";

  private final ImportTarget target;
  private final ReplicaOptions options;
  private final CommandTable commands;
  private final BooleanSupplier isFinishing;
  private final Report report;
  private volatile List<MasterImport> imports = List.of();
  private boolean isFollowing;

  /** For each master, the offset that completes a cut-over. */
  private final Map<MasterImport, StreamOffset> goals = new HashMap<>();

  /**
   * @param isFinishing once it holds, the import ends as soon as all that the source has
   *     acknowledged by then is applied
   */
  public ReplicaImport(
      ImportTarget target,
      ReplicaOptions options,
      CommandTable commands,
      BooleanSupplier isFinishing) {
    this.target = target;
    this.options = options;
    this.commands = commands;
    this.isFinishing = isFinishing;
    this.report = target.report();
  }

  /** How much is received and not yet applied. From any thread. */
  public long spooledBytes() {
    return imports.stream().mapToLong(MasterImport::spooledBytes).sum();
  }

  /**
   * Runs on the caller's thread; an interrupt cancels it.
   *
   * @param check null for an import that ends without a cut-over
   */
  public void run(Source source, @Nullable SampleCheck check) throws IOException {
    while (true) {
      List<SlotOwner> masters = source.masters();
      if (!source.hasLayoutOf(masters)) {
        masters = source.streams() == 0 ? masters : awaitResharding(source);
        List<String> streams =
            LongStream.range(0, source.streams()).mapToObj(Long::toString).toList();
        if (!streams.isEmpty() && !options.guard().admitsOrWaits("layout", streams, masters)) {
          continue;
        }
        resetStreams(source.streams(), masters);
        source.storeLayoutOf(masters);
      }
      if (importAll(source, masters, check)) {
        return;
      }
    }
  }

  private List<SlotOwner> awaitResharding(Source source) throws IOException {
    report.warn("the source has moved slots, so all keys are copied again once that has ended");
    report.beginStage("restarting", 0);
    report.waits(this, MOVING_SLOTS);
    try {
      for (List<SlotOwner> before = source.masters(); ; ) {
        Retries.sleep(SETTLE_MILLIS);
        List<SlotOwner> after = source.masters();
        if (Source.layoutOf(before).equals(Source.layoutOf(after))
            && !SlotMoves.areUnderWay(after)) {
          return after;
        }
        before = after;
      }
    } finally {
      report.resumes(this);
    }
  }

  /** Makes each stream begin with a snapshot, and removes the keys of those that have no master. */
  private void resetStreams(long before, List<SlotOwner> after) throws IOException {
    for (int i = 0; i < before; i++) {
      try (BatchWriter writer = target.stream(Integer.toString(i))) {
        BatchSink sink = new BatchSink(writer, options.limits(), options.sortSpace(), report);
        sink.beginFullCopy();
        if (i >= after.size()) {
          sink.endFullCopy();
          // The remaining masters bring theirs again.
          options.libraries().retainOnly(Integer.toString(i), writer, Set.of());
        } else {
          // Its keys have moved, so their number says nothing about its new master.
          options.guard().trust(Integer.toString(i), after.get(i));
        }
        sink.flush();
      }
    }
  }

  /** Returns true when a cut-over is complete, and false if slots have moved. */
  private boolean importAll(Source source, List<SlotOwner> masters, @Nullable SampleCheck check)
      throws IOException {
    ReplicaOptions share = options.dividedAmong(masters.size());
    List<MasterImport> all = new ArrayList<>();
    for (SlotOwner master : masters) {
      Translator translator =
          new Translator(commands, options.selection(), master.slots(), options.limits());
      all.add(
          new MasterImport(target, Integer.toString(all.size()), master.url(), translator, share));
    }
    imports = all;
    showCopying(masters);
    try (OwnedThreads workers = new OwnedThreads()) {
      Snapshots snapshots = new Snapshots(all.size(), options.extraKeys());
      all.forEach(one -> workers.start(() -> one.run(snapshots)));
      SampleCheck.CatchUp catchUp = () -> supervise(source, workers);
      // The streams go on during the check, and must not be left in the middle of a snapshot.
      return catchUp.run()
          && (check == null
              || (check.run(source.masters().get(0).url(), catchUp) && catchUp.run()));
    } finally {
      isFollowing = false;
      report.resumes(this);
    }
  }

  private boolean supervise(Source source, OwnedThreads workers) throws IOException {
    goals.clear();
    OffsetHistory history = new OffsetHistory();
    boolean wasFinishing = false;
    long dueNanos = System.nanoTime();
    while (true) {
      workers.requireRunning();
      boolean finishes = isFinishing.getAsBoolean();
      showFollowing();
      if (System.nanoTime() - dueNanos >= 0 || finishes != wasFinishing || hasReachedGoals()) {
        try {
          List<SlotOwner> masters = source.masters();
          if (!source.hasLayoutOf(masters)) {
            return false;
          }
          for (int i = 0; i < masters.size(); i++) {
            imports.get(i).onMaster(masters.get(i).url());
          }
          showCopying(masters);
          measureLag(masters, history);
          report.resumes(this);
          if (finishes && isComplete(masters)) {
            showFollowing();
            return true;
          }
        } catch (LinkException | ErrorReplyException | SlotsUncoveredException e) {
          report.waits(this, FailureText.of(e));
          goals.clear();
        }
        wasFinishing = finishes;
        dueNanos = System.nanoTime() + SURVEY_NANOS;
      }
      Retries.sleep(TICK_MILLIS);
    }
  }

  private void measureLag(List<SlotOwner> masters, OffsetHistory history) throws IOException {
    long nowNanos = System.nanoTime();
    List<StreamOffset> offsets = new ArrayList<>();
    List<@Nullable StreamOffset> applied = new ArrayList<>();
    for (int i = 0; i < masters.size(); i++) {
      offsets.add(SourceLocator.offsetOf(SourceLocator.infoOf(masters.get(i).url())));
      applied.add(imports.get(i).settled());
    }
    history.add(nowNanos, offsets);
    history.takeReached(applied).ifPresent(report::onCaughtUpTo);
  }

  private void showFollowing() {
    boolean follows = imports.stream().allMatch(one -> one.settled() != null);
    if (follows && !isFollowing) {
      report.beginStage("following", 0);
    }
    isFollowing = follows;
  }

  /** When a snapshot begins, counts the source's keys for the progress, and advises the user. */
  private void showCopying(List<SlotOwner> masters) throws IOException {
    if (isFollowing || report.progress().stage().equals("copying")) {
      return;
    }
    long keys = 0;
    for (int i = 0; i < masters.size(); i++) {
      try (RedisConnection connection = RedisConnection.open(masters.get(i).url())) {
        ServerInfo info = new ServerInfo(connection);
        LiveCopy.warnOfEviction(info, report);
        warnOfBacklog(info);
        if (imports.get(i).settled() == null) {
          keys += info.keyCounts().values().stream().mapToLong(Long::longValue).sum();
        }
      }
    }
    report.beginStage("copying", keys);
  }

  private void warnOfBacklog(ServerInfo source) {
    String bytes = source.field("repl_backlog_size");
    if (bytes.matches("\\d{1,18}") && Long.parseLong(bytes) < ADVISED_BACKLOG_BYTES) {
      report.warn(
          "the source's repl-backlog-size is only %d KB, so a short interruption costs a full copy; set it to hold some minutes of writes, at least 64mb"
              .formatted(Long.parseLong(bytes) >> 10));
    }
  }

  /** Takes each master's offset once per history, and tells whether all are applied. */
  private boolean isComplete(List<SlotOwner> masters) throws IOException {
    for (int i = 0; i < masters.size(); i++) {
      StreamOffset goal = goals.get(imports.get(i));
      StreamOffset settled = imports.get(i).settled();
      if (goal == null
          || (settled != null && !settled.replicationId().equals(goal.replicationId()))) {
        goals.put(imports.get(i), SourceLocator.acknowledgedBy(masters.get(i).url(), report));
      }
    }
    if (hasReachedGoals() && SlotMoves.areUnderWay(masters)) {
      report.waits(this, MOVING_SLOTS);
      goals.clear();
    }
    return hasReachedGoals();
  }

  private boolean hasReachedGoals() {
    return imports.stream()
        .allMatch(one -> {
          StreamOffset goal = goals.get(one);
          StreamOffset settled = one.settled();
          return goal != null && settled != null && settled.includes(goal);
        });
  }
}
