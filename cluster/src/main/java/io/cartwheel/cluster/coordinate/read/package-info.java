/**
 * Reading from a quorum of replicas.
 *
 * <p>{@link io.cartwheel.cluster.coordinate.read.GetOperation} reads one row. Usually {@code
 * DigestRead} finds that the replicas hold the same. Otherwise {@code QuorumRead} asks them for
 * their rows; {@code ReadTracker} decides whom, and {@code ReadResolver} what the answers say
 * together.
 *
 * <p>{@link io.cartwheel.cluster.coordinate.read.QueryOperation} routes a query on collections to a
 * node whose {@code Queries} run it, as a {@code CollectionOperation}. Queries, and writes that
 * depend on what is stored, begin with a {@link io.cartwheel.cluster.coordinate.read.ReadCheck}.
 *
 * <p>A gateway tries a faster path for small keys first: {@link
 * io.cartwheel.cluster.coordinate.read.GatewayReads}, on the subpackage {@code bulk}.
 *
 * <p>Large values that wait for other replicas reserve memory, or are read again.
 *
 * <p>May import {@code operation}. Start with {@code GetOperation}, then {@code ReadCheck}.
 */
package io.cartwheel.cluster.coordinate.read;
