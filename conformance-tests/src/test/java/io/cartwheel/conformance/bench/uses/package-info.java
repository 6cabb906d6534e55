/**
 * The rows of the part {@code uses}: what each sends, which replies it expects, and which keys it
 * needs. {@link io.cartwheel.conformance.bench.uses.Uses} lists them.
 */
@NullMarked
package io.cartwheel.conformance.bench.uses;

import org.jspecify.annotations.NullMarked;
