package io.cartwheel.server.monitoring;

import io.cartwheel.resp.command.Services;
import io.cartwheel.server.http.Access;
import io.cartwheel.server.http.Request;
import io.cartwheel.server.http.Response;
import io.cartwheel.server.http.Router;
import io.cartwheel.server.http.Workers;
import org.jspecify.annotations.Nullable;

/** {@code /metrics}. The Prometheus library is loaded at the first scrape, not at the start. */
public final class MetricsEndpoint {
  private final Services node;
  private @Nullable PrometheusExporter exporter;

  public MetricsEndpoint(Services node) {
    this.node = node;
  }

  public void addTo(Router router) {
    Workers worker = new Workers("cartwheel-metrics", 1);
    router.get("/metrics", Access.MONITORING, worker.running(this::scrape));
  }

  private synchronized Response scrape(Request request) {
    request.visitor().require("INFO");
    if (exporter == null) {
      exporter = new PrometheusExporter(node);
    }
    return exporter.scrape(request);
  }
}
