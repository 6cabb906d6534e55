package io.cartwheel.resp.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A library of Redis Functions. What its code registers is stored with it, so that a node finds a
 * function without compiling every library.
 *
 * @param sha the SHA-1 of the code
 */
public record Library(String name, String sha, byte[] code, List<Function> functions) {
  private static final int FORMAT = DataFormat.FUNCTION_LIBRARY.only();

  /**
   * @param flags in the order in which FUNCTION LIST shows them
   */
  public record Function(String name, byte @Nullable [] description, List<String> flags) {
    /** Names of functions ignore case. */
    public static String keyOf(String name) {
      return name.toLowerCase(Locale.ROOT);
    }

    private static void write(ByteWriter out, Function function) {
      out.writeBytes(function.name.getBytes(ISO_8859_1))
          .writeList(function.flags, ByteWriter::writeString)
          .writeBoolean(function.description != null);
      if (function.description != null) {
        out.writeBytes(function.description);
      }
    }

    private static Function read(ByteReader in) {
      String name = Args.text(in.readBytes());
      List<String> flags = in.readList(ByteReader::readString);
      return new Function(name, in.readBoolean() ? in.readBytes() : null, flags);
    }
  }

  byte[] encode() {
    return new ByteWriter()
        .writeByte(FORMAT)
        .writeBytes(code)
        .writeList(functions, Function::write)
        .toByteArray();
  }

  /** Null if a later release has stored it in another format. */
  static @Nullable Library decode(String name, byte[] stored) {
    ByteReader in = new ByteReader(stored);
    if (in.readByte() != FORMAT) {
      return null;
    }
    byte[] code = in.readBytes();
    return new Library(name, ScriptCache.sha1(code), code, in.readList(Function::read));
  }
}
