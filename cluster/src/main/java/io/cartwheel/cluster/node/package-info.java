/**
 * One node: the protocols wired to their ports, shard by shard. What there is to decide is decided
 * in their packages; here is what each gets of the node's settings, room and threads. Everything
 * above sees the cluster through {@link io.cartwheel.cluster.request.Coordinator} and {@link
 * io.cartwheel.cluster.node.RingView}.
 *
 * <p>{@link io.cartwheel.cluster.node.Node} is all that production and simulation share; what
 * differs comes in through {@link io.cartwheel.cluster.node.NodePorts}. {@link
 * io.cartwheel.cluster.node.NettyNode} is a production node, with its loops, sockets, threads and
 * engine. The tests run whole clusters of {@code Node}s in one thread under virtual time.
 *
 * <p>May import everything of the cluster. Start with {@link io.cartwheel.cluster.node.Node}, which
 * assembles its layers in order: {@code ControlPlane}, {@code LocalData}, {@code NodeServices} and
 * {@code AdminServices}.
 */
package io.cartwheel.cluster.node;
