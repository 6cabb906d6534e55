package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.replica.hashtree.DatabaseLeaves;
import io.cartwheel.cluster.replica.hashtree.OccupiedLeaves;
import io.cartwheel.cluster.ring.Key;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What a replica leaves out of a page, besides the keys of other databases.
 *
 * @param omitsDead whether rows without a value are left out
 * @param prefix keys without it are only counted, as mismatches
 * @param decodesMismatches whether to check that a mismatch has a value before it counts. Many
 *     tombstones would otherwise use up the limits of many pages
 * @param occupied the leaves to read; null for all
 * @param visit is told where the database has keys; null if it has no bitmap
 */
@SuppressWarnings("ArrayRecordComponent")
record ScanFilter(
    boolean omitsDead,
    byte[] prefix,
    boolean decodesMismatches,
    @Nullable OccupiedLeaves occupied,
    DatabaseLeaves.@Nullable Visit visit) {
  static final ScanFilter NONE = new ScanFilter(false, new byte[0], false, null, null);

  boolean matches(Key key) {
    byte[] name = key.bytes();
    return name.length >= prefix.length
        && Arrays.equals(name, 0, prefix.length, prefix, 0, prefix.length);
  }
}
