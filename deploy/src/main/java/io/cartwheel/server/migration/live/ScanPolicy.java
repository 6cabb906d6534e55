package io.cartwheel.server.migration.live;

import io.cartwheel.server.migration.sink.OnConflict;
import java.io.IOException;

/** Lets the owner of a {@link LiveCopy} act at the steps of each scan, and end it by throwing. */
public interface ScanPolicy {
  /** The policy of a copy that has no server as its target. */
  ScanPolicy NONE = new ScanPolicy() {};

  /** Returns what this scan does with keys that the target has. */
  default OnConflict beforeScan(OnConflict requested, BetweenPages changes) throws IOException {
    return requested;
  }

  /** All keys are copied, so the target's extra keys can be told. */
  default void afterCopy(FullCopy copy) throws IOException {}

  default void afterScan() throws IOException {}
}
