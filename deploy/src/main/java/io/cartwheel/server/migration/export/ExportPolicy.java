package io.cartwheel.server.migration.export;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.migration.live.BetweenPages;
import io.cartwheel.server.migration.live.DeletionGuard;
import io.cartwheel.server.migration.live.ExtraKeys;
import io.cartwheel.server.migration.live.FullCopy;
import io.cartwheel.server.migration.live.KeyCounts;
import io.cartwheel.server.migration.live.LiveCopy;
import io.cartwheel.server.migration.live.Resources;
import io.cartwheel.server.migration.live.ScanPolicy;
import io.cartwheel.server.migration.live.Shard;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.OnConflict;
import java.io.IOException;

/** What the scans of one export may replace and delete. It outlives the export's connections. */
final class ExportPolicy implements ScanPolicy {
  private final LiveCopy.Options options;
  private final SourceNodes nodes;
  private final TargetServers target;
  private final Report report;
  private final DeletionGuard guard;
  private final ExtraKeys extra;
  private int scansBegun;
  private volatile int scansEnded;
  private long scannedKeys;

  private boolean mayHaveLeftovers;

  ExportPolicy(
      LiveCopy.Options options,
      SourceNodes nodes,
      TargetServers target,
      boolean isForced,
      Report report) {
    this.options = options;
    this.nodes = nodes;
    this.target = target;
    this.report = report;
    this.extra = new ExtraKeys(target::firstMaster, options.reading(), report);
    this.guard = new DeletionGuard(isForced, () -> report.count(Report.Outcome.WRITTEN));
  }

  boolean hasBegun() {
    return scansBegun > 0;
  }

  /** From any thread. */
  int scansEnded() {
    return scansEnded;
  }

  /**
   * Checks newly located servers before anything is written. A cluster that has lost its data would
   * otherwise overwrite the keys that the application has begun anew, such as counters.
   */
  void admit() throws IOException {
    if (!hasBegun() && target.isCluster()) {
      requireOnlyDatabaseZero();
    }
    if (!hasBegun()) {
      extra.survey();
    }
    if (options.deletesExtra()) {
      checkForLoss(BetweenPages.NOTHING);
    }
    mayHaveLeftovers = true;
  }

  private void requireOnlyDatabaseZero() throws IOException {
    try (Shard cluster = Shard.open(nodes.current(), options.reading())) {
      for (int database : cluster.keyCounts().tailMap(1).keySet()) {
        if (cluster.countSelected(database, 1, BetweenPages.NOTHING) > 0) {
          throw new IOException(
              "database "
                  + database
                  + " has keys, but a Redis Cluster has only database 0; move them, or add --db 0");
        }
      }
    }
  }

  @Override
  public OnConflict beforeScan(OnConflict requested, BetweenPages changes) throws IOException {
    if (options.follows()) {
      nodes.learnMembers(); // Each change of the members leads to a scan.
    }
    boolean isRepeated = hasBegun();
    if (isRepeated) {
      admitRepeatedScan(requested);
    }
    scansBegun++;
    if (mayHaveLeftovers) {
      removeLeftovers(changes);
      mayHaveLeftovers = false;
    }
    return isRepeated ? OnConflict.REPLACE : requested;
  }

  private void admitRepeatedScan(OnConflict requested) throws IOException {
    boolean mayHaveOwnKeys =
        report.count(Report.Outcome.KEPT) > 0 || (scansEnded == 0 && !extra.wasTargetEmpty());
    if (requested == OnConflict.KEEP && mayHaveOwnKeys) {
      throw new IOException(
          "changes were missed, and copying everything again would replace the target's own keys; --on-conflict replace allows that");
    } else if (!options.deletesExtra() && scansBegun == 1) {
      report.add(
          Problem.general(
              Problem.Reason.INCOMPLETE,
              "keys that the source deleted while changes were missed are still at the target;"
                  + " import verify lists them, and --delete-extra deletes them"));
    }
  }

  private void removeLeftovers(BetweenPages changes) throws IOException {
    try (Resources resources = new Resources()) {
      for (Shard master : resources.addMasters(target.firstMaster(), options.reading())) {
        if (!master.info().isCartwheel()) {
          master.removeTemporaryKeys(changes);
        }
      }
    } catch (ErrorReplyException e) {
      if (!e.concernsOneKey()) {
        throw e;
      }
      report.warn(
          "any temporary keys of earlier exports are left to expire: " + e.withoutArguments());
    }
  }

  @Override
  public void afterCopy(FullCopy copy) throws IOException {
    scannedKeys = copy.keys();
    if (options.deletesExtra()) {
      checkForLoss(copy.between());
      extra.delete(copy);
    } else if (scansEnded == 0) {
      extra.warn(copy, "if they are outdated, export again with --delete-extra");
    }
  }

  private void checkForLoss(BetweenPages changes) throws IOException {
    String loss =
        guard.lossOf(
            KeyCounts.counter(nodes.current(), options.reading(), changes),
            extra.targetCounter(changes));
    if (loss != null) {
      throw new IOException(
          "the cluster "
              + loss
              + ", so the Redis keeps its keys; to delete them, export again with --force");
    }
  }

  @Override
  @SuppressWarnings("NonAtomicVolatileUpdate") // Only the export's thread writes it.
  public void afterScan() {
    guard.onScanned(scannedKeys);
    scansEnded++;
  }
}
