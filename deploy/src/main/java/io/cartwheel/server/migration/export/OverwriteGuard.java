package io.cartwheel.server.migration.export;

import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.server.migration.live.KeyName;
import io.cartwheel.server.migration.live.SparedKeys;
import io.cartwheel.server.migration.live.UnportableKeys;
import io.cartwheel.server.migration.live.UnportableKeys.Finding;
import io.cartwheel.server.migration.live.UnportableKeys.Verdict;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.SkippedKeyException;
import io.cartwheel.server.migration.sink.KeySink;
import io.cartwheel.server.migration.sink.OnConflict;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps an export from deleting or replacing {@link UnportableKeys}, whatever its options say.
 * Every write of an export passes through it. For one thread.
 */
@NullMarked
final class OverwriteGuard {
  private final UnportableKeys unportable;
  private final SparedKeys spared;
  private final boolean deletesExtra;
  private final Report report;

  /** The findings for the keys that were last announced. Each serves one write. */
  private Map<KeyName, Finding> expected = new HashMap<>();

  OverwriteGuard(
      UnportableKeys unportable, SparedKeys spared, boolean deletesExtra, Report report) {
    this.unportable = unportable;
    this.spared = spared;
    this.deletesExtra = deletesExtra;
    this.report = report;
  }

  /** As {@link KeySink#expectOverwrites}. */
  void expect(int database, List<byte[]> names) throws IOException {
    expected = unportable.inspectSmall(database, names);
  }

  /**
   * Passes a write on to the sink, unless the Redis must keep its key.
   *
   * @throws SkippedKeyException if the two sides differ as a result, and the user must decide
   */
  void write(RdbRecord.Key key, OnConflict onConflict, KeySink sink) throws IOException {
    if (onConflict == OnConflict.KEEP) {
      sink.write(key, onConflict);
      return;
    }
    KeyName name = KeyName.of(key.database(), key.name());
    Finding known = expected.remove(name);
    Finding finding = known != null ? known : unportable.inspect(name);
    Part first = key.value().next();
    if (first != null) {
      requireReplaceable(finding);
      sink.write(key.withValue(Parts.of(List.of(first)).followedBy(key.value())), onConflict);
    } else if (onConflict == OnConflict.MIRROR && mayDelete(name, finding)) {
      unportable.onDeleted(name);
      sink.write(key.withValue(Parts.of(List.of())), onConflict);
    }
  }

  private void requireReplaceable(Finding finding) throws SkippedKeyException {
    if (finding.verdict() == Verdict.UNPORTABLE) {
      throw new SkippedKeyException(
          Problem.Reason.CONFLICT,
          "the target's key is not replaced, because the source cannot hold it: "
              + finding.why()
              + "; rename or delete one of the two");
    } else if (finding.verdict() == Verdict.UNKNOWN) {
      warnOfUnreadKeys();
    }
  }

  private boolean mayDelete(KeyName key, Finding finding) throws SkippedKeyException {
    if (finding.verdict() == Verdict.UNPORTABLE) {
      spared.add(key, finding.why());
      return false;
    } else if (finding.verdict() == Verdict.UNKNOWN && deletesExtra) {
      throw new SkippedKeyException(
          Problem.Reason.REFUSED,
          "the target's key is not deleted, because it cannot be read: " + finding.why());
    } else if (finding.verdict() == Verdict.UNKNOWN) {
      warnOfUnreadKeys();
    }
    return true;
  }

  /** An export needs only the right to write, so the lack of other rights does not fail it. */
  private void warnOfUnreadKeys() {
    report.warn(
        "the Redis does not let its keys be read, so a key that the cluster cannot hold is"
            + " overwritten if the cluster has one of its name; give the Redis's user +@read");
  }
}
