package io.cartwheel.server.migration.live;

import com.dynatrace.hash4j.hashing.Hashing;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.server.migration.report.Report;
import io.netty.util.collection.LongObjectHashMap;

/**
 * The keys that were copied as changes during a scan that keeps the target's keys. The scan would
 * otherwise mistake them for the target's own. Only their 64-bit hashes are stored.
 */
final class EarlyCopies {
  /** They take 48 MB. */
  private static final int MAX_KEYS = 2_000_000;

  private final LongObjectHashMap<Boolean> hashes = new LongObjectHashMap<>();
  private final Report report;

  EarlyCopies(Report report) {
    this.report = report;
  }

  void add(RdbRecord.Key key) {
    if (hashes.size() < MAX_KEYS) {
      hashes.put(hashOf(key), Boolean.TRUE);
    } else {
      report.warn(
          "so many keys have changed during the scan that some may be reported as the target's own;"
              + " --on-conflict replace avoids that");
    }
  }

  boolean contains(RdbRecord.Key key) {
    return !hashes.isEmpty() && hashes.containsKey(hashOf(key));
  }

  private static long hashOf(RdbRecord.Key key) {
    return Hashing.xxh3_64().hashBytesToLong(key.name()) + key.database();
  }
}
