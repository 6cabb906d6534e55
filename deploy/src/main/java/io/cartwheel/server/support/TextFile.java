package io.cartwheel.server.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Reads settings and PEM files as strict UTF-8: a lenient decoder would alter a password. */
@NullMarked
public final class TextFile {
  /** Far more than any settings or CA bundle; keeps a data file given by mistake off the heap. */
  private static final int MAX_BYTES = 16 << 20;

  /** The reason continues a sentence that begins with the file's name, and quotes no content. */
  public static final class NotTextException extends FileSystemException {
    private static final long serialVersionUID = 1L;

    private NotTextException(Path file, String reason) {
      super(file.toString(), null, reason);
    }
  }

  private TextFile() {}

  /** The text with its byte order mark and line ends, so that an edit keeps the other bytes. */
  public static String read(Path file) throws IOException {
    return read(file, MAX_BYTES);
  }

  public static String read(Path file, int maxBytes) throws IOException {
    ByteBuffer bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = ByteBuffer.wrap(in.readNBytes(maxBytes + 1));
    }
    if (bytes.remaining() > maxBytes) {
      throw new NotTextException(file, "is too large; allowed: " + maxBytes + " bytes");
    }
    String text;
    try {
      text = UTF_8.newDecoder().decode(bytes).toString();
    } catch (CharacterCodingException _) {
      long line = new String(bytes.array(), 0, bytes.position() + 1, UTF_8).lines().count();
      throw notUtf8(file, "has bytes that are not UTF-8 in line " + line);
    }
    // ASCII in UTF-16 without a byte order mark is valid UTF-8.
    if (text.indexOf('\0') >= 0) {
      throw notUtf8(file, "has NUL bytes");
    }
    return text;
  }

  private static NotTextException notUtf8(Path file, String finding) {
    return new NotTextException(
        file, finding + "; allowed: text in UTF-8, not in Windows-1252, UTF-16 or UTF-32");
  }
}
