package io.cartwheel.server.migration.live;

import io.cartwheel.resp.command.type.DataType;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.transfer.ValueDigest;
import io.cartwheel.resp.transfer.ValueDigest.Aspect;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.KeptKeys;
import io.netty.util.collection.LongObjectHashMap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the copies that a client has written to, and that the source has changed unannounced. A
 * cut-over by scan overwrites those, like any changed key. For one thread.
 *
 * <p>The cluster keeps such a copy as it keeps a foreign key, since a client's write removes the
 * import mark. A fingerprint of the value that was copied tells the two apart, and shows whether
 * the source has changed since.
 */
public final class UnannouncedChanges implements KeptKeys {
  /** Their fingerprints take about 12 MB. Further keys count as foreign. */
  private static final int MAX_KEYS = 250_000;

  /** The fingerprint of a value that has not been read to its end. */
  private static final Long INCOMPLETE = 0L;

  private final KeptKeys foreign;
  private final Report report;
  private final LongObjectHashMap<Long> fingerprints = new LongObjectHashMap<>();
  private final List<byte[]> changed = new ArrayList<>();
  private boolean isInPage;

  /**
   * @param foreign is told of the kept keys that are no copies
   */
  public UnannouncedChanges(KeptKeys foreign, Report report) {
    this.foreign = foreign;
    this.report = report;
  }

  /** The same key, whose fingerprint is taken while the sink reads its value. */
  RdbRecord.Key recording(RdbRecord.Key key) {
    if (isInPage || KeyReader.isUnreadable(key)) {
      return key;
    }
    long name = hashOfName(key);
    fingerprints.remove(name);
    DataType type = DataTypes.of(key.kind());
    if (type == null
        || isAlwaysAnnounced(type)
        || KeyReader.isAbsent(key)
        || fingerprints.size() >= MAX_KEYS) {
      return key;
    }
    fingerprints.put(name, INCOMPLETE);
    ValueDigest digest = new ValueDigest(0);
    return key.withValue(() -> {
      Part part = key.value().next();
      if (part == null) {
        fingerprints.replace(name, digest.sum(Aspect.CONTENT) + digest.sum(Aspect.GROUPS));
      } else if (!(part instanceof Part.Unsupported)) {
        type.digest(part, digest);
      }
      return part;
    });
  }

  /** Whether a cut-over by scan leaves the type alone, whatever the source's settings. */
  static boolean isAlwaysAnnounced(@Nullable DataType type) {
    return type == null || (type.isAnnouncedByRedis() && type.module() == null);
  }

  /** The cut-over begins to copy a page of keys again, all of one database. */
  void beginPage() {
    isInPage = true;
    changed.clear();
  }

  /** Returns the page's keys that must be overwritten. The sink has been flushed. */
  List<byte[]> endPage() {
    isInPage = false;
    report.add(Report.Outcome.KEPT, -changed.size());
    return List.copyOf(changed);
  }

  @Override
  public void add(RdbRecord.Key key) throws IOException {
    Long copied = fingerprints.get(hashOfName(key));
    if (!isInPage) {
      fingerprints.remove(hashOfName(key));
      foreign.add(key);
    } else if (copied == null) {
      report.warn(
          "the cut-over has kept the cluster's own keys of the type "
              + key.kind().text()
              + ", which may lack the source's changes; import verify lists those that differ");
      foreign.add(key);
    } else {
      Digest latest = Digest.of(key, 0);
      if (latest.valueHash() + latest.groupHash() != copied) {
        changed.add(key.name());
      }
    }
  }

  @Override
  public void add(RdbRecord.Library library) throws IOException {
    foreign.add(library);
  }

  @Override
  public void flush() throws IOException {
    foreign.flush();
  }

  private static long hashOfName(RdbRecord.Key key) {
    return KeyName.of(key.database(), key.name()).hash();
  }
}
