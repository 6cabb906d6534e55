/**
 * The expiry index: finds the keys that are due without walking all rows.
 *
 * <p>{@link io.cartwheel.cluster.replica.expiry.ExpiryIndex} keeps an entry for every key that
 * expires in a {@code TimingWheel}, a queue by time in the storage engine. An entry is only a hint:
 * {@code reap} decides by the row what happens to the key.
 *
 * <p>May import {@code replica.rows}, {@code shard}, the floors below, and {@code
 * io.cartwheel.storage}. Start with {@code ExpiryIndex}.
 */
package io.cartwheel.cluster.replica.expiry;
