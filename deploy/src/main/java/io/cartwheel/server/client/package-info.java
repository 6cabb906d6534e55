/**
 * A small blocking Redis client for the administrative commands of the command line.
 *
 * <p>May import {@code support}. Start with {@code NodeClient}.
 */
package io.cartwheel.server.client;
