package io.cartwheel.cluster.message;

import io.cartwheel.cluster.message.Message.KeyedRow;
import io.cartwheel.cluster.message.Message.LargeRow;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Place;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.RowCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The binary form of the fields that several messages share. */
final class Fields {
  private static final int LEAST_ENTRY_BYTES = 2;
  private static final int LEAST_KEYED_ROW_BYTES = LEAST_ENTRY_BYTES + 2;
  private static final int LEAST_LARGE_ROW_BYTES = LEAST_ENTRY_BYTES + Long.BYTES;

  private Fields() {}

  static void request(ByteWriter out, Message.Request request) {
    out.writeLong(request.id()).writeVarint(request.partition()).writeVarint(request.epoch());
  }

  static <T> void list(ByteWriter out, List<T> items, BiConsumer<ByteWriter, T> item) {
    out.writeVarint(items.size());
    for (int i = 0; i < items.size(); i++) {
      item.accept(out, items.get(i));
    }
  }

  static <T> List<T> list(ByteReader in, Function<ByteReader, T> item) {
    int count = in.readCount(1);
    if (count <= 1) {
      return count == 0 ? List.of() : List.of(item.apply(in));
    }
    List<T> items = new ArrayList<>();
    for (int left = count; left > 0; left--) {
      items.add(item.apply(in));
    }
    return List.copyOf(items);
  }

  static int partition(ByteReader in) {
    return in.readVarint(Position.SLOTS - 1);
  }

  static void partitions(ByteWriter out, List<Integer> partitions) {
    out.writeVarint(partitions.size());
    partitions.forEach(out::writeVarint);
  }

  static List<Integer> partitions(ByteReader in) {
    return list(in, Fields::partition);
  }

  static void longs(ByteWriter out, List<Long> longs) {
    out.writeVarint(longs.size());
    longs.forEach(out::writeLong);
  }

  static List<Long> longs(ByteReader in) {
    int count = in.readCount(Long.BYTES);
    List<Long> longs = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      longs.add(in.readLong());
    }
    return List.copyOf(longs);
  }

  /** A key's own entry pays one byte for having no element. */
  static void entry(ByteWriter out, EntryId entry) {
    out.writeBytes(entry.key()).writeBytes(entry.element());
  }

  static EntryId entry(ByteReader in) {
    byte[] key = in.readBytes();
    int elementBytes = in.readCount(1);
    return elementBytes == 0 ? new Key(key) : new ElementId(key, in.readRaw(elementBytes));
  }

  static void entries(ByteWriter out, List<? extends EntryId> entries) {
    out.writeVarint(entries.size());
    for (int i = 0; i < entries.size(); i++) {
      entry(out, entries.get(i));
    }
  }

  static List<EntryId> entries(ByteReader in) {
    int count = in.readCount(LEAST_ENTRY_BYTES);
    if (count == 1) {
      return List.of(entry(in));
    }
    List<EntryId> entries = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      entries.add(entry(in));
    }
    return List.copyOf(entries);
  }

  static void place(ByteWriter out, Place place) {
    out.writeBytes(place.bytes());
  }

  static Place place(ByteReader in) {
    byte[] bytes = in.readBytes();
    if (bytes.length < Long.BYTES) {
      throw new MalformedException("a place of " + bytes.length + " bytes");
    }
    return new Place(bytes);
  }

  static void rows(ByteWriter out, List<KeyedRow> rows) {
    out.writeVarint(rows.size());
    for (KeyedRow row : rows) {
      entry(out, row.entry());
      RowCodec.write(out, row.row());
    }
  }

  static List<KeyedRow> rows(ByteReader in) {
    int count = in.readCount(LEAST_KEYED_ROW_BYTES);
    if (count == 1) {
      return List.of(new KeyedRow(entry(in), RowCodec.read(in)));
    }
    List<KeyedRow> rows = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      rows.add(new KeyedRow(entry(in), RowCodec.read(in)));
    }
    return List.copyOf(rows);
  }

  static void largeRows(ByteWriter out, List<LargeRow> rows) {
    out.writeVarint(rows.size());
    for (LargeRow row : rows) {
      entry(out, row.entry());
      out.writeLong(row.bytes());
    }
  }

  static List<LargeRow> largeRows(ByteReader in) {
    int count = in.readCount(LEAST_LARGE_ROW_BYTES);
    List<LargeRow> rows = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      rows.add(new LargeRow(entry(in), in.readLong()));
    }
    return List.copyOf(rows);
  }

  static void names(ByteWriter out, List<NodeName> names) {
    out.writeVarint(names.size());
    for (int i = 0; i < names.size(); i++) {
      RingCodec.writeName(out, names.get(i));
    }
  }

  static List<NodeName> names(ByteReader in) {
    int count = in.readCount(1);
    if (count == 0) {
      return List.of();
    }
    List<NodeName> names = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      names.add(RingCodec.readName(in));
    }
    return List.copyOf(names);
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
