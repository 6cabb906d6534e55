/**
 * The formats of the log, and its filter for repeated lines.
 *
 * <p>Imports nothing of the server. Start with {@code StandardLog}.
 */
@NullMarked
package io.cartwheel.server.log;

import org.jspecify.annotations.NullMarked;
