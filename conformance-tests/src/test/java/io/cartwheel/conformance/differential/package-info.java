/** Compares replies with those of real servers. Start with {@code RandomCommandsTest}. */
package io.cartwheel.conformance.differential;
