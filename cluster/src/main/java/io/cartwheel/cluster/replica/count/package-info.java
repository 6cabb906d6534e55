/**
 * The number of live keys in each partition, and the search for a random one.
 *
 * <p>May import {@code rows}. Start with {@code LiveKeys}.
 */
package io.cartwheel.cluster.replica.count;
