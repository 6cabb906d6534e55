/**
 * Group commit: the rows that one loop iteration has changed go to the engine as one batch, with
 * their secondary indexes. Acknowledgements wait for the commit, and for the sync if their keyspace
 * asks for one.
 *
 * <p>May import {@code cache} and {@code disk}. Start with {@code GroupCommit}.
 */
package io.cartwheel.cluster.replica.rows.commit;
