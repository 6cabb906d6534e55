/**
 * A Merkle tree for each partition, updated with every change of a row. The package {@code
 * antientropy} compares them.
 *
 * <p>May import {@code rows}. Start with {@code HashTrees}.
 */
package io.cartwheel.cluster.replica.hashtree;
