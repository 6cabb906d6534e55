/**
 * The entry point, which joins the command line to the process of a node.
 *
 * <p>May import everything. Start with {@code Main}, then {@code process}.
 */
@NullMarked
package io.cartwheel.server;

import org.jspecify.annotations.NullMarked;
