/**
 * The system database: a small map that every node holds in memory and on disk.
 *
 * <p>The map is a state-based CRDT ({@code SystemState}), so any two copies can merge, however long
 * they were apart. A node pulls what it lacks from a peer, and asks a peer to pull and store what
 * that one lacks ({@code PeerExchange}). A read pulls from a majority of the members. A write
 * reads, changes the local copy, and waits until a majority has stored it ({@code MajorityWaits}).
 * While all copies are equal, nothing is sent and no timer runs.
 *
 * <p>May import {@code replica}, {@code request}, {@code shard} and the layers below. Start with
 * {@link io.cartwheel.cluster.system.SystemReplica}.
 */
package io.cartwheel.cluster.system;
