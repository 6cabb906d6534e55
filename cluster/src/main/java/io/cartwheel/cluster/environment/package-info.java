/**
 * What the cluster core may know of the machine it runs on: a clock, an event loop that works in
 * turns, the space on its disk, and a memory that survives the process. They come in through
 * constructors; the production versions are in {@code transport}, next to threads and sockets, in
 * {@code replica.rows}, and in the server. {@code ByteBudget} bounds the memory used for others,
 * {@code Backoff} computes the delays between retries, and {@code Invariants} stops a node whose
 * state is wrong.
 *
 * <p>May import nothing of Cartwheel. Start with {@link
 * io.cartwheel.cluster.environment.EventLoop}.
 */
package io.cartwheel.cluster.environment;
