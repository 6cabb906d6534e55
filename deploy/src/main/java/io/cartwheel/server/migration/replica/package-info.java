/**
 * Imports a running Redis or Valkey as its replica. For each master, a {@code Receiver} copies the
 * snapshot and the command stream to a {@code Spool} on disk, and a {@code MasterImport} applies
 * them from there, in batches that also store the position. Start with {@link
 * io.cartwheel.server.migration.replica.ReplicaImport}.
 *
 * <p>May import {@code client}, {@code dialect}, {@code live}, {@code report}, {@code sink}, the
 * command table, {@code resp.protocol} and {@code resp.rdb}.
 */
@NullMarked
package io.cartwheel.server.migration.replica;

import org.jspecify.annotations.NullMarked;
