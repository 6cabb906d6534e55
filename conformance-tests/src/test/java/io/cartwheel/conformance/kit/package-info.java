/**
 * Starts nodes and clusters as real processes, and talks to them. Start with {@code TestCluster}
 * and {@code RawClient}.
 */
package io.cartwheel.conformance.kit;
