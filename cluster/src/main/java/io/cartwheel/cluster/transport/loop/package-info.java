/**
 * The event loops of a real process, on Netty: one for each shard, and the control loop, which owns
 * no partitions, so that heartbeats never wait for a shard. Also its clock, and the threads that
 * may wait for the disk. {@link io.cartwheel.cluster.transport.loop.Io} chooses how the loops wait
 * for sockets; {@link io.cartwheel.cluster.transport.loop.PerLoop} lets them count without meeting.
 *
 * <p>May import the lowest floor. Start with {@link
 * io.cartwheel.cluster.transport.loop.NettyEventLoop}, which turns Netty's loop into turns with
 * phases.
 */
package io.cartwheel.cluster.transport.loop;
