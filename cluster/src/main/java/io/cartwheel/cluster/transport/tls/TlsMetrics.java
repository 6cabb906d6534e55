package io.cartwheel.cluster.transport.tls;

import static io.cartwheel.cluster.metric.Metric.Unit.MILLISECONDS;
import static io.cartwheel.cluster.metric.Metric.counter;
import static io.cartwheel.cluster.metric.Metric.gauge;

import io.cartwheel.cluster.metric.Metric;
import java.util.List;

/** The metrics of TLS on all ports. Whoever loads the certificates registers the gauges. */
public final class TlsMetrics {
  public static final String EXPIRY = "tls.certificate.expiry";
  public static final String RELOAD_FAILING = "tls.reload.failing";
  static final String HANDSHAKES = "tls.handshakes";
  static final String FAILURES = "tls.handshake.failures";

  public static final List<Metric> ALL =
      List.of(
          counter(HANDSHAKES, "TLS handshakes completed, with clients and with peers"),
          counter(FAILURES, "TLS handshakes that either side has refused, or that took too long"),
          gauge(
                  EXPIRY,
                  "when the node's certificate or one of its issuers expires, since 1970; 0 without one")
              .in(MILLISECONDS),
          gauge(RELOAD_FAILING, "1 if the TLS files have changed and cannot be used, else 0"));

  private TlsMetrics() {}
}
