/**
 * Redis's RDB format: the snapshot file and the payload of DUMP and RESTORE, as Redis 5 to 8.8 and
 * Valkey 7 to 9.1 write them. Input may be hostile, so no length is trusted.
 *
 * <p>A value of any size is a sequence of {@link io.cartwheel.resp.rdb.Part}s. {@code ValueReader}
 * decodes one and {@code ValueWriter} encodes one. {@code RdbReader} and {@code RdbWriter} add the
 * framing of a file, and {@code DumpPayload} that of a single key.
 *
 * <p>May import only {@code protocol}.
 */
package io.cartwheel.resp.rdb;
