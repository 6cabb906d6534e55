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
 * <p>A change deletes a key only if that is a copy, or the options let it be replaced. A Redis has
 * no import marks, so for {@link OnConflict#KEEP} this class stands in for them: a key's first
 * write must not overwrite anything. If it meets an equal key, that counts as its copy. If it meets
 * a different one, that is foreign, and later changes skip it as long as it exists. After a
 * deletion, the next write is a first write again.
 */
public final class ForeignKeys {
  private final CopiedKeys copied;
  private final Report report;
  private final KeyHashes conflicts = new KeyHashes();

  /** The keys that have left the target since their copy, which a Bloom filter cannot forget. */
  private final KeyHashes released = new KeyHashes();

  /** The keys that were copied as changes during the current scan, if that keeps keys. */
  private @Nullable KeyHashes earlyCopies;

  private boolean keepsUnmarked;
  private boolean deletesExtra;
  private boolean replaces;
  private boolean hasMarks;
  private boolean namesDatabases;

  public ForeignKeys(CopiedKeys copied, Report report) {
    this.copied = copied;
    this.report = report;
  }

  CopiedKeys copied() {
    return copied;
  }

  /**
   * @param hasMarks whether the target records which of its keys are copies
   * @param namesDatabases whether the source announces the database of a changed key
   */
  void onScanBegun(
      OnConflict onConflict, boolean deletesExtra, boolean hasMarks, boolean namesDatabases) {
    this.replaces = onConflict != OnConflict.KEEP;
    this.keepsUnmarked = !replaces && !hasMarks;
    this.hasMarks = hasMarks;
    this.namesDatabases = namesDatabases;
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

  /** Whether the key's copy was deleted, so that another application may have taken the name. */
  boolean isReleased(KeyName key) {
    return released.contains(key);
  }

  private boolean isCopy(KeyName key) {
    return copied.mayContain(key) && !isReleased(key) && !isConflict(key);
  }

  /** As {@link Transfer#copy}, unless that would change a foreign key. */
  void copy(RdbRecord.Key key, OnConflict requested, Transfer transfer) throws IOException {
    KeyName name = KeyName.of(key.database(), key.name());
    copied.onChanged(name);
    if (isConflict(name) && transfer.targetLacks(key)) {
      release(name);
    }
    if (KeyReader.isAbsent(key)) {
      if (requested == OnConflict.MIRROR) {
        delete(key, name, transfer);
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

  /** The source can delete a key before the scan has replaced the target's older copy. */
  private void delete(RdbRecord.Key absent, KeyName name, Transfer transfer) throws IOException {
    if (deletesExtra) {
      conflicts.remove(name);
      transfer.copy(absent, OnConflict.MIRROR);
    } else if (isCopy(name) || (replaces && namesDatabases)) {
      transfer.copy(absent, OnConflict.MIRROR);
      if (!hasMarks) {
        release(name);
      }
    } else if (replaces) {
      report.warn(
          "the source does not name the database of a change, so keys that it deleted during the"
              + " scan may be left at the target; import verify lists them");
    }
  }

  private void release(KeyName key) {
    conflicts.remove(key);
    if (earlyCopies != null) {
      earlyCopies.remove(key);
    }
    if (copied.mayContain(key) && !released.tryAdd(key) && keepsUnmarked) {
      warnOfTooManyKeys();
    }
  }

  private OnConflict keepingForeign(KeyName key, OnConflict requested) {
    if (requested == OnConflict.KEEP) {
      return earlyCopies != null && earlyCopies.contains(key) ? OnConflict.REPLACE : requested;
    }
    if (copied.isOverfull()) {
      warnOfTooManyKeys();
    }
    return isCopy(key) ? requested : OnConflict.KEEP;
  }

  private void onCopied(KeyName key, ValueKind kind, OnConflict requested) {
    copied.onCopied(key, kind);
    released.remove(key);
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
