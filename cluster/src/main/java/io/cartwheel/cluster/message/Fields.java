package io.cartwheel.cluster.message;

import io.cartwheel.cluster.message.Message.KeyedRow;
import io.cartwheel.cluster.message.Message.LargeRow;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.RowCodec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The binary form of the fields that several messages share. */
final class Fields {

  private Fields() {}

  static void request(ByteWriter out, Message.Request request) {
    out.writeLong(request.id()).writeVarint(request.partition()).writeVarint(request.epoch());
  }

  static int partition(ByteReader in) {
    return in.readVarint(Position.SLOTS - 1);
  }

  static void partitions(ByteWriter out, List<Integer> partitions) {
    out.writeList(partitions, (to, partition) -> to.writeVarint(partition));
  }

  static List<Integer> partitions(ByteReader in) {
    return in.readList(Fields::partition);
  }

  static void longs(ByteWriter out, List<Long> longs) {
    out.writeList(longs, ByteWriter::writeLong);
  }

  static List<Long> longs(ByteReader in) {
    return in.readList(ByteReader::readLong);
  }

  /** A key's own entry pays one byte for having no element. */
  static ByteWriter entry(ByteWriter out, EntryId entry) {
    return out.writeBytes(entry.key()).writeBytes(entry.element());
  }

  static EntryId entry(ByteReader in) {
    byte[] key = in.readBytes();
    int elementBytes = in.readCount(1);
    return elementBytes == 0 ? new Key(key) : new ElementId(key, in.readRaw(elementBytes));
  }

  static void entries(ByteWriter out, List<? extends EntryId> entries) {
    out.writeList(entries, Fields::entry);
  }

  static List<EntryId> entries(ByteReader in) {
    return in.readList(Fields::entry);
  }

  static void place(ByteWriter out, StorageKey place) {
    out.writeBytes(place.bytes());
  }

  static StorageKey place(ByteReader in) {
    byte[] bytes = in.readBytes();
    if (bytes.length < Long.BYTES) {
      throw new MalformedException("a place of " + bytes.length + " bytes");
    }
    return new StorageKey(bytes);
  }

  static void rows(ByteWriter out, List<KeyedRow> rows) {
    out.writeList(rows, (to, row) -> RowCodec.write(entry(to, row.entry()), row.row()));
  }

  static List<KeyedRow> rows(ByteReader in) {
    return in.readList(row -> new KeyedRow(entry(row), RowCodec.read(row)));
  }

  static void largeRows(ByteWriter out, List<LargeRow> rows) {
    out.writeList(rows, (to, row) -> entry(to, row.entry()).writeLong(row.bytes()));
  }

  static List<LargeRow> largeRows(ByteReader in) {
    return in.readList(row -> new LargeRow(entry(row), row.readLong()));
  }

  static void names(ByteWriter out, List<NodeName> names) {
    out.writeList(names, RingCodec::writeName);
  }

  static List<NodeName> names(ByteReader in) {
    return in.readList(RingCodec::readName);
  }

  static void nullableName(ByteWriter out, @Nullable NodeName name) {
    out.writeBoolean(name != null);
    if (name != null) {
      RingCodec.writeName(out, name);
    }
  }

  static @Nullable NodeName nullableName(ByteReader in) {
    return in.readBoolean() ? RingCodec.readName(in) : null;
  }
}
