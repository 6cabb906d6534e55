package io.cartwheel.cluster.site;

import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import org.jspecify.annotations.NullMarked;

/**
 * A site's entry in the system database that limits purges. It tells whether a copy of the site's
 * disks predates a purge, and so may hold values that no tombstone hides any more. Both times are
 * hybrid, and only rise.
 *
 * @param receivedTime the site has all sites' writes up to this time
 * @param purgeableTime the site lets dead rows up to this time be purged. A majority of its members
 *     had stored such a {@code receivedTime} before, so no crash takes that below this time.
 */
@NullMarked
record PurgeHorizon(long receivedTime, long purgeableTime) {
  static final PurgeHorizon NONE = new PurgeHorizon(0, 0);

  private static final String PREFIX = "sites/horizon/";

  static PurgeHorizon of(SystemDatabase.Contents contents, long siteId) {
    SystemDatabase.Entry entry = contents.get(PREFIX + ClusterIdentity.text(siteId));
    return entry == null
        ? NONE
        : entry.values().stream()
            .map(ByteReader::new)
            .map(in -> new PurgeHorizon(in.readLong(), in.readLong()))
            .reduce(NONE, PurgeHorizon::max);
  }

  PurgeHorizon max(PurgeHorizon other) {
    return new PurgeHorizon(
        Math.max(receivedTime, other.receivedTime), Math.max(purgeableTime, other.purgeableTime));
  }

  SystemDatabase.Change toChange(long siteId) {
    return new SystemDatabase.Change.Put(
        PREFIX + ClusterIdentity.text(siteId),
        new ByteWriter().writeLong(receivedTime).writeLong(purgeableTime).toByteArray());
  }
}
