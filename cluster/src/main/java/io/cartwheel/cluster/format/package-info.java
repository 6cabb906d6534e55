/**
 * Cluster versions, and the stored and wire formats that each of them allows.
 *
 * <p>A build supports a range of cluster versions. It reads the formats of all of them, and writes
 * those of the cluster's active version, so that a node can go back to the previous build until the
 * upgrade is finalized. Start at {@link io.cartwheel.cluster.format.Feature}; membership's {@code
 * VersionAgreement} raises the active version. This package imports no other.
 */
@NullMarked
package io.cartwheel.cluster.format;

import org.jspecify.annotations.NullMarked;
