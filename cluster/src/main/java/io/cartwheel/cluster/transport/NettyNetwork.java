package io.cartwheel.cluster.transport;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.transport.handshake.ClusterFacts;
import io.cartwheel.cluster.transport.loop.NettyLoops;
import io.cartwheel.cluster.transport.loop.SystemClock;
import io.cartwheel.cluster.version.HybridClock;
import java.net.InetAddress;
import java.util.SplittableRandom;

/** The production network: TCP on the event loops of the process. */
public final class NettyNetwork implements Network {

  private final NettyTransport.Environment environment;

  /**
   * @param facts what peers must agree on
   * @param settings limits, and where to listen
   * @param random for the jitter of back-off, and to tell this run of the process from others: must
   *     differ from run to run
   */
  public NettyNetwork(
      NettyLoops loops,
      ClusterFacts facts,
      TransportSettings settings,
      SplittableRandom random,
      MetricRegistry metrics) {
    this.environment =
        new NettyTransport.Environment(
            loops, facts, settings, InetAddress::getAllByName, new SystemClock(), random, metrics);
  }

  NettyNetwork(NettyTransport.Environment environment) {
    this.environment = environment;
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalStateException if it cannot listen; the message names address and reason
   */
  @Override
  public Links open(Member self, HybridClock clock, Transport.Listener listener, Gate gate) {
    NettyTransport transport = new NettyTransport(environment, self, clock, listener, gate);
    transport.listen();
    return transport;
  }
}
