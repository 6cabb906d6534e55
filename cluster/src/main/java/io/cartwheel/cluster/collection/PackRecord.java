package io.cartwheel.cluster.collection;

import com.dynatrace.hash4j.hashing.Hashing;
import io.cartwheel.cluster.collection.tree.Pages;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StoredRow;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A record that holds all rows of its key: a pack, or a short row of a key that has never had
 * elements. It is encoded or decoded on first use, and never changes. For one thread.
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

  /** About what the objects of a decoded element take. */
  private static final int ENTRY_OVERHEAD_BYTES = 240;

  private static final byte[] ABSENT = RowCodec.encode(StoredRow.ABSENT);

  /** The fingerprint of a key without any row. */
  static final long OF_ABSENT_KEY = fingerprintOf(ABSENT, 0, ABSENT.length);

  private final StoredRow head;
  private final int sizeBytes;

  // At least one of these two is set.
  private byte @Nullable [] bytes;
  private @Nullable Pack pack;

  private long fingerprint = UNKNOWN;
  private @Nullable ElementIndex index;

  private PackRecord(StoredRow head, byte[] bytes, long fingerprint, @Nullable Pack pack) {
    this.head = head;
    this.sizeBytes = bytes.length;
    this.bytes = bytes;
    this.fingerprint = fingerprint;
    this.pack = pack;
  }

  private PackRecord(Pack pack) {
    this.head = pack.head();
    this.sizeBytes = HEAD_BYTES + ELEMENT_BYTES * pack.entries().size() + (int) pack.contentBytes();
    this.pack = pack;
  }

  public static PackRecord of(Pack pack) {
    return new PackRecord(pack);
  }

  /**
   * Takes over the bytes of a peer's pack, and decodes only its head.
   *
   * @throws MalformedException if they do not begin like a pack
   */
  static PackRecord received(byte[] bytes) {
    StoredRow head = RowCodec.decode(bytes);
    if (!PackCodec.isPack(bytes, 0, bytes.length) || head.row().elements().isEmpty()) {
      throw new MalformedException("a record that is no pack");
    }
    return new PackRecord(head, bytes, UNKNOWN, null);
  }

  /**
   * Takes over the bytes of a stored pack, without its node's own fields, and decodes all of it.
   *
   * @throws MalformedException if they are not a pack
   */
  public static PackRecord adopt(byte[] bytes) {
    Pack pack = PackCodec.decode(bytes, 0, bytes.length);
    if (pack.head().row().elements().isEmpty()) {
      throw new MalformedException("a record that is no pack");
    }
    return new PackRecord(pack.head(), bytes, UNKNOWN, pack).withMint(null);
  }

  /** Copies and decodes a stored record; null if it has no fingerprint. */
  public static @Nullable PackRecord copyOf(byte[] bytes, int from, int length) {
    long fingerprint = fingerprintOf(bytes, from, length);
    if (fingerprint == UNKNOWN) {
      return null;
    }
    Pack pack =
        isOfPack(fingerprint)
            ? PackCodec.decode(bytes, from, length)
            : new Pack(RowCodec.decode(bytes, from, length), List.of());
    return new PackRecord(
        pack.head(), Arrays.copyOfRange(bytes, from, from + length), fingerprint, pack);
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
    if (fingerprint == UNKNOWN) {
      fingerprint = fingerprintOf(bytes(), 0, bytes().length);
    }
    return fingerprint;
  }

  public StoredRow head() {
    return head;
  }

  /** About the length of its {@link #bytes}. */
  public int sizeBytes() {
    return sizeBytes;
  }

  /** About what it takes on the heap, once it is both encoded and decoded. */
  public long heapBytes() {
    return 2L * sizeBytes + (long) ENTRY_OVERHEAD_BYTES * pack().entries().size();
  }

  /** Not to be changed. */
  public byte[] bytes() {
    if (bytes == null) {
      ByteWriter out = new ByteWriter(sizeBytes);
      PackCodec.write(out, Objects.requireNonNull(pack));
      bytes = out.finish();
    }
    return bytes;
  }

  /** Whether a stored record is this one, with the same local fields. */
  public boolean matches(byte[] other, int from, int length) {
    return Arrays.equals(bytes(), 0, bytes().length, other, from, from + length);
  }

  public boolean isDecoded() {
    return pack != null;
  }

  public Pack pack() {
    if (pack == null) {
      pack = PackCodec.decode(bytes(), 0, bytes().length);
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
    if (Objects.equals(mint, head.mint())) {
      return this;
    }
    StoredRow own = new StoredRow(head.row(), mint);
    return new PackRecord(
        own,
        RowCodec.packWithMint(bytes(), mint),
        fingerprint,
        pack == null ? null : new Pack(own, pack.entries()));
  }
}
