/**
 * The arithmetic of scalable Bloom filters (Almeida, Baquero, Preguica and Hutchison, 2007), with
 * the hash and the sizes that Redis uses. Bits cannot be rehashed, so a filter moves between
 * servers only if these agree exactly.
 *
 * <p>A filter is a sequence of layers. Start with {@link io.cartwheel.resp.bloom.Layer}; a {@code
 * FilterHeader} describes a whole filter without its bits.
 *
 * <p>May import only {@code protocol} from the rest of Cartwheel.
 */
@NullMarked
package io.cartwheel.resp.bloom;

import org.jspecify.annotations.NullMarked;
