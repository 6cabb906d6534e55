/**
 * The terms in which a type's descriptor says how its values move between servers: {@link
 * io.cartwheel.resp.transfer.PageFormat} for reading a large value, {@link
 * io.cartwheel.resp.transfer.PartWriter} for writing it, and {@link
 * io.cartwheel.resp.transfer.ValueDigest} for comparing the result. The migration tools supply the
 * connections.
 *
 * <p>May import {@code rdb} and {@code bloom}.
 */
@NullMarked
package io.cartwheel.resp.transfer;

import org.jspecify.annotations.NullMarked;
