package io.cartwheel.server.migration.export;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.live.BetweenPages;
import io.cartwheel.server.migration.live.LiveCopy;
import io.cartwheel.server.migration.live.Resources;
import io.cartwheel.server.migration.live.ScanPolicy;
import io.cartwheel.server.migration.live.Shard;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.OnConflict;
import java.io.IOException;
import java.util.List;

/** What the scans of one export may replace and delete. It outlives the export's connections. */
final class ExportPolicy implements ScanPolicy {
  private final LiveCopy.Options options;
  private final SourceNodes nodes;
  private final TargetServers target;
  private final Report report;
  private final DeletionGuard guard;
  private int scansBegun;
  private volatile int scansEnded;
  private long scannedKeys;
  private boolean wasTargetEmpty;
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
    if (!hasBegun() && options.follows() && options.onConflict() == OnConflict.KEEP) {
      try (Resources resources = new Resources()) {
        wasTargetEmpty =
            Shard.keyCount(resources.addMasters(target.firstMaster(), options.reading())) == 0;
      }
    }
    if (options.deletesExtra() != null) {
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
        report.count(Report.Outcome.KEPT) > 0 || (scansEnded == 0 && !wasTargetEmpty);
    if (requested == OnConflict.KEEP && mayHaveOwnKeys) {
      throw new IOException(
          "changes were missed, and copying everything again would replace the target's own keys; --on-conflict replace allows that");
    } else if (options.deletesExtra() == null && scansBegun == 1) {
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
  public void beforeDeleting(long keys, BetweenPages changes) throws IOException {
    scannedKeys = keys;
    checkForLoss(changes);
  }

  private void checkForLoss(BetweenPages changes) throws IOException {
    guard.check(
        enough -> count(nodes.current(), enough, changes),
        enough -> count(target.firstMaster(), enough, changes));
  }

  /** DBSIZE can miss keys during a failure, so a scan confirms a result that is not enough. */
  private long count(ServerUrl url, long enough, BetweenPages changes) throws IOException {
    try (Resources resources = new Resources()) {
      List<Shard> shards = resources.addMasters(url, options.reading());
      long estimate = options.reading().selection().includesAllNames() ? Shard.keyCount(shards) : 0;
      if (estimate >= enough) {
        return estimate;
      }
      long keys = 0;
      for (Shard shard : shards) {
        for (int database : shard.keyCounts().keySet()) {
          keys += keys < enough ? shard.countSelected(database, enough - keys, changes) : 0;
        }
      }
      return keys;
    }
  }

  @Override
  @SuppressWarnings("NonAtomicVolatileUpdate") // Only the export's thread writes it.
  public void afterScan() {
    guard.onScanned(scannedKeys);
    scansEnded++;
  }
}
