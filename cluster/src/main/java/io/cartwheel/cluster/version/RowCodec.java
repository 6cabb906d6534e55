package io.cartwheel.cluster.version;

import io.cartwheel.cluster.format.DataFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The binary form of rows, the same on disk and between nodes. What it reads is either malformed or
 * a valid row in every respect: entries and siblings in order, every sibling covered by the
 * context.
 *
 * <pre>
 * vector  = count, then for each entry: actor (8 bytes), counter (varint), time (8 bytes)
 * row     = vector, count, then for each sibling:
 *           index of its actor in the vector (varint), flags (1 byte), type (1 byte),
 *           [LAST unset: counter (varint), time (8 bytes)] [EXPIRES: ms (8 bytes)],
 *           request (8 bytes, varint), [form VALUE: length (varint), bytes],
 *           [IMPORTED: mark (4 bytes)], [DERIVED: see {@link Derivation}],
 *           [COUNTED: tally, see {@link TallyCodec}]
 * head    = 0, 1 (no row begins so), element context, row: in place of a row that has one
 * stored  = format (1 byte), local flags (1 byte),
 *           [MINT: actor (8 bytes), counter (varint), process (8 bytes)], row
 * </pre>
 */
public final class RowCodec {
  /** The first byte of a stored row. */
  public static final int STORED_FORMAT = DataFormat.ROW.only();

  /** The first byte of a record that has a head as a stored row, and then packed elements. */
  public static final int PACKED_FORMAT = DataFormat.PACKED_COLLECTION.only();

  private static final int FORM_MASK = 0x03;
  private static final int EXPIRES = 0x04;
  private static final int READ_MODIFY_WRITE = 0x08;

  /** The sibling is the last dot that the context knows of its actor, and has the same time. */
  private static final int LAST = 0x10;

  private static final int COUNTED = 0x20;
  private static final int IMPORTED = 0x40;

  /** From cluster version 2 on. */
  private static final int DERIVED = 0x80;

  private static final int LOCAL_MINT = 0x01;
  private static final int LOCAL_FLAGS = LOCAL_MINT;

  /** The most bytes that a stored row has before the row itself. */
  private static final int LOCAL_BYTES = 27;

  private static final int LEAST_ENTRY_BYTES = 17;
  private static final int LEAST_SIBLING_BYTES = 12;

  /** Forms, by the number under which they are stored: never to be reordered. */
  private static final List<Sibling.Form> FORMS =
      List.of(
          Sibling.Form.OMITTED, Sibling.Form.VALUE, Sibling.Form.STRIPPED, Sibling.Form.TOMBSTONE);

  private static final int VALUE_FORM = FORMS.indexOf(Sibling.Form.VALUE);

  private RowCodec() {}

  /**
   * A row with this node's own fields, for the disk.
   *
   * @throws IllegalArgumentException if a value was left out of the row: such a row must not be
   *     stored
   */
  public static byte[] encode(StoredRow stored) {
    ByteWriter out = new ByteWriter(sizeHint(stored.row()));
    write(out, stored);
    return out.toByteArray();
  }

  /** The same, appended to what the writer holds. */
  public static void write(ByteWriter out, StoredRow stored) {
    if (!stored.row().isWhole()) {
      throw new IllegalArgumentException("a row to be stored without all values: " + stored.row());
    }
    writeVersions(out, stored);
  }

  /** The same for a row whose values may have been left out, not for the disk. */
  public static void writeVersions(ByteWriter out, StoredRow stored) {
    writeMint(out, stored.mint());
    write(out, stored.row());
  }

  private static void writeMint(ByteWriter out, StoredRow.@Nullable Mint mint) {
    out.writeByte(STORED_FORMAT).writeByte(mint == null ? 0 : LOCAL_MINT);
    if (mint != null) {
      out.writeLong(mint.actor()).writeVarint(mint.counter()).writeLong(mint.process());
    }
  }

  /** Copies the record of a packed collection with other local fields, without decoding it. */
  public static byte[] packWithMint(byte[] pack, StoredRow.@Nullable Mint mint) {
    ByteReader head = headOf(pack, 0, pack.length);
    readMint(head);
    ByteWriter local = new ByteWriter(LOCAL_BYTES);
    writeMint(local, mint);
    int headBytes = local.size() + head.remaining();
    int sharedBytes = pack.length - head.position();
    return new ByteWriter(1 + ByteWriter.sizeOfBytes(headBytes) + sharedBytes - head.remaining())
        .writeByte(PACKED_FORMAT)
        .writeVarint(headBytes)
        .writeRaw(local.buffer(), 0, local.size())
        .writeRaw(pack, head.position(), sharedBytes)
        .finish();
  }

  /**
   * The row in a record; of a packed collection, its head.
   *
   * @throws MalformedException if the bytes are not a stored row of a known format
   */
  public static StoredRow decode(byte[] bytes) {
    return decode(bytes, 0, bytes.length);
  }

  /** The same for {@code length} bytes from {@code from}; the array may change afterwards. */
  public static StoredRow decode(byte[] bytes, int from, int length) {
    StoredRow stored = decode(bytes, from, length, true);
    if (!stored.row().isWhole()) {
      throw new MalformedException("a stored row without all of its values");
    }
    return stored;
  }

  /** The same, without the values, whether they are there or not. */
  public static StoredRow decodeVersions(byte[] bytes, int from, int length) {
    return decode(bytes, from, length, false);
  }

  private static StoredRow decode(byte[] bytes, int from, int length, boolean withValues) {
    ByteReader in = headOf(bytes, from, length);
    StoredRow.Mint mint = readMint(in);
    Row row = read(in, withValues);
    in.expectEnd();
    return new StoredRow(row, mint);
  }

  /** A reader of the stored row in a record; of a packed collection, of its head. */
  public static ByteReader headOf(byte[] bytes, int from, int length) {
    ByteReader in = new ByteReader(bytes, from, length);
    return in.skipIf(PACKED_FORMAT) ? in.part(in.readCount(1)) : in;
  }

  /** Reads the local fields of a stored row; the row itself follows. */
  public static StoredRow.@Nullable Mint readMint(ByteReader in) {
    int format = in.readByte();
    if (format != STORED_FORMAT) {
      throw new MalformedException("a stored row of format " + format);
    }
    int flags = in.readByte();
    if ((flags & ~LOCAL_FLAGS) != 0) {
      throw new MalformedException("local flags " + flags);
    }
    return (flags & LOCAL_MINT) == 0
        ? null
        : new StoredRow.Mint(in.readLong(), counter(in), in.readLong());
  }

  /** Reads just enough of a row to tell whether it has an element context. */
  public static boolean hasElementContext(ByteReader in) {
    return in.skipIf(0) && in.skipIf(1);
  }

  public static void write(ByteWriter out, Row row) {
    if (!row.elements().isEmpty()) {
      row.elements().write(out.writeByte(0).writeByte(1));
    }
    VersionVector context = row.context();
    writeVector(out, context);
    out.writeVarint(row.count());
    for (int i = 0; i < row.count(); i++) {
      writeSibling(out, row.sibling(i), context);
    }
  }

  /**
   * @throws MalformedException if the bytes are not a row
   */
  public static Row read(ByteReader in) {
    return read(in, true);
  }

  private static Row read(ByteReader in, boolean withValues) {
    VersionVector context = readVector(in);
    if (!context.isEmpty() || !in.skipIf(1)) {
      return readSiblings(in, context, withValues);
    }
    ElementContext elements = ElementContext.read(in);
    Row head = readSiblings(in, readVector(in), withValues);
    if (elements.isEmpty() || head.isEmpty()) {
      throw new MalformedException("an empty head");
    }
    return head.knowing(elements);
  }

  private static Row readSiblings(ByteReader in, VersionVector context, boolean withValues) {
    int count = in.readCount(LEAST_SIBLING_BYTES);
    if (count == 1) {
      return new Row(context, readSibling(in, context, withValues));
    }
    Sibling[] siblings = new Sibling[count];
    for (int i = 0; i < count; i++) {
      siblings[i] = readSibling(in, context, withValues);
      if (i > 0 && siblings[i - 1].compareDots(siblings[i]) >= 0) {
        throw new MalformedException("siblings out of order");
      }
    }
    return context.isEmpty() ? Row.EMPTY : Row.of(context, siblings, count);
  }

  public static void writeVector(ByteWriter out, VersionVector vector) {
    out.writeVarint(vector.size());
    for (int i = 0; i < vector.size(); i++) {
      out.writeLong(vector.actorAt(i));
      out.writeVarint(vector.counterAt(i));
      out.writeLong(vector.timeAt(i));
    }
  }

  /**
   * @throws MalformedException if the bytes are not a vector
   */
  public static VersionVector readVector(ByteReader in) {
    int count = in.readCount(LEAST_ENTRY_BYTES);
    if (count == 1) {
      return VersionVector.of(in.readLong(), counter(in), time(in));
    }
    VersionVector.Builder vector = new VersionVector.Builder(count);
    for (int i = 0; i < count; i++) {
      long actor = in.readLong();
      if (i > 0 && Long.compareUnsigned(vector.lastActor(), actor) >= 0) {
        throw new MalformedException("actors out of order");
      }
      vector.add(actor, counter(in), time(in));
    }
    return vector.build();
  }

  private static void writeSibling(ByteWriter out, Sibling sibling, VersionVector context) {
    int index = context.indexOf(sibling.actor());
    if (index < 0 || context.counterAt(index) < sibling.counter()) {
      throw new IllegalArgumentException(context + " does not cover " + sibling);
    }
    boolean last =
        context.counterAt(index) == sibling.counter() && context.timeAt(index) == sibling.time();
    boolean expires = sibling.expiryMillis() != Sibling.NO_EXPIRY;
    boolean isImported = sibling.importMark() != Sibling.NOT_IMPORTED;
    Tally tally = sibling.tally();
    Derivation derivation = sibling.derivation();
    out.writeVarint(index);
    out.writeByte(
        numberOf(sibling.form())
            | (expires ? EXPIRES : 0)
            | (sibling.readModifyWrite() ? READ_MODIFY_WRITE : 0)
            | (last ? LAST : 0)
            | (tally != null ? COUNTED : 0)
            | (derivation != null ? DERIVED : 0)
            | (isImported ? IMPORTED : 0));
    out.writeByte(sibling.type());
    if (!last) {
      out.writeVarint(sibling.counter()).writeLong(sibling.time());
    }
    if (expires) {
      out.writeLong(sibling.expiryMillis());
    }
    out.writeLong(sibling.requestProcess()).writeVarint(sibling.requestSequence());
    if (sibling.hasBlocks()) {
      sibling.blocks().writeTo(out.writeVarint(sibling.valueBytes()));
    } else if (sibling.form() == Sibling.Form.VALUE) {
      out.writeBytes(sibling.value());
    }
    if (isImported) {
      out.writeInt(sibling.importMark());
    }
    if (derivation != null) {
      derivation.write(out);
    }
    if (tally != null) {
      TallyCodec.write(out, tally);
    }
  }

  private static int numberOf(Sibling.Form form) {
    return form == Sibling.Form.VALUE ? VALUE_FORM : FORMS.indexOf(form);
  }

  private static Sibling readSibling(ByteReader in, VersionVector context, boolean withValues) {
    int index = in.readVarint(context.size() - 1);
    int flags = in.readByte();

    byte type = (byte) in.readByte();
    boolean last = (flags & LAST) != 0;
    long counter = last ? context.counterAt(index) : counter(in);
    if (counter > context.counterAt(index)) {
      throw new MalformedException("a sibling that its context does not cover");
    }
    long time = last ? context.timeAt(index) : time(in);
    long expiryMillis = (flags & EXPIRES) != 0 ? in.readLong() : Sibling.NO_EXPIRY;
    if ((flags & EXPIRES) != 0 && expiryMillis == Sibling.NO_EXPIRY) {
      throw new MalformedException("an expiry of none");
    }
    long requestProcess = in.readLong();
    long requestSequence = in.readVarint();
    Sibling.Form form = FORMS.get(flags & FORM_MASK);
    boolean isCounted = (flags & COUNTED) != 0;
    if (isCounted && form != Sibling.Form.VALUE) {
      throw new MalformedException("a tally without a value");
    }
    int omittedBytes = 0;
    if (form == Sibling.Form.VALUE && !withValues && !Sibling.isCollection(type)) {
      omittedBytes = in.readCount(1);
      in.skip(omittedBytes);
      form = Sibling.Form.OMITTED;
    }
    Sibling sibling =
        new Sibling(
            context.actorAt(index),
            counter,
            time,
            expiryMillis,
            type,
            form,
            form == Sibling.Form.VALUE ? in.readBytes() : null,
            omittedBytes,
            requestProcess,
            requestSequence,
            (flags & READ_MODIFY_WRITE) != 0);
    if ((flags & IMPORTED) != 0) {
      sibling = sibling.marked(in.readInt());
      if (sibling.importMark() == Sibling.NOT_IMPORTED) {
        throw new MalformedException("an import mark of none");
      }
    }
    if ((flags & DERIVED) != 0) {
      sibling = sibling.derived(Derivation.read(in));
    }
    if (isCounted && form == Sibling.Form.OMITTED) {
      TallyCodec.skip(in);
      return sibling;
    }
    return isCounted ? sibling.with(TallyCodec.read(in)) : sibling;
  }

  private static long counter(ByteReader in) {
    long counter = in.readVarint();
    if (counter == 0) {
      throw new MalformedException("a counter of 0");
    }
    return counter;
  }

  private static long time(ByteReader in) {
    long time = in.readLong();
    if (time < 0) {
      throw new MalformedException("a hybrid time of " + time);
    }
    return time;
  }

  private static int sizeHint(Row row) {
    return (int) Math.min(LOCAL_BYTES + row.sizeBytes(), Integer.MAX_VALUE - 8);
  }
}
