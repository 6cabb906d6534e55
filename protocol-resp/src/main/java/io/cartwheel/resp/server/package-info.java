/**
 * Listens for Redis clients, and ties the parts of each connection together in a {@code Session}:
 * its bytes ({@code io}), its commands ({@code dispatch}), and its share of the loop and of memory
 * ({@code flow}).
 *
 * <p>May import its subpackages, {@code command}, {@code push}, {@code metrics}, {@code protocol},
 * Netty, and the cluster's {@code ring} and event loops. Start with {@code FrontEnd}, then {@code
 * Session}.
 */
package io.cartwheel.resp.server;
