/**
 * The bytes of one connection: buffered input, encoded output, and a watchdog for clients that stop
 * reading or sending. A long argument or value is copied once between the socket buffer and its
 * array.
 *
 * <p>May import {@code flow}. Start with {@code SessionInput} and {@code SessionOutput}.
 */
package io.cartwheel.resp.server.io;
