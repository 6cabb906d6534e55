/**
 * Goes over the keys of the ring, or of a part of it, page by page.
 *
 * <p>May import {@code protocol}, and the cluster's {@code request} and {@code ring}. Start with
 * {@link io.cartwheel.resp.command.walk.KeyspaceScan}.
 */
package io.cartwheel.resp.command.walk;
