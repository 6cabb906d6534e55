/**
 * Goes over the keys of the ring, or of a part of it, page by page: to collect them ({@code
 * KeyspaceScan}) or to delete them ({@code Flush}).
 *
 * <p>May import {@code command.plan}, {@code command.update}, {@code protocol}, and the cluster's
 * {@code request} and {@code ring}. Start with {@link io.cartwheel.resp.command.walk.KeyspaceScan}.
 */
package io.cartwheel.resp.command.walk;
