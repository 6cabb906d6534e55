/**
 * Cache misses. {@code RowLoader} reads rows on I/O threads, and {@code ColdRows} keeps the
 * operations that wait for them in order.
 *
 * <p>May import {@code disk}. Start with {@code ColdRows}.
 */
package io.cartwheel.cluster.replica.rows.load;
