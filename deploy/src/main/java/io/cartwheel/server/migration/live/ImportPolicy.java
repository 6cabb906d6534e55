package io.cartwheel.server.migration.live;

import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Decides what an import does with the cluster's {@link ExtraKeys}, in any mode. Thread-safe. */
public final class ImportPolicy {
  /** What the user has asked for. */
  public enum OnExtra {
    /** The keys stay, with a warning. */
    WARN,
    /** They are deleted, unless the source seems to have lost its data. */
    DELETE,
    /** The first full copy deletes them even then. */
    FORCE
  }

  private static final String ADVICE =
      "if an earlier import of this source has left them, import again with --delete-extra";

  private final ExtraKeys extra;
  private final boolean deletes;
  private final DeletionGuard guard;
  private final Report report;
  private final SparedKeys spared;

  /** Null for a file, which can hold any key. */
  private volatile @Nullable Capacity capacity;

  public ImportPolicy(ExtraKeys extra, OnExtra onExtra, Report report) {
    this.extra = extra;
    this.deletes = onExtra != OnExtra.WARN;
    // Each full copy of an import counts its written keys anew, so they tell nothing of growth.
    this.guard = new DeletionGuard(onExtra == OnExtra.FORCE, () -> 0);
    this.report = report;
    this.spared = new SparedKeys(report);
  }

  /** Fails if the guard would refuse the deletion, so that nothing is written either. */
  public void admit(DeletionGuard.KeyCounter source) throws IOException {
    String refusal = deletes ? refusalOf(source, BetweenPages.NOTHING) : null;
    if (refusal != null) {
      throw new IOException(refusal);
    }
  }

  public void beforeFirstWrite() throws IOException {
    if (!deletes) {
      extra.survey();
    }
  }

  /** Learns which keys a running source cannot hold, so that those are not deleted. */
  public void onLocated(ServerUrl source) throws IOException {
    if (deletes) {
      capacity = Capacity.of(source);
    }
  }

  public SparedKeys spared() {
    return spared;
  }

  public boolean deletes() {
    return deletes;
  }

  /** Whether {@link #afterCopy} will ask which keys the source has. */
  public boolean needsSourceKeys() {
    return deletes || !extra.wasTargetEmpty();
  }

  /** The whole source has been read, and all results are in the report. */
  public void afterCopy(FullCopy copy, DeletionGuard.KeyCounter source) throws IOException {
    if (!deletes) {
      extra.warn(copy, ADVICE);
    } else if (report.problemCount() > 0) {
      report.warn("extra keys are not deleted after a problem; solve it, and import again");
    } else {
      String refusal = refusalOf(source, copy.between());
      Capacity ofSource = capacity;
      if (refusal != null) {
        report.add(Problem.general(Problem.Reason.INCOMPLETE, refusal));
      } else if (ofSource != null) {
        extra.deletePortable(copy, ofSource, spared);
      } else {
        extra.delete(copy);
      }
    }
  }

  /** All parts of a source with so many selected keys have passed {@link #afterCopy}. */
  public synchronized void onCopyEnded(long keys) {
    guard.onScanned(keys);
  }

  /** The policy of an import by scan. A live source can lose its keys after they were read. */
  public ScanPolicy forScansOf(ServerUrl source, Shard.Options reading) {
    return new ScanPolicy() {
      @Override
      public void afterCopy(FullCopy copy) throws IOException {
        ImportPolicy.this.afterCopy(copy, KeyCounts.counter(source, reading, copy.between()));
        onCopyEnded(copy.keys());
      }
    };
  }

  private synchronized @Nullable String refusalOf(
      DeletionGuard.KeyCounter source, BetweenPages between) throws IOException {
    String loss = guard.lossOf(source, extra.targetCounter(between));
    return loss == null
        ? null
        : "the source "
            + loss
            + ", so the cluster keeps its extra keys; to delete them, import again with --force";
  }
}
