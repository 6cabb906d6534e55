package io.cartwheel.server.migration.live;

import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.TornCopyException;
import io.cartwheel.server.migration.sink.OnConflict;
import io.cartwheel.server.migration.sink.Transfer;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a copy that follows its source away from the target's own keys. It outlives the copy's
 * connections. For one thread.
 *
 * <p>A change deletes a key only if that was copied, since a source also announces keys that it
 * never had. A Redis has no import marks, so for {@link OnConflict#KEEP} this class stands in for
 * them: a key's first write must not overwrite anything. If it meets an equal key, that counts as
 * its copy. If it meets a different one, that is foreign, and later changes skip it.
 */
public final class ForeignKeys {
  private final CopiedKeys copied;
  private final Report report;
  private final KeyHashes conflicts = new KeyHashes();

  /** The keys that were copied as changes during the current scan, if that keeps keys. */
  private @Nullable KeyHashes earlyCopies;

  private boolean keepsUnmarked;
  private boolean deletesExtra;

  public ForeignKeys(CopiedKeys copied, Report report) {
    this.copied = copied;
    this.report = report;
  }

  CopiedKeys copied() {
    return copied;
  }

  /**
   * @param keepsUnmarked whether the target's keys are to be kept, and it has no marks to tell them
   *     by
   */
  void onScanBegun(boolean keepsUnmarked, boolean deletesExtra) {
    this.keepsUnmarked = keepsUnmarked;
    this.deletesExtra = deletesExtra;
    earlyCopies = keepsUnmarked ? new KeyHashes() : null;
  }

  void onScanEnded() {
    earlyCopies = null;
  }

  /** The target has kept a key that differs from the source's. */
  public void onConflict(KeyName key) {
    if (!conflicts.tryAdd(key)) {
      warnOfTooManyKeys();
    }
  }

  boolean isConflict(KeyName key) {
    return conflicts.contains(key);
  }

  /** As {@link Transfer#copy}, unless that would change a foreign key. */
  void copy(RdbRecord.Key key, OnConflict requested, Transfer transfer) throws IOException {
    KeyName name = KeyName.of(key.database(), key.name());
    copied.onChanged(name);
    if (KeyReader.isAbsent(key)) {
      if (requested == OnConflict.MIRROR
          && (deletesExtra || (copied.mayContain(name) && !isConflict(name)))) {
        conflicts.remove(name);
        transfer.copy(key, requested);
      }
    } else if (KeyReader.isUnreadable(key)) {
      transfer.copy(key, requested);
    } else if (!isConflict(name)) {
      OnConflict allowed = keepsUnmarked ? keepingForeign(name, requested) : requested;
      boolean isClaimed = true;
      try {
        transfer.copy(key, allowed);
      } catch (TornCopyException e) {
        // The next attempt must again keep a key that a client of the target has created.
        isClaimed = allowed != OnConflict.KEEP;
        throw e;
      } finally {
        if (isClaimed) {
          onCopied(name, key.kind(), requested);
        }
      }
    }
  }

  private OnConflict keepingForeign(KeyName key, OnConflict requested) {
    if (requested == OnConflict.KEEP) {
      return earlyCopies != null && earlyCopies.contains(key) ? OnConflict.REPLACE : requested;
    }
    if (copied.isOverfull()) {
      warnOfTooManyKeys();
    }
    return copied.mayContain(key) ? requested : OnConflict.KEEP;
  }

  private void onCopied(KeyName key, ValueKind kind, OnConflict requested) {
    copied.onCopied(key, kind);
    if (requested == OnConflict.MIRROR && earlyCopies != null && !earlyCopies.tryAdd(key)) {
      report.warn(
          "so many keys have changed during the scan that some may be taken for the target's own;"
              + " --on-conflict replace avoids that");
    }
  }

  private void warnOfTooManyKeys() {
    report.warn(
        "there are too many keys to remember, so a changed key may replace one of the same name"
            + " that belongs to the target");
  }
}
