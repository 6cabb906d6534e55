/**
 * Imports what a Redis has saved: an RDB file, an append-only file, or a directory of them. Start
 * with {@link io.cartwheel.server.migration.file.FileImport}.
 *
 * <p>May import {@code client}, {@code dialect}, {@code live}, {@code report}, {@code sink}, {@code
 * resp.protocol} and {@code resp.rdb}.
 */
package io.cartwheel.server.migration.file;
