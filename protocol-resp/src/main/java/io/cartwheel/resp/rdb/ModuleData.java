package io.cartwheel.resp.rdb;

import java.io.IOException;

/**
 * Reads and writes JSON documents, and passes over what other modules have saved. Only the module
 * can interpret it, but each item has a tag that tells its size.
 */
final class ModuleData {
  private static final String NAME_LETTERS =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
  private static final int NAME_LENGTH = 9;
  private static final int LETTER_BITS = 6;

  private static final int END = 0;
  private static final int SIGNED = 1;
  private static final int UNSIGNED = 2;
  private static final int FLOAT = 3;
  private static final int DOUBLE = 4;
  private static final int STRING = 5;

  /** The low bits of an ID are the version of the type's encoding. */
  private static final int ENCODING_BITS = 10;

  static final String JSON_NAME = "ReJSON-RL";

  /** In encoding 3, a document is one string of JSON text. */
  static final long JSON_ID = idOf(JSON_NAME, 3);

  /** In encoding 4, of Redis 8.8 and later, that string is CBOR. */
  static final long CBOR_JSON_ID = idOf(JSON_NAME, 4);

  private ModuleData() {}

  static boolean isJson(long id) {
    return id == JSON_ID || id == CBOR_JSON_ID;
  }

  private static long idOf(String name, int encoding) {
    long letters = 0;
    for (int i = 0; i < NAME_LENGTH; i++) {
      letters = (letters << LETTER_BITS) | NAME_LETTERS.indexOf(name.charAt(i));
    }
    return (letters << ENCODING_BITS) | encoding;
  }

  /** Reads what follows the ID of a document. CBOR that is not understood costs only that key. */
  static Part readJson(long id, RdbInput in) throws IOException {
    if (in.u8() != STRING) {
      throw new RdbException(in.offset() - 1, "a JSON document without its text");
    }
    byte[] content = in.string();
    skipItems(in);
    if (id == JSON_ID || in.isSkipping()) {
      return new Part.Text(content);
    }
    try {
      return new Part.Text(CborDocument.toJson(content, in.maxValueBytes()));
    } catch (TooLargeException e) {
      in.refuse(e);
      return new Part.Text(new byte[0]);
    } catch (RdbException e) {
      return new Part.Unsupported("the JSON document, whose CBOR has " + e.getMessage());
    }
  }

  static void writeJson(byte[] text, RdbOutput out) {
    out.length(JSON_ID).u8(STRING).string(text).u8(END);
  }

  /** Skips a module's ID and its items; returns the name of the data type in that ID. */
  static String skip(RdbInput in) throws IOException {
    return skip(in.length(), in);
  }

  /** The same after the ID has been read. */
  static String skip(long id, RdbInput in) throws IOException {
    skipItems(in);
    StringBuilder name = new StringBuilder();
    for (int i = 1; i <= NAME_LENGTH; i++) {
      long letter = id >>> (Long.SIZE - i * LETTER_BITS);
      name.append(NAME_LETTERS.charAt((int) letter & (NAME_LETTERS.length() - 1)));
    }
    return JSON_NAME.contentEquals(name)
        ? name + " in encoding " + (id & ((1 << ENCODING_BITS) - 1))
        : name.toString();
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
