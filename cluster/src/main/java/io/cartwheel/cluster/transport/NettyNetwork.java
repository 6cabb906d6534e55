package io.cartwheel.cluster.transport;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.memory.NodeMemory;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.transport.handshake.ClusterFacts;
import io.cartwheel.cluster.transport.handshake.CredentialCheck;
import io.cartwheel.cluster.transport.handshake.PeerSecurity;
import io.cartwheel.cluster.transport.loop.NettyLoops;
import io.cartwheel.cluster.transport.loop.SystemClock;
import io.cartwheel.cluster.version.HybridClock;
import java.net.InetAddress;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The production network: TCP on the event loops of the process. */
public final class NettyNetwork implements Network {

  private final NettyTransport.Environment environment;
  private volatile @Nullable NettyTransport opened;

  /**
   * @param facts what peers must agree on
   * @param security with which the node starts
   * @param settings limits, and where to listen
   * @param random for the jitter of back-off, and to tell this run of the process from others: must
   *     differ from run to run
   */
  public NettyNetwork(
      NettyLoops loops,
      ClusterFacts facts,
      PeerSecurity security,
      TransportSettings settings,
      SplittableRandom random,
      MetricRegistry metrics,
      NodeMemory memory) {
    this.environment =
        new NettyTransport.Environment(
            loops,
            facts,
            security,
            settings,
            InetAddress::getAllByName,
            new SystemClock(),
            random,
            metrics,
            memory);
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
    opened = transport;
    return transport;
  }

  /**
   * Replaces the secrets and certificates of a network that is open, without ending a link. If TLS
   * is required from now on, returns once the links have switched to it. From any thread but a
   * loop's.
   *
   * @return null, or why nothing was changed: a connected peer could not connect again
   */
  public @Nullable String changeSecurity(PeerSecurity security, GatewayQuery gateways) {
    return Objects.requireNonNull(opened).changeSecurity(security, gateways);
  }

  /**
   * Replaces the secrets although peers lack them, and ends the links to those peers. From any
   * thread but a loop's.
   */
  public void lockOut(PeerSecurity security, GatewayQuery gateways) {
    Objects.requireNonNull(opened).lockOut(security, gateways);
  }

  /**
   * As {@link CredentialCheck#answer}, for a network that is open. It verifies signatures, so not
   * on a loop.
   */
  public byte[] answerCredentialCheck(byte[] question) {
    return CredentialCheck.answer(Objects.requireNonNull(opened).handshake(), question);
  }
}
