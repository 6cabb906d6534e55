package io.cartwheel.cluster.replica;

import com.dynatrace.hash4j.hashing.Hashing;
import io.cartwheel.cluster.message.ExchangeMessages.LargeRow;
import io.cartwheel.cluster.message.KeyedPack;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.StreamMessages.FetchPage;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.replica.rows.disk.UnpackingIterator;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * The first rows of a range that a peer lacks, going by its fingerprints.
 *
 * @param packs further ones, if the peer keeps packs whole
 * @param large further ones, each of more than {@link RowComparison#LARGE_BYTES}
 * @param until everything before this place was looked at
 * @param coveredBytes the size of all rows up to there that count
 */
public record StreamPage(
    List<KeyedRow> rows,
    List<KeyedPack> packs,
    List<LargeRow> large,
    StorageKey until,
    long coveredBytes) {
  /** A smaller row counts as this much, for what its objects take on the heap. */
  public static final int LEAST_ROW_BYTES = 128;

  /** A walk ends after it has passed over so many times the bytes of a page. */
  static final int WALKED_PER_PAGE = 8;

  /** Equal for rows with the same versions. Nodes compare it, so it is part of the protocol. */
  static long fingerprint(EntryId id, Row row, ByteWriter scratch) {
    scratch.clear();
    RowCodec.write(scratch.writeLong(id.hash()), row.versionsOnly());
    return Hashing.xxh3_64().hashBytesToLong(scratch.buffer(), 0, scratch.size());
  }

  /** The same for all rows of the pack at which a range stands. */
  static long packFingerprint(EntryId key, UnpackingIterator range) {
    return Hashing.xxh3_64().hashLongLongToLong(key.hash(), range.packFingerprint());
  }

  static StreamPage read(
      UnpackingIterator range, FetchPage asked, int maxBytes, Predicate<EntryId> counts) {
    if (asked.keepsPacks()) {
      range.keepPacks();
    }
    long[] held = asked.held().stream().mapToLong(Long::longValue).sorted().toArray();
    ByteWriter scratch = new ByteWriter();
    List<KeyedRow> rows = new ArrayList<>();
    List<KeyedPack> packs = new ArrayList<>();
    List<LargeRow> large = new ArrayList<>();
    long pageBytes = 0;
    long coveredBytes = 0;
    // Twice the asker's limit, so that a range which it holds already takes one request.
    long walkableBytes = 2L * WALKED_PER_PAGE * maxBytes;
    while (range.next()) {
      byte[] key = range.key();
      if (pageBytes >= maxBytes || walkableBytes <= 0) {
        return new StreamPage(rows, packs, large, new StorageKey(key), coveredBytes);
      }
      byte[] value = range.value();
      walkableBytes -= key.length + value.length;
      EntryId id = RecordDecoder.entryAt(key);
      if (!counts.test(id)) {
        continue;
      }
      if (range.isAtPack()) {
        coveredBytes += id.key().length + value.length;
        if (Arrays.binarySearch(held, packFingerprint(id, range)) < 0) {
          KeyedPack pack = new KeyedPack(Key.of(id), range.pack());
          packs.add(pack);
          // A decoded pack keeps its record.
          pageBytes += Math.max((long) LEAST_ROW_BYTES * pack.rowCount(), 2 * pack.sizeBytes());
        }
        continue;
      }
      Row row = RecordDecoder.decode(value).row();
      if (row.isEmpty()) {
        continue;
      }
      long size = KeyedRow.sizeOf(id, row);
      coveredBytes += size;
      if (held.length > 0 && Arrays.binarySearch(held, fingerprint(id, row, scratch)) >= 0) {
        continue;
      }
      if (size > RowComparison.LARGE_BYTES) {
        large.add(new LargeRow(id, size));
        pageBytes += LEAST_ROW_BYTES + key.length;
      } else {
        rows.add(new KeyedRow(id, row));
        pageBytes += Math.max(LEAST_ROW_BYTES, size);
      }
    }
    return new StreamPage(rows, packs, large, asked.to(), coveredBytes);
  }
}
