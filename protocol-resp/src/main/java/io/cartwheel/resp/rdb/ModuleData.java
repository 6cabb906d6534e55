package io.cartwheel.resp.rdb;

import java.io.IOException;
import java.util.Set;

/**
 * The framing of what modules save: an ID, and items. Only a {@link ModuleCodec} can interpret the
 * items, but each has a tag that tells its size, so any can be skipped.
 */
final class ModuleData {
  private static final String NAME_LETTERS =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
  private static final int NAME_LENGTH = 9;
  private static final int LETTER_BITS = 6;

  static final int END = 0;
  private static final int SIGNED = 1;
  static final int UNSIGNED = 2;
  private static final int FLOAT = 3;
  static final int DOUBLE = 4;
  static final int STRING = 5;

  /** The low bits of an ID are the version of the type's encoding. */
  private static final int ENCODING_BITS = 10;

  /**
   * The indexes and spelling dictionaries of Redis's search module, and the indexes of Valkey's.
   */
  static final Set<String> SEARCH_TYPES = Set.of("ft_index0", "scdtype00", "Vk-Search");

  private ModuleData() {}

  static int encodingOf(long id) {
    return (int) id & ((1 << ENCODING_BITS) - 1);
  }

  static long idOf(String name, int encoding) {
    long letters = 0;
    for (int i = 0; i < NAME_LENGTH; i++) {
      letters = (letters << LETTER_BITS) | NAME_LETTERS.indexOf(name.charAt(i));
    }
    return (letters << ENCODING_BITS) | encoding;
  }

  /** Skips a module's ID and its items; returns the name of the data type in that ID. */
  static String skip(RdbInput in) throws IOException {
    long id = in.length();
    skipItems(in);
    return nameOf(id);
  }

  static String nameOf(long id) {
    StringBuilder name = new StringBuilder();
    for (int i = 1; i <= NAME_LENGTH; i++) {
      long letter = id >>> (Long.SIZE - i * LETTER_BITS);
      name.append(NAME_LETTERS.charAt((int) letter & (NAME_LETTERS.length() - 1)));
    }
    return name.toString();
  }

  static void skipItems(RdbInput in) throws IOException {
    for (int tag = in.u8(); tag != END; tag = in.u8()) {
      switch (tag) {
        case SIGNED, UNSIGNED -> in.length();
        case FLOAT -> in.skip(Float.BYTES);
        case DOUBLE -> in.skip(Double.BYTES);
        case STRING -> in.skipString();
        default -> throw new RdbException(in.offset() - 1, "an unknown tag in a module's data");
      }
    }
  }
}
