package io.cartwheel.server.migration.live;

import io.cartwheel.server.migration.sink.OnConflict;
import java.io.IOException;

/** Lets the owner of a {@link LiveCopy} act at the steps of each scan, and end it by throwing. */
public interface ScanPolicy {
  /** For an import, whose marks make every scan safe, and for a copy that scans once. */
  ScanPolicy NONE = new ScanPolicy() {};

  /** Returns what this scan does with keys that the target has. */
  default OnConflict beforeScan(OnConflict requested, BetweenPages changes) throws IOException {
    return requested;
  }

  /** All keys are copied, and the target's extra keys are about to be deleted. */
  default void beforeDeleting(long scannedKeys, BetweenPages changes) throws IOException {}

  default void afterScan() throws IOException {}
}
