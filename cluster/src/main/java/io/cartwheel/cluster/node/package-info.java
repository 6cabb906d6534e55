/**
 * One node, and the parts that it has in either role. What there is to decide is decided in the
 * protocols' packages; here is what each gets of the node's settings, room and threads. Everything
 * above sees the cluster through {@link io.cartwheel.cluster.request.Coordinator} and {@link
 * io.cartwheel.cluster.node.admin.RingView}.
 *
 * <p>{@link io.cartwheel.cluster.node.Node} is all that production and simulation share; what
 * differs comes in through {@link io.cartwheel.cluster.node.NodePorts}. {@link
 * io.cartwheel.cluster.node.NettyNode} is a production node, with its loops, sockets, threads and
 * engine. The tests run whole clusters of {@code Node}s in one thread under virtual time.
 *
 * <p>A node is given its role, and never asks for it. {@code member} and {@code gateway} each
 * assemble these layers in order: {@code ControlPlane}, {@code ShardLayer}, {@code RequestServices}
 * and {@code AdminServices}. This package may import everything of the cluster but those two.
 */
@NullMarked
package io.cartwheel.cluster.node;

import org.jspecify.annotations.NullMarked;
