/**
 * What a migration tells its user: counts, progress, and each key that it could not copy. Start
 * with {@link io.cartwheel.server.migration.report.Report}.
 *
 * <p>May import {@code resp.rdb}.
 */
package io.cartwheel.server.migration.report;
