package io.cartwheel.resp.rdb;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The body of what FUNCTION DUMP answers: the code of each library as in an RDB file. Its footer is
 * that of a {@link DumpPayload}.
 */
public final class FunctionPayload {
  private FunctionPayload() {}

  public static byte[] encode(List<byte[]> codes) {
    RdbOutput body = new RdbOutput();
    codes.forEach(code -> body.u8(Opcodes.FUNCTION).string(code));
    return DumpPayload.seal(body.toBytes(), RdbVersion.REDIS_7_0);
  }

  /**
   * The code of each library in a sealed payload.
   *
   * @param maxBytes of all compressed code, once it is expanded
   */
  public static List<byte[]> decode(byte[] payload, int maxBytes) throws IOException {
    RdbInput body = DumpPayload.body(payload, maxBytes).expandingAtMost(maxBytes);
    List<byte[]> codes = new ArrayList<>();
    while (body.remaining() > 0) {
      if (body.u8() != Opcodes.FUNCTION) {
        throw new RdbException(body.offset() - 1, "given type is not a function");
      }
      codes.add(body.string());
      body.endValue();
    }
    return codes;
  }
}
