package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Tells which update the bytes are, and reads them: each kind of update has one of its own. A code
 * is never given another meaning, because nodes of different versions talk to each other while a
 * cluster is upgraded.
 *
 * @param code 0 to 255
 * @param reader reads the fields that the update has written, and the updates that it contains
 */
public record UpdateCode(int code, BiFunction<ByteReader, Decoder, CommandUpdate> reader) {
  /** Reads an update that another one contains. */
  public interface Decoder {
    CommandUpdate decode(byte[] update);
  }

  static final int VERSION = DataFormat.UPDATE.only();

  /** For an update that contains no others. */
  public UpdateCode(int code, Function<ByteReader, CommandUpdate> reader) {
    this(code, (in, updates) -> reader.apply(in));
  }

  /** Begins the bytes of an update; its fields follow. */
  public ByteWriter begin(int fieldsSizeBytes) {
    return new ByteWriter(2 + fieldsSizeBytes).writeByte(VERSION).writeByte(code);
  }
}
