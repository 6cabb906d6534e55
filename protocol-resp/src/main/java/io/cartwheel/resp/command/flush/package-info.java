/**
 * FLUSHALL and FLUSHDB. A flush writes a tombstone for each live key. Deleting whole ranges would
 * be simpler, and wrong: a replica that was away would bring the keys back.
 *
 * <p>A flush belongs to the node, not to the connection that asked for it, so it goes on when the
 * client has gone. Nothing of it is stored, so it ends with the node. {@code Flushes} holds those
 * of a node, {@code FlushGroup} lets flushes of the same database share their work, and {@code
 * PartitionFlush} deletes some partitions page by page. All of it runs on one event loop.
 *
 * <p>May import {@code command.plan}, {@code command.update}, {@code command.walk}, {@code
 * metrics}, {@code protocol}, and the cluster's {@code environment}, {@code inspect}, {@code
 * request}, {@code ring} and {@code site}. Start with {@link
 * io.cartwheel.resp.command.flush.Flushes}.
 */
package io.cartwheel.resp.command.flush;
