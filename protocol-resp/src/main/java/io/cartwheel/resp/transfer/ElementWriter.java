package io.cartwheel.resp.transfer;

import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import java.io.IOException;
import java.util.function.BiConsumer;

/** Writes a collection that has one part for each element. */
public final class ElementWriter implements PartWriter {
  private final Parts source;
  private final boolean isIdempotent;
  private final BiConsumer<Part, CommandBatch> append;

  private ElementWriter(Parts source, boolean isIdempotent, BiConsumer<Part, CommandBatch> append) {
    this.source = source;
    this.isIdempotent = isIdempotent;
    this.append = append;
  }

  /** A writer of elements that replace those of the same name. */
  public static PartWriter putting(Parts source, BiConsumer<Part, CommandBatch> append) {
    return new ElementWriter(source, true, append);
  }

  /** A writer of elements that a repeated command would add again. */
  public static PartWriter appending(Parts source, BiConsumer<Part, CommandBatch> append) {
    return new ElementWriter(source, false, append);
  }

  @Override
  public boolean writeNext(CommandBatch batch) throws IOException {
    Part part = source.next();
    if (part != null) {
      append.accept(part, batch);
      batch.count(1, part.sizeBytes());
    }
    return part != null;
  }

  @Override
  public boolean isIdempotent() {
    return isIdempotent;
  }
}
