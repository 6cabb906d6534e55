package io.cartwheel.cluster.site;

import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The one site at which the keys with a prefix can be written.
 *
 * @param database or {@link Database#ALL}
 * @param time hybrid time of the operator's command; the latest wins a conflict
 * @param siteId {@link #ALL_SITES} while a first home waits for the writes of the others
 * @param nextSiteId differs from {@code siteId} during a move, when no site takes writes
 */
record Home(int database, String prefix, long time, long siteId, long nextSiteId) {
  static final String PREFIX = "sites/home/";

  /** No cluster has this id. */
  static final long ALL_SITES = 0;

  boolean isFirst() {
    return siteId == ALL_SITES;
  }

  boolean isOf(int otherDatabase, String otherPrefix) {
    return database == otherDatabase && prefix.equals(otherPrefix);
  }

  String entryName() {
    return PREFIX + database + "/" + prefix;
  }

  boolean isMoving() {
    return siteId != nextSiteId;
  }

  Home moved() {
    return new Home(database, prefix, time, nextSiteId, nextSiteId);
  }

  boolean covers(int keyDatabase, byte[] key) {
    byte[] start = prefix.getBytes(StandardCharsets.UTF_8);
    return (database == Database.ALL || database == keyDatabase)
        && key.length >= start.length
        && Arrays.equals(key, 0, start.length, start, 0, start.length);
  }

  SystemDatabase.Change toChange() {
    ByteWriter out = new ByteWriter().writeInt(database).writeString(prefix).writeLong(time);
    return new SystemDatabase.Change.Put(
        entryName(), out.writeLong(siteId).writeLong(nextSiteId).toByteArray());
  }

  static Home decode(byte[] value) {
    ByteReader in = new ByteReader(value);
    return new Home(in.readInt(), in.readString(), in.readLong(), in.readLong(), in.readLong());
  }
}
