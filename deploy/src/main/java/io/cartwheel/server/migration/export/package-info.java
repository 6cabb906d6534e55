/**
 * Exports the cluster to a running Redis or Redis Cluster, and keeps that copy through the failures
 * of both sides. The copying itself is {@code live.LiveCopy}'s; this package finds the servers,
 * starts a new copy after each failure, and decides what a scan may replace and delete. Start with
 * {@link io.cartwheel.server.migration.export.RedisExport}.
 *
 * <p>May import {@code client}, {@code live}, {@code report}, {@code sink} and {@code resp.rdb}.
 */
package io.cartwheel.server.migration.export;
