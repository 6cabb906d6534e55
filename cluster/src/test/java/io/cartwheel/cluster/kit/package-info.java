/**
 * What the unit tests of several packages stand on. From small to large:
 *
 * <ul>
 *   <li>Ports that do what the test says: {@link io.cartwheel.cluster.kit.FakeRing}, {@link
 *       io.cartwheel.cluster.kit.FakeFreshness}, {@link io.cartwheel.cluster.kit.FakeEngine}, and
 *       in {@link io.cartwheel.cluster.kit.SimulatedTime} a {@link
 *       io.cartwheel.cluster.kit.FakeEventLoop} and a {@link
 *       io.cartwheel.cluster.kit.VirtualNetwork}.
 *   <li>The rows of one shard: {@link io.cartwheel.cluster.kit.OneShard}.
 *   <li>Coordinators of several nodes over fake rows: {@link
 *       io.cartwheel.cluster.kit.CoordinatorCluster}.
 *   <li>Whole nodes under virtual time, each on a {@link
 *       io.cartwheel.cluster.kit.SimulatedMachine}: {@code node.SimulatedCluster}, and with every
 *       fault there is, {@code simulate.Run}.
 *   <li>Real sockets and threads: {@code transport.SocketNode}, which only sends and records, and
 *       {@code node.NettyCluster} of whole nodes.
 * </ul>
 *
 * <p>The last two stand beside the tests that use them, as does all that the tests of one package
 * only need. Everything before them runs on the test's own thread, and a seed repeats it. {@link
 * io.cartwheel.cluster.kit.TestUpdates} is what all these clusters can be asked to write.
 */
package io.cartwheel.cluster.kit;
