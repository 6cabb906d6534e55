package io.cartwheel.cluster.message;

import io.cartwheel.cluster.message.ExchangeMessages.LargeRow;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StringPatch;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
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

  /**
   * The key; twice the length of the element, plus 1 if the number of a database other than 0
   * follows; that number; the element. A key of database 0 pays one byte for the last three.
   */
  static ByteWriter entry(ByteWriter out, EntryId entry) {
    boolean hasDatabase = entry.database() != 0;
    out.writeBytes(entry.key()).writeVarint(2L * entry.element().length + (hasDatabase ? 1 : 0));
    if (hasDatabase) {
      out.writeVarint(entry.database());
    }
    return out.writeRaw(entry.element());
  }

  static EntryId entry(ByteReader in) {
    byte[] name = in.readBytes();
    int rest = in.readVarint(Integer.MAX_VALUE);
    boolean hasDatabase = rest % 2 == 1;
    int database = hasDatabase ? in.readVarint(Database.SYSTEM) : 0;
    if (hasDatabase && database == 0) {
      throw new MalformedException("the number of database 0 spelled out");
    }
    Key key = new Key(database, name);
    return rest / 2 == 0 ? key : ElementId.of(key, in.readRaw(rest / 2));
  }

  static Key key(ByteReader in) {
    if (entry(in) instanceof Key key) {
      return key;
    }
    throw new MalformedException("an element in place of a key");
  }

  /** The number of a database, or {@link Database#ALL}. */
  static void databaseOrAll(ByteWriter out, int database) {
    out.writeVarint(database - Database.ALL);
  }

  static int databaseOrAll(ByteReader in) {
    return in.readVarint(Database.SYSTEM - Database.ALL) + Database.ALL;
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

  /** Writes whether the row has a patch, and then that. */
  static void patch(ByteWriter out, KeyedRow row) {
    StringPatch patch = row.patch();
    out.writeBoolean(patch != null);
    if (patch != null) {
      patch.write(out);
    }
  }

  /** The row with what {@link #patch} has written for it. */
  static KeyedRow patched(ByteReader in, KeyedRow bare) {
    if (!in.readBoolean()) {
      return bare;
    }
    Row row = bare.row();
    if (!(bare.entry() instanceof Key) || row.count() != 1 || row.isWhole()) {
      throw new MalformedException("a patch for " + row);
    }
    return new KeyedRow(bare.entry(), row, StringPatch.read(in));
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

  static ByteWriter texts(ByteWriter out, SortedMap<String, String> byName) {
    return out.writeList(
        List.copyOf(byName.entrySet()),
        (to, text) -> to.writeString(text.getKey()).writeString(text.getValue()));
  }

  static SortedMap<String, String> texts(ByteReader in) {
    SortedMap<String, String> byName = new TreeMap<>();
    in.readList(from -> Map.entry(from.readString(), from.readString()))
        .forEach(text -> byName.put(text.getKey(), text.getValue()));
    return byName;
  }
}
