package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What one {@linkplain Step#isPart part} of a removal tells the next. It takes the place of the
 * command's name among the words, where no client can put one.
 */
@NullMarked
public final class Bookmark {
  /** No command's name begins with this byte. */
  private static final byte MARK = 1;

  private Bookmark() {}

  public static ByteWriter begin() {
    return new ByteWriter().writeByte(MARK);
  }

  /** The words for the next part. */
  public static byte[][] put(ByteWriter bookmark, byte[][] argv) {
    byte[][] next = argv.clone();
    next[0] = bookmark.toByteArray();
    return next;
  }

  /** What was written after {@link #begin}; null for the words of the client. */
  public static @Nullable ByteReader in(byte[][] argv) {
    ByteReader in = new ByteReader(argv[0]);
    return in.readByte() == MARK ? in : null;
  }
}
