package io.cartwheel.conformance.fuzz;

import io.cartwheel.resp.protocol.ReadBuffers;
import io.cartwheel.resp.protocol.RespDecoder;
import io.cartwheel.resp.protocol.RespDecoder.Status;
import io.cartwheel.resp.protocol.RespLimits;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A Jazzer target: what a client sends. The decoder must find the same commands and errors however
 * the bytes are cut into reads, and take no more memory than its limits allow. An input's first
 * byte is the size of a read, and its second chooses the limits.
 */
public final class RespDecoderFuzzer {
  private static final RespLimits USUAL = RespLimits.of(1 << 20, () -> 512 << 20, 4 << 20);

  /** So that short inputs meet them. */
  private static final RespLimits TIGHT = new RespLimits(20, () -> 200, 16, 300);

  /** A long input in reads of one byte would take the time of a thousand short ones. */
  private static final int MOST_READS = 200;

  private RespDecoderFuzzer() {}

  public static void fuzzerInitialize(String[] corpus) throws IOException {
    Seeds.write(
        corpus[0],
        RespDecoderFuzzer::fuzzerTestOneInput,
        "\3\0*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$5\r\nvalue\r\n*1\r\n$4\r\nPING\r\n",
        "\1\1*2\r\n$4\r\nAUTH\r\n$2\r\npw\r\n*0\r\n*-1\r\n",
        "\5\2*2\r\n$4\r\nECHO\r\n$20\r\n01234567890123456789\r\nPING\r\n",
        "\2\0SET \"a\\x41\\n\" 'b\\'c'\r\n\r\nGET a\n",
        "\1\1*1\r\n$20000\r\n",
        "\7\2*15\r\n" + "$20\r\n01234567890123456789\r\n".repeat(15),
        "\177\0*1100\r\n" + "$0\r\n\r\n".repeat(1_100),
        "\177\0" + "x".repeat(RespLimits.INLINE_BYTES),
        "\177\0*2\r\n$4\r\nECHO\r\n$33000\r\n" + "x".repeat(33_000) + "\r\nPING\r\n");
  }

  public static void fuzzerTestOneInput(byte[] input) {
    if (input.length < 2) {
      return;
    }
    RespLimits limits = (input[1] & 2) == 0 ? USUAL : TIGHT;
    boolean isStranger = (input[1] & 1) != 0;
    List<String> atOnce = decode(input, input.length, limits, isStranger);
    int readBytes = 1 + Byte.toUnsignedInt(input[0]) + input.length / MOST_READS;
    List<String> inPieces = decode(input, readBytes, limits, isStranger);
    if (!atOnce.equals(inPieces)) {
      throw new AssertionError("at once " + atOnce + ", but in pieces " + inPieces);
    }
  }

  private static List<String> decode(
      byte[] input, int readBytes, RespLimits limits, boolean isStranger) {
    RespDecoder decoder = new RespDecoder(limits, () -> isStranger, new ReadBuffers());
    List<String> found = new ArrayList<>();
    for (int from = 2; from < input.length; from += readBytes) {
      decoder.feed(Unpooled.wrappedBuffer(input, from, Math.min(readBytes, input.length - from)));
      for (Status status = decoder.next(); status != Status.MORE; status = decoder.next()) {
        switch (status) {
          case COMMAND -> found.add("command " + Arrays.deepHashCode(decoder.command()));
          case LONG_WORD -> decoder.takeLongWord();
          default -> found.add(status + " " + decoder.error());
        }
        if (status == Status.BROKEN) {
          return found;
        }
      }
      long taken = decoder.queryBytes() + decoder.freeBytes() + decoder.wordBytes();
      if (taken > limits.commandBytes() + 4L * (input.length + RespLimits.INLINE_BYTES)) {
        throw new AssertionError(taken + " bytes are taken for " + input.length);
      }
    }
    return found;
  }
}
