package io.cartwheel.resp.sentinel;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.sentinel.Topology.Node;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The channels of one Sentinel port, on which changes of the topology are published in Redis
 * Sentinel's words. They are separate from the cluster's channels, so applications cannot forge an
 * event, and clients without the cluster's password cannot read its messages.
 */
final class SentinelBus implements ClusterBus {
  private static final Logger log = LoggerFactory.getLogger(SentinelBus.class);

  private final String masterName;
  private volatile Listener subscribers = new Listener() {};

  SentinelBus(String masterName) {
    this.masterName = masterName;
  }

  void onUpdate(Topology before, Topology after) {
    if (!before.master().isChosen()) {
      return;
    }
    String from = before.master().address();
    String to = after.master().address();
    String master = Endpoint.of(to).words();
    if (!from.equals(to)) {
      log.info("Sentinel: the master moves from {} to {}", from, to);
      emit("+switch-master", masterName + " " + Endpoint.of(from).words() + " " + master);
    }
    // Clients that read from replicas refresh their list on these events.
    for (Node replica : after.replicas()) {
      String address = replica.address();
      String payload =
          "slave %s %s @ %s %s"
              .formatted(address, Endpoint.of(address).words(), masterName, master);
      Optional<Node> old =
          before.replicas().stream().filter(node -> node.address().equals(address)).findFirst();
      if (old.isEmpty()) {
        emit("+slave", payload);
      }
      if (replica.isUp() != old.map(Node::isUp).orElse(true)) {
        emit(replica.isUp() ? "-sdown" : "+sdown", payload);
      }
    }
  }

  private void emit(String channel, String payload) {
    publish(channel.getBytes(UTF_8), payload.getBytes(UTF_8), false, reached -> {});
  }

  @Override
  public void listen(Listener listener) {
    subscribers = listener;
  }

  @Override
  public void publish(byte[] channel, byte[] payload, boolean sharded, LongConsumer done) {
    done.accept(subscribers.onPublished(channel, payload, sharded));
  }

  // A Sentinel has no keys, so nothing happens to them.

  @Override
  public void want(long events, List<byte[]> prefixes, Runnable done) {
    done.run();
  }

  @Override
  public void track(Key key, long readMillis, Runnable done) {
    done.run();
  }

  @Override
  public void raise(Key key, int event) {}
}
