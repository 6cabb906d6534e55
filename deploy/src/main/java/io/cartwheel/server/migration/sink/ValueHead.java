package io.cartwheel.server.migration.sink;

import io.cartwheel.resp.command.type.CollectionType;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.rdb.DumpPayload;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.ValueKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A key with as much of its value as one atomic command can write.
 *
 * @param parts empty if the source has no such key
 * @param isWhole whether that is all of the value
 * @param maxValueBytes the longest argument that the target takes
 */
record ValueHead(
    RdbRecord.Key key,
    List<Part> parts,
    long bytes,
    int elements,
    boolean isWhole,
    int maxValueBytes) {
  /** Cartwheel restores up to 30,000 elements atomically. */
  static final int MAX_ELEMENTS = 16_384;

  private static final int MAX_BYTES = 1 << 20;

  /** What a part may take in a payload beside its data. */
  private static final int PART_OVERHEAD_BYTES = 24;

  static ValueHead read(RdbRecord.Key key, int maxValueBytes) throws IOException {
    List<Part> parts = new ArrayList<>();
    long bytes = key.name().length;
    int elements = 0;
    for (Part part = key.value().next(); part != null; part = key.value().next()) {
      parts.add(part);
      bytes += part.sizeBytes() + PART_OVERHEAD_BYTES;
      elements += elementsOf(part);
      if (DataTypes.of(key.kind()) instanceof CollectionType
          && (elements > MAX_ELEMENTS || bytes > Math.min(MAX_BYTES, maxValueBytes / 2))) {
        return new ValueHead(key, parts, bytes, elements, false, maxValueBytes);
      }
    }
    return new ValueHead(key, parts, bytes, elements, true, maxValueBytes);
  }

  static int elementsOf(Part part) {
    return part instanceof Part.Entries node ? node.entries().size() : 1;
  }

  /** The head, and then the rest. */
  Parts wholeValue() {
    return isWhole ? Parts.of(parts) : Parts.of(parts).followedBy(key.value());
  }

  RdbRecord.Key wholeKey() {
    return key.withValue(wholeValue());
  }

  /** The same value under another name, and without the key's expiry. */
  ValueHead renamed(byte[] name) {
    RdbRecord.Key other =
        new RdbRecord.Key(key.database(), name, Part.NO_EXPIRY, key.kind(), key.value());
    return new ValueHead(other, parts, bytes, elements, isWhole, maxValueBytes);
  }

  /** The DEL, SET or RESTORE that writes a whole value. */
  List<Object> command(boolean overwrites) {
    List<Object> words = new ArrayList<>();
    if (parts.isEmpty()) {
      Collections.addAll(words, "DEL", key.name());
    } else if (key.kind() == ValueKind.STRING) {
      Collections.addAll(words, "SET", key.name(), ((Part.Text) parts.get(0)).bytes());
      words.addAll(overwrites ? List.of() : List.of("NX"));
      if (key.expiryMillis() != Part.NO_EXPIRY) {
        Collections.addAll(words, "PXAT", key.expiryMillis());
      }
    } else {
      byte[] payload = DumpPayload.encode(key.kind(), parts);
      Collections.addAll(words, "RESTORE", key.name(), key.expiryMillis(), payload, "ABSTTL");
      words.addAll(overwrites ? List.of("REPLACE") : List.of());
    }
    return words;
  }
}
