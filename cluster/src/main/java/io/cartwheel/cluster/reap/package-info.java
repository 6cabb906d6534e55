/**
 * What becomes of rows in which nothing lives any more.
 *
 * <p>{@link io.cartwheel.cluster.reap.DeadRows} decides from a row and the time alone. Expired
 * values lose their bytes; a dead row that hides nothing is dropped; any other dead row is kept
 * until no older value that it hides can come back from anywhere, which {@link
 * io.cartwheel.cluster.reap.Reaper} makes sure of with the other owners. {@link
 * io.cartwheel.cluster.reap.Sweeper} slowly walks the partitions in which something is due, and
 * shows their rows to both. {@link io.cartwheel.cluster.reap.ExpiryShard} needs no walk: it takes
 * keys from the expiry index as they fall due.
 *
 * <p>May import {@code replica}, {@code shard} and the floors below. Start with {@code DeadRows};
 * {@code Reaper} explains why nothing comes back.
 */
package io.cartwheel.cluster.reap;
