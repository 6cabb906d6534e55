package io.cartwheel.resp.command.dump;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.fake.Console;
import io.cartwheel.resp.fake.RealRedis;
import io.cartwheel.resp.rdb.DumpPayload;
import io.cartwheel.resp.rdb.RdbOutput;
import io.cartwheel.resp.rdb.ValueKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class StreamDumpTest {
  private static final String OK = "+OK\r\n";
  private static final String BAD_FORMAT = "-ERR Bad data format\r\n";
  private static final List<String> SAMPLE =
      List.of(
          "XADD s 1-9 a 1 b x",
          "XADD s 2-1 a 2 b y",
          "XADD s 3 c -70000",
          "XADD s 4 a 4 b z",
          "XGROUP CREATE s g 0",
          "XGROUP CREATE s idle $",
          "XGROUP CREATECONSUMER s g lazy",
          "XREADGROUP GROUP g one COUNT 2 STREAMS s >",
          "XREADGROUP GROUP g two COUNT 1 STREAMS s >",
          "XDEL s 2-1");

  private final Console console = new Console();

  private static String content(String bulk) {
    return bulk.substring(bulk.indexOf('\n') + 1, bulk.length() - 2);
  }

  private static String withoutTree(String info) {
    return info.replaceAll("radix-tree-\\w+\r\n:\\d+", "");
  }

  private String restore(RdbOutput body) {
    return console.run(
        "RESTORE",
        "s",
        "0",
        new String(DumpPayload.seal(body.toBytes(), 11), ISO_8859_1),
        "REPLACE");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 250, 17_000})
  void streamOfRedis_isTheSameHere_andBackThere(int morePending, @TempDir Path directory)
      throws IOException {
    try (RealRedis redis = RealRedis.start(directory)) {
      redis.run("CONFIG", "SET", "sanitize-dump-payload", "yes");
      for (String line : SAMPLE) {
        redis.run(line.split(" "));
      }
      redis.run(
          "EVAL",
          "for i = 1, ARGV[1] do redis.call('XADD', 's', '*', 'f' .. i % 2, i) end",
          "0",
          "" + morePending);
      redis.run("XREADGROUP GROUP idle c STREAMS s >".split(" "));
      String[] info = "XINFO STREAM s FULL COUNT 300".split(" ");
      String original = withoutTree(redis.run(info));

      assertEquals(OK, console.run("RESTORE", "s", "0", content(redis.run("DUMP", "s"))));
      assertEquals(OK, redis.run("RESTORE", "s", "0", content(console.line("DUMP s")), "REPLACE"));

      assertEquals(original, withoutTree(console.run(info)));
      // DUMP writes the format of Redis 7.0, for which Redis takes the seen time as the active
      // time.
      assertEquals(
          original.replaceAll("(:\\d+)(\r\n\\$11\r\nactive-time\r\n):-?\\d+", "$1$2$1"),
          withoutTree(redis.run(info)));
      for (String line : List.of("XREVRANGE s + -", "XREADGROUP GROUP g c COUNT 9 STREAMS s >")) {
        assertEquals(redis.run(line.split(" ")), console.line(line));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void formsOfRedis5And72_areRead(boolean isNew) {
    RdbOutput body = new RdbOutput().u8(isNew ? 21 : 15).length(0).length(0).length(7).length(3);
    body.raw(new byte[isNew ? 5 : 0])
        .length(1)
        .string(new byte[] {'g'})
        .raw(new byte[isNew ? 4 : 3]);
    body.length(1)
        .string(new byte[] {'c'})
        .signed(Console.START_MILLIS - 5, Long.BYTES)
        .raw(new byte[isNew ? 9 : 1]);

    assertEquals(OK, restore(body));

    long inactive = isNew ? Console.START_MILLIS : 5;
    assertTrue(
        console
            .line("XINFO CONSUMERS s g")
            .endsWith("idle\r\n:5\r\n$8\r\ninactive\r\n:" + inactive + "\r\n"));
    assertEquals("$3\r\n7-4\r\n", console.line("XADD s 7-* f v"));
  }

  @Test
  void piecesAsBetweenNodes_areRefusedFromAClient() {
    Element piece = new Element(ElementKind.ENTRY.stored(new byte[1]), new byte[1]);

    byte[] payload = DataTypes.collection(ValueKind.STREAM).encode(List.of(piece));

    assertEquals(BAD_FORMAT, console.run("RESTORE", "s", "0", new String(payload, ISO_8859_1)));
  }

  /** Recorded from Redis 8.8.0, after XNACK of the second of three pending entries. */
  @Test
  void entryThatRedis88HasReleased_isPendingWithoutAConsumer() {
    String body =
        "1b0110000000000000000100000000000000013a3a00000018000301000101018161020001020100"
            + "0100010101040100010101000101018162020201060100010201000101018162020201060"
            + "1ff030301010100000301026731030103030000000000000001000000000000000158e8c7b4a2"
            + "01000001000000000000000200000000000000010000000000000000010000000000000003000"
            + "000000000000158e8c7b4a2010000010102633158e8c7b4a201000058e8c7b4a2010000020000"
            + "00000000000100000000000000010000000000000003000000000000000101000000000000000"
            + "2000000000000000140644064000000";

    assertEquals(OK, restore(new RdbOutput().raw(HexFormat.of().parseHex(body))));

    assertEquals(
        "*3\r\n$3\r\n0-0\r\n*1\r\n$3\r\n2-1\r\n*0\r\n",
        console.line("XAUTOCLAIM s g1 other 1000000 0 JUSTID"));
  }

  @Test
  void anyDamagedByte_isRefused_orLeavesAStreamThatWorks() {
    SAMPLE.forEach(console::line);
    byte[] payload = content(console.line("DUMP s")).getBytes(ISO_8859_1);
    int bodyBytes = payload.length - DumpPayload.FOOTER_BYTES;
    for (int bit = Byte.SIZE; bit < bodyBytes * Byte.SIZE; bit++) {
      byte[] body = Arrays.copyOf(payload, bodyBytes);
      body[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));

      String reply = restore(new RdbOutput().raw(body));

      assertTrue(reply.equals(OK) || reply.startsWith("-ERR"), reply);
      assertTrue(console.line("XINFO STREAM s FULL").startsWith("*18"), "bit " + bit);
    }
  }
}
