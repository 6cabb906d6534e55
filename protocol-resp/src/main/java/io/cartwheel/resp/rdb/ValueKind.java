package io.cartwheel.resp.rdb;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The data types in the RDB format, whatever their encoding. */
public enum ValueKind {
  STRING("string", null),
  LIST("list", null),
  SET("set", null),
  ZSET("zset", null),
  HASH("hash", null),
  STREAM("stream", null),
  JSON("ReJSON-RL", new JsonCodec()),
  BLOOM("MBbloom--", new BloomCodec()),
  /** A type that Cartwheel lacks: the array of Redis 8.8, or another module's type. */
  OTHER("other", null);

  private final String text;

  @SuppressWarnings("ImmutableEnumChecker") // Codecs have no state.
  private final @Nullable ModuleCodec moduleCodec;

  ValueKind(String text, @Nullable ModuleCodec moduleCodec) {
    this.text = text;
    this.moduleCodec = moduleCodec;
  }

  /** {@link #OTHER} unless a codec reads the type and the encoding in this ID. */
  static ValueKind ofModule(long id) {
    ValueKind kind = named(ModuleData.nameOf(id));
    ModuleCodec codec = kind.moduleCodec;
    return codec != null && codec.canRead(ModuleData.encodingOf(id)) ? kind : OTHER;
  }

  /** Null unless Redis has the type in a module. */
  @Nullable ModuleCodec moduleCodec() {
    return moduleCodec;
  }

  /** As the command TYPE names it, and a module's ID. */
  public String text() {
    return text;
  }

  /** The kind that the command TYPE means by this word. */
  public static ValueKind named(String text) {
    return Stream.of(values()).filter(kind -> kind.text().equals(text)).findAny().orElse(OTHER);
  }
}
