package io.cartwheel.server.monitoring;

import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.metrics.MetricTable;
import io.cartwheel.server.http.Request;
import io.cartwheel.server.http.Response;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.OpenMetricsTextFormatWriter;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.jvm.JvmBufferPoolMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmClassLoadingMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmRuntimeInfoMetric;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;

/** Renders all metrics of the process with the Prometheus client library. */
final class PrometheusExporter {
  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final ExpositionFormatWriter openMetrics = OpenMetricsTextFormatWriter.create();
  private final ExpositionFormatWriter plainText = PrometheusTextFormatWriter.create();

  PrometheusExporter(Services node) {
    registry.register(new RegistryCollector(MetricTable.ALL, node.metrics()));
    registry.register(new RegistryCollector(StateGauges.ALL, StateGauges.of(node)));
    Info.builder()
        .name("cartwheel_node_info")
        .help("the node's name, cluster, version and storage engine")
        .labelNames("node_name", "cluster_name", "version", "engine")
        .register(registry)
        .setLabelValues(
            node.ring().self().value(),
            node.ring().clusterName(),
            node.facts().cartwheelVersion(),
            node.facts().storageEngine());
    registerJvmMetrics();
  }

  private void registerJvmMetrics() {
    JvmBufferPoolMetrics.builder().register(registry);
    JvmClassLoadingMetrics.builder().register(registry);
    JvmGarbageCollectorMetrics.builder().register(registry);
    JvmMemoryMetrics.builder().register(registry);
    JvmRuntimeInfoMetric.builder().register(registry);
    ProcessMetrics.builder().register(registry);
    // Not the library's thread metrics: their search for deadlocks stops all threads at each
    // scrape.
    GaugeWithCallback.builder()
        .name("jvm_threads_current")
        .help("Current thread count of a JVM")
        .callback(gauge -> gauge.call(ManagementFactory.getThreadMXBean().getThreadCount()))
        .register(registry);
  }

  /** Answers in OpenMetrics if the scraper accepts that, otherwise in Prometheus's text format. */
  Response scrape(Request request) {
    ExpositionFormatWriter format =
        openMetrics.accepts(request.header("Accept")) ? openMetrics : plainText;
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    try {
      format.write(body, registry.scrape());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Response.of(200, format.getContentType(), body.toByteArray());
  }
}
