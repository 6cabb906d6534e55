package io.cartwheel.resp.command.flush;

import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.site.ReadOnlyKeys;

/**
 * What a walk over the ring does with the keys that it finds.
 *
 * @param database its number, or {@link Database#ALL}
 * @param ringPartitions how many partitions the ring has
 * @param sought not empty in the pass that only looks for these keys
 */
record Pass(int database, int ringPartitions, ReadOnlyKeys sought) {
  boolean deletes() {
    return sought.isEmpty();
  }

  /** For the log. */
  String name() {
    String command = database == Database.ALL ? "FLUSHALL" : "FLUSHDB of database " + database;
    return deletes() ? command : "the check for read-only keys before " + command;
  }
}
