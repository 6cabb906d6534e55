/**
 * The BF.* commands. {@link io.cartwheel.resp.command.bloom.BloomCommands} is their table, and
 * {@code StoredFilter} says how a filter is divided into elements that merge.
 *
 * <p>May import {@code bloom}, {@code rdb}, {@code command.collection}, and what that may.
 */
@NullMarked
package io.cartwheel.resp.command.bloom;

import org.jspecify.annotations.NullMarked;
