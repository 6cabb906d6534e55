package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.cluster.version.VersionVector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The stored form of a {@link Pack}. {@link RowCodec#decode} reads the head of such a record and
 * ignores the rest. Most elements hold one plain value that a writer known to the head has written,
 * so their versions are stored relative to the head's.
 *
 * <pre>
 * pack     = 2, length (varint), head as a stored row, elements up to the end
 * element  = 4 x naming + form (1 byte), length (varint), name, body
 * naming   = 0: the name is as in a row key; else 1 + its kind's code, and the client's name
 * body     = FULL:      length (varint), stored row
 *            OLDER:     index of its actor in the head's vector, distance of its counter and of its
 *                       time from that entry's (3 varints), length (varint), value
 *            WITH_HEAD: length (varint), value; it has the dot of the head's first sibling
 * </pre>
 */
public final class PackCodec {

  private static final int FULL = 0;
  private static final int OLDER = 1;
  private static final int WITH_HEAD = 2;
  private static final int FORM_BITS = 2;

  private PackCodec() {}

  /** Whether the record that begins here is a pack, and not a single row. */
  public static boolean isPack(byte[] bytes, int from, int length) {
    return length > 0 && bytes[from] == RowCodec.PACKED_FORMAT;
  }

  public static void write(ByteWriter out, Pack pack) {
    out.writeByte(RowCodec.PACKED_FORMAT).writeBytes(RowCodec.encode(pack.head()));
    for (Pack.Entry entry : pack.entries()) {
      write(out, entry, pack.head().row());
    }
  }

  private static void write(ByteWriter out, Pack.Entry entry, Row head) {
    int form = formOf(entry.row(), head);
    writeName(out, entry.name(), form);
    if (form == FULL) {
      out.writeBytes(RowCodec.encode(entry.row()));
      return;
    }
    Sibling only = entry.row().row().sibling(0);
    if (form == OLDER) {
      VersionVector known = head.context();
      int index = known.indexOf(only.actor());
      out.writeVarint(index)
          .writeVarint(known.counterAt(index) - only.counter())
          .writeVarint(known.timeAt(index) - only.time());
    }
    out.writeBytes(only.value());
  }

  private static int formOf(StoredRow stored, Row head) {
    Row row = stored.row();
    if (stored.mint() != null || row.count() != 1) {
      return FULL;
    }
    Sibling only = row.sibling(0);
    if (!Element.isLasting(only)
        || !head.context().covers(only)
        || only.time() > head.context().timeOf(only.actor())
        || !row.elements().isEmpty()
        || !hasOnly(row.context(), only)) {
      return FULL;
    }
    boolean isWithHead =
        head.count() > 0
            && head.sibling(0).compareDots(only) == 0
            && head.sibling(0).time() == only.time();
    return isWithHead ? WITH_HEAD : OLDER;
  }

  private static boolean hasOnly(VersionVector context, Sibling write) {
    return context.size() == 1
        && context.actorAt(0) == write.actor()
        && context.counterAt(0) == write.counter()
        && context.timeAt(0) == write.time();
  }

  /** Leaves out the hash that precedes a scattered name: it can be computed. */
  private static void writeName(ByteWriter out, byte[] stored, int form) {
    ElementKind kind = ElementKind.of(stored);
    if (kind != null && kind.isWellFormed(stored)) {
      int length = stored.length - kind.nameAt();
      out.writeByte((1 + kind.code()) << FORM_BITS | form)
          .writeVarint(length)
          .writeRaw(stored, kind.nameAt(), length);
    } else {
      out.writeByte(form).writeBytes(stored);
    }
  }

  /**
   * Reads {@code length} bytes from {@code from}; the array may change afterwards.
   *
   * @throws MalformedException if they are not a pack
   */
  public static Pack decode(byte[] bytes, int from, int length) {
    ByteReader in = new ByteReader(bytes, from, length);
    if (!in.skipIf(RowCodec.PACKED_FORMAT)) {
      throw new MalformedException("a record that is no pack");
    }
    StoredRow head = readRow(in);
    List<Pack.Entry> entries = new ArrayList<>();
    byte[] previous = Element.NO_VALUE;
    while (in.remaining() > 0) {
      int tag = in.readByte();
      byte[] name = readName(in, tag >>> FORM_BITS);
      if (Arrays.compareUnsigned(previous, name) >= 0) {
        throw new MalformedException("packed elements out of order");
      }
      entries.add(new Pack.Entry(name, readBody(in, tag & ((1 << FORM_BITS) - 1), head.row())));
      previous = name;
    }
    return new Pack(head, entries);
  }

  private static byte[] readName(ByteReader in, int naming) {
    if (naming > ElementKind.ALL.size()) {
      throw new MalformedException("a packed element of kind " + (naming - 1));
    }
    if (naming == 0) {
      return in.readBytes();
    }
    int length = in.readCount(1);
    byte[] stored = ElementKind.ALL.get(naming - 1).stored(in.array(), in.position(), length);
    in.skip(length);
    return stored;
  }

  private static StoredRow readBody(ByteReader in, int form, Row head) {
    if (form == FULL) {
      return readRow(in);
    }
    if (form == WITH_HEAD && head.count() > 0) {
      return plainRow(head.sibling(0).dot(), head.sibling(0).time(), in.readBytes());
    }
    if (form != OLDER) {
      throw new MalformedException("a packed element of form " + form);
    }
    VersionVector known = head.context();
    int index = in.readVarint(known.size() - 1);
    long counter = known.counterAt(index) - in.readVarint();
    long time = known.timeAt(index) - in.readVarint();
    if (counter < 1 || time < 0) {
      throw new MalformedException("a packed element from before its writer's first write");
    }
    return plainRow(new Dot(known.actorAt(index), counter), time, in.readBytes());
  }

  private static StoredRow plainRow(Dot dot, long time, byte[] value) {
    return new StoredRow(Row.of(Element.lasting(dot, time, value)), null);
  }

  private static StoredRow readRow(ByteReader in) {
    int length = in.readCount(1);
    StoredRow row = RowCodec.decode(in.array(), in.position(), length);
    in.skip(length);
    return row;
  }
}
