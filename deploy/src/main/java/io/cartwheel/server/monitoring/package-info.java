/**
 * What machines ask of a node over HTTP: health probes, and metrics for Prometheus. Both read
 * counters and snapshots only. They neither touch the store nor wait for an event loop.
 *
 * <p>May import {@code http}. Start with {@link io.cartwheel.server.monitoring.MetricsEndpoint}.
 */
package io.cartwheel.server.monitoring;
