package io.cartwheel.cluster.replica.count;

/**
 * The keys that a partition stores, as a scan of one database meets them.
 *
 * @param live the database's keys with a value, which may have expired lately
 * @param dead the database's other keys, mostly tombstones
 * @param foreign the keys of other databases, dead or alive
 */
public record StoredKeys(long live, long dead, long foreign) {}
