package io.cartwheel.cluster.collection;

import com.dynatrace.hash4j.hashing.Hashing;
import io.cartwheel.cluster.collection.tree.Pages;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StoredRow;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A record that holds all rows of its key: a pack, or a short row of a key that has never had
 * elements. It is decoded on first use. For one thread.
 *
 * <p>Its <em>fingerprint</em> is a hash of its bytes without the node's own fields. {@link
 * PackCodec} is canonical, so replicas have the same fingerprint exactly if they have the same
 * rows.
 */
public final class PackRecord {
  /** In place of the fingerprint of any other record, or of one that is not in memory. */
  public static final long UNKNOWN = 0;

  /** A longer string is cheaper to compare by its versions. */
  private static final int MAX_PLAIN_BYTES = 1 << 10;

  // The lowest bits of a fingerprint tell the kind of record, so none is UNKNOWN.
  private static final int KIND_BITS = 2;
  private static final long OF_PACK = 1;
  private static final long OF_PLAIN_ROW = 2;

  /** About what a head and an element take in a record besides their contents. */
  private static final int HEAD_BYTES = 128;

  private static final int ELEMENT_BYTES = 8;

  private final byte[] bytes;
  private final long fingerprint;
  private @Nullable Pack pack;
  private @Nullable ElementIndex index;

  private PackRecord(byte[] bytes, long fingerprint, @Nullable Pack pack) {
    this.bytes = bytes;
    this.fingerprint = fingerprint;
    this.pack = pack;
  }

  private PackRecord(byte[] bytes, Pack pack) {
    this(bytes, fingerprintOf(bytes, 0, bytes.length), pack);
  }

  public static PackRecord of(Pack pack) {
    return new PackRecord(encode(pack), pack);
  }

  static byte[] encode(Pack pack) {
    ByteWriter out =
        new ByteWriter(
            HEAD_BYTES + ELEMENT_BYTES * pack.entries().size() + (int) pack.contentBytes());
    PackCodec.write(out, pack);
    return out.finish();
  }

  /**
   * Takes over the bytes of a peer's pack.
   *
   * @throws MalformedException if they are no pack that a node could store
   */
  static PackRecord received(byte[] bytes) {
    Pack pack = PackCodec.decode(bytes, 0, bytes.length);
    if (!pack.implies(Frontier.EMPTY) || !pack.isSifted()) {
      throw new MalformedException("a pack that disagrees with its head");
    }
    return new PackRecord(bytes, pack);
  }

  /** Copies a stored record; null if it has no fingerprint. */
  public static @Nullable PackRecord copyOf(byte[] bytes, int from, int length) {
    long fingerprint = fingerprintOf(bytes, from, length);
    return fingerprint == UNKNOWN
        ? null
        : new PackRecord(Arrays.copyOfRange(bytes, from, from + length), fingerprint, null);
  }

  /** The fingerprint of a stored record, or {@link #UNKNOWN}. */
  public static long fingerprintOf(byte[] bytes, int from, int length) {
    boolean isPack = PackCodec.isPack(bytes, from, length);
    ByteReader head = RowCodec.headOf(bytes, from, length);
    RowCodec.readMint(head);
    int at = head.position();
    if (!isPack && (length > MAX_PLAIN_BYTES || RowCodec.hasElementContext(head))) {
      return UNKNOWN;
    }
    long hash = Hashing.xxh3_64().hashBytesToLong(bytes, at, from + length - at);
    return hash << KIND_BITS | (isPack ? OF_PACK : OF_PLAIN_ROW);
  }

  public static boolean isOfPack(long fingerprint) {
    return (fingerprint & OF_PACK) != 0;
  }

  public long fingerprint() {
    return fingerprint;
  }

  /** Not to be changed. */
  public byte[] bytes() {
    return bytes;
  }

  /** Whether a stored record is this one, with the same local fields. */
  public boolean matches(byte[] other, int from, int length) {
    return Arrays.equals(bytes, 0, bytes.length, other, from, from + length);
  }

  public Pack pack() {
    if (pack == null) {
      pack =
          isOfPack(fingerprint)
              ? PackCodec.decode(bytes, 0, bytes.length)
              : new Pack(RowCodec.decode(bytes), List.of());
    }
    return pack;
  }

  /** Not to be changed. */
  public ElementIndex index() {
    if (index == null) {
      index = ElementIndex.of(pack(), 0, Pages.over(number -> null));
    }
    return index;
  }

  /** The same pack with another node's local fields. */
  PackRecord withMint(StoredRow.@Nullable Mint mint) {
    StoredRow own = pack().head();
    if (Objects.equals(mint, own.mint())) {
      return this;
    }
    return new PackRecord(
        RowCodec.packWithMint(bytes, mint),
        fingerprint,
        new Pack(new StoredRow(own.row(), mint), pack().entries()));
  }
}
