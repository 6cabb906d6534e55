/**
 * The Jazzer targets for what clients send, and the short run of all targets. {@code
 * deploy/bin/fuzz} runs them; those for peers are in the tests of {@code cluster.transport}. Each
 * target writes valid inputs into its corpus before it starts.
 */
package io.cartwheel.conformance.fuzz;
