package io.cartwheel.server.migration.replica;

import io.cartwheel.server.client.TargetLimits;
import io.cartwheel.server.migration.live.CopiedKeys;
import io.cartwheel.server.migration.live.ImportPolicy;
import io.cartwheel.server.migration.sink.KeptKeys;
import io.cartwheel.server.migration.sink.OnConflict;
import io.cartwheel.server.migration.sink.Selection;
import io.cartwheel.server.migration.sink.SortSpace;
import java.io.Flushable;
import java.util.function.Supplier;

/**
 * How to import as a replica.
 *
 * @param kept makes the listener for one master's kept keys
 * @param keysPerSecond of the snapshot; 0 for no limit
 * @param psyncCommand the source's name for PSYNC
 * @param progress stores the report where a successor finds it
 */
public record ReplicaOptions(
    Selection selection,
    OnConflict onConflict,
    Supplier<KeptKeys> kept,
    long keysPerSecond,
    String psyncCommand,
    SpoolSpace spool,
    TargetLimits limits,
    LossGuard guard,
    ImportedLibraries libraries,
    CopiedKeys copied,
    ImportPolicy extraKeys,
    Flushable progress) {
  /** Large keys are sorted beside the spool. */
  SortSpace sortSpace() {
    return new SortSpace(spool.directory(), spool.hasDiskSpace());
  }

  /** For each of so many masters, which share the spool's space and the rate. */
  ReplicaOptions dividedAmong(int masters) {
    SpoolSpace share =
        new SpoolSpace(spool.directory(), spool.maxBytes() / masters, spool.hasDiskSpace());
    long rate = keysPerSecond == 0 ? 0 : Math.max(1, keysPerSecond / masters);
    return new ReplicaOptions(
        selection,
        onConflict,
        kept,
        rate,
        psyncCommand,
        share,
        limits,
        guard,
        libraries,
        copied,
        extraKeys,
        progress);
  }
}
