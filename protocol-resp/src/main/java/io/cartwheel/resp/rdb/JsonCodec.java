package io.cartwheel.resp.rdb;

import java.io.IOException;

/** A JSON document is one string: its text, or CBOR from Redis 8.8 on. */
final class JsonCodec implements ModuleCodec {
  private static final int TEXT = 3;
  static final int CBOR = 4;

  @Override
  public int writtenEncoding() {
    return TEXT;
  }

  @Override
  public boolean canRead(int encoding) {
    return encoding == TEXT || encoding == CBOR;
  }

  @Override
  public Parts reader(int encoding, RdbInput in) {
    long start = in.offset();
    return () -> in.offset() == start ? read(encoding, in) : null;
  }

  /** CBOR that is not understood costs only that key. */
  private static Part read(int encoding, RdbInput in) throws IOException {
    if (in.u8() != ModuleData.STRING) {
      throw new RdbException(in.offset() - 1, "a JSON document without its text");
    }
    byte[] content = in.string();
    ModuleData.skipItems(in);
    if (encoding == TEXT || in.isSkipping()) {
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

  @Override
  public void write(Part part, RdbOutput out) {
    out.u8(ModuleData.STRING).string(((Part.Text) part).bytes());
  }

  @Override
  public int expansion(int encoding) {
    return encoding == CBOR ? CborDocument.MAX_EXPANSION : 1;
  }
}
