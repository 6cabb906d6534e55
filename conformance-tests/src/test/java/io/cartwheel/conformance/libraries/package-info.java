/**
 * Real client libraries and tools, through the drivers of the package {@code clients}. Start with
 * {@code ClientMatrixTest}.
 */
package io.cartwheel.conformance.libraries;
