package io.cartwheel.cluster.transport.frame;

import static io.cartwheel.cluster.metric.Metric.Unit.BYTES;
import static io.cartwheel.cluster.metric.Metric.counter;
import static io.cartwheel.cluster.metric.Metric.gauge;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.metric.Metric;
import java.util.List;

/** The counters of the transport. Safe for use by all threads. */
public final class TransportMetrics {
  public static final String PLAIN_PEERS = "transport.peers.plain";
  public static final String TLS_PEERS = "transport.peers.tls";
  public static final String OLD_SECRET = "transport.old-secret";
  public static final String UNSAVED_SECRET = "transport.unsaved-secret";

  public static final List<Metric> ALL =
      List.of(
          counter("transport.bytes.sent", "sent to other nodes").in(BYTES),
          counter("transport.bytes.received", "received from other nodes").in(BYTES),
          counter("transport.messages.sent", "messages sent to other nodes"),
          counter("transport.messages.received", "messages received from other nodes"),
          counter(
              "transport.queue.refusals",
              "messages not sent because too much was waiting to leave"),
          counter(
              "transport.room.refusals",
              "peers' long messages refused because too much was waiting here; the senders"
                  + " are told"),
          counter("transport.connects", "times that a peer was connected"),
          counter(
              "transport.refused",
              "connections refused at the peer port, as those of another cluster or with a"
                  + " wrong secret or certificate"),
          gauge(PLAIN_PEERS, "peers that are connected without TLS"),
          gauge(TLS_PEERS, "peers that are connected with TLS"),
          gauge(UNSAVED_SECRET, "1 while a restart would undo a change of cluster.secret, else 0"),
          gauge(OLD_SECRET, "1 while the node also accepts the former cluster.secret, else 0"));

  private final Counter bytesSent;
  private final Counter bytesReceived;
  private final Counter messagesSent;
  private final Counter messagesReceived;
  private final Counter queueRefusals;
  private final Counter budgetRefusals;
  private final Counter connects;
  private final Counter refusedPeers;

  public TransportMetrics(MetricRegistry registry) {
    bytesSent = registry.counter("transport.bytes.sent");
    bytesReceived = registry.counter("transport.bytes.received");
    messagesSent = registry.counter("transport.messages.sent");
    messagesReceived = registry.counter("transport.messages.received");
    queueRefusals = registry.counter("transport.queue.refusals");
    budgetRefusals = registry.counter("transport.room.refusals");
    connects = registry.counter("transport.connects");
    refusedPeers = registry.counter("transport.refused");
  }

  public void sent(long bytes) {
    bytesSent.inc(bytes);
  }

  void received(long bytes) {
    bytesReceived.inc(bytes);
  }

  public void messagesSent(int count) {
    messagesSent.inc(count);
  }

  public void messagesReceived(int count) {
    messagesReceived.inc(count);
  }

  public void queueRefused() {
    queueRefusals.inc();
  }

  public void refusedForBudget() {
    budgetRefusals.inc();
  }

  public void connected() {
    connects.inc();
  }

  public void peerRefused() {
    refusedPeers.inc();
  }
}
