/**
 * The process of a node: its checks, wiring, ports, start, restarts and stop.
 *
 * <p>May import everything but {@code Main} and {@code trial}. Start with {@code Supervisor} and
 * {@code Server}.
 */
@NullMarked
package io.cartwheel.server.process;

import org.jspecify.annotations.NullMarked;
