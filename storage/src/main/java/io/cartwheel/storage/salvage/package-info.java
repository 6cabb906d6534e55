/**
 * What the engines' {@linkplain io.cartwheel.storage.Salvage salvages} share: a walk that skips
 * what cannot be read, and a salvage that copies all rows.
 *
 * <p>May import {@code io.cartwheel.storage} only. Start with {@link
 * io.cartwheel.storage.salvage.SkippingIterator}.
 */
package io.cartwheel.storage.salvage;
