package io.cartwheel.resp.rdb;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Encodes one value in its plainest {@link RdbType}: every Redis reads that, and packs it itself.
 * The format wants the type and the count before the elements, so these are spooled until the end.
 */
final class ValueWriter implements Closeable {
  private final ValueKind kind;
  private final @Nullable ModuleCodec module;
  private final Spool elements;
  private final StreamTrailer trailer = new StreamTrailer();
  private long count;
  private long leastExpiryMillis = Long.MAX_VALUE;

  /**
   * @param spoolDirectory as for {@link Spool}
   */
  ValueWriter(ValueKind kind, @Nullable Path spoolDirectory) {
    this.kind = kind;
    this.module = kind.moduleCodec();
    this.elements = new Spool(spoolDirectory);
  }

  void addAll(Parts parts) throws IOException {
    for (Part part = parts.next(); part != null; part = parts.next()) {
      add(part);
    }
  }

  private void add(Part part) throws IOException {
    RdbOutput out = elements.output();
    if (module != null) {
      module.write(part, out);
      count++;
      return;
    }
    switch (part) {
      case Part.Text text -> out.string(text.bytes());
      case Part.Scored scored ->
          out.string(scored.member()).signed(Double.doubleToLongBits(scored.score()), Long.BYTES);
      case Part.Field field -> {
        // The final form depends on whether any field expires: see writeFields.
        out.length(field.expiryMillis()).string(field.name()).string(field.value());
        if (field.expiryMillis() != Part.NO_EXPIRY) {
          leastExpiryMillis = Math.min(leastExpiryMillis, field.expiryMillis());
        }
      }
      case Part.Entries node -> {
        StreamNode.write(node.entries(), out);
        trailer.add(part);
      }
      case Part.OfStream _, Part.OfFilter _, Part.Unsupported _ -> {
        trailer.add(part);
        return;
      }
    }
    count++;
  }

  /** Whether Redis would have no such key. Only a stream can exist without elements. */
  boolean isEmpty() {
    return count == 0 && !trailer.hasTotals();
  }

  RdbType type() {
    return switch (kind) {
      case STRING -> RdbType.STRING;
      case LIST -> RdbType.LIST;
      case SET -> RdbType.SET;
      case ZSET -> RdbType.ZSET;
      case HASH -> leastExpiryMillis == Long.MAX_VALUE ? RdbType.HASH : RdbType.EXPIRING_HASH;
      case STREAM -> RdbType.STREAM_2;
      case OTHER -> throw new IllegalStateException("a type that has no encoding here");
      default -> RdbType.MODULE;
    };
  }

  /** Writes the value without its type; to be called once. */
  void writeTo(OutputStream out) throws IOException {
    RdbOutput head = new RdbOutput();
    if (type() == RdbType.EXPIRING_HASH) {
      head.signed(leastExpiryMillis, Long.BYTES);
    }
    if (module != null) {
      head.length(ModuleData.idOf(kind.text(), module.writtenEncoding()));
    } else if (kind != ValueKind.STRING) {
      head.length(count);
    }
    head.drainTo(out);
    if (kind == ValueKind.HASH) {
      writeFields(out);
    } else {
      elements.input().transferTo(out);
    }
    if (kind == ValueKind.STREAM) {
      trailer.encode().drainTo(out);
    } else if (module != null) {
      out.write(ModuleData.END);
    }
  }

  private void writeFields(OutputStream out) throws IOException {
    RdbInput in = elements.decoder();
    RdbOutput field = new RdbOutput();
    for (long i = 0; i < count; i++) {
      long expiryMillis = in.length();
      if (type() == RdbType.EXPIRING_HASH) {
        field.length(expiryMillis == Part.NO_EXPIRY ? 0 : expiryMillis - leastExpiryMillis + 1);
      }
      field.string(in.string()).string(in.string()).drainTo(out);
    }
  }

  @Override
  public void close() throws IOException {
    elements.close();
  }
}
