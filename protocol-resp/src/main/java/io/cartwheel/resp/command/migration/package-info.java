/**
 * RING IMPORT, and the part of Redis's replication commands that {@code redis-cli --rdb} needs. The
 * work is done behind {@link io.cartwheel.resp.command.Migrations}.
 *
 * <p>May import {@code command}, {@code command.argument}, {@code command.plan} and {@code
 * protocol}.
 */
package io.cartwheel.resp.command.migration;
