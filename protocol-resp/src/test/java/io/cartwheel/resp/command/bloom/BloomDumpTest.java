package io.cartwheel.resp.command.bloom;

import static io.cartwheel.resp.command.bloom.BloomCommandsTest.items;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.bloom.FilterException;
import io.cartwheel.resp.bloom.FilterHeader;
import io.cartwheel.resp.bloom.Growth;
import io.cartwheel.resp.bloom.Layer;
import io.cartwheel.resp.fake.Console;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.DumpPayload;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.RdbInput;
import io.cartwheel.resp.rdb.RdbOutput;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.resp.rdb.ValueReader;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class BloomDumpTest {
  private static final String OK = "+OK\r\n";
  private static final Growth GROWTH = new Growth(true, 2);

  /** In the payload of a small filter, after its type, its module and two numbers. */
  private static final int OPTIONS_AT = 15;

  private final Console console = new Console();

  private static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  private static byte[] bodyOf(byte[] payload) {
    return Arrays.copyOf(payload, payload.length - DumpPayload.FOOTER_BYTES);
  }

  private byte[] dumpedBody(String key) {
    return bodyOf(console.bulks("DUMP " + key).get(0).getBytes(ISO_8859_1));
  }

  private String restore(byte[] body) {
    return console.run("RESTORE", "copy", "0", text(DumpPayload.seal(body, 12)), "REPLACE");
  }

  private List<Reply> scan(String key, long cursor) {
    byte[][] argv = {"BF.SCANDUMP".getBytes(ISO_8859_1), key.getBytes(ISO_8859_1), null};
    argv[2] = Long.toString(cursor).getBytes(ISO_8859_1);
    return ((Reply.Array) console.reply(argv)).items();
  }

  private String header(String key) {
    return text(((Reply.Bulk) scan(key, 0).get(1)).bytes());
  }

  @Test
  void filterBeyondMaxValueSize_isCopiedInChunksThatFit() {
    console.line("BF.RESERVE k 0.01 20000 EXPANSION 3");
    console.line("BF.MADD k " + items(0, 21_000));
    int chunks = 0;
    for (List<Reply> chunk = scan("k", 0); !chunk.get(0).equals(Reply.ZERO); chunks++) {
      long cursor = ((Reply.Int) chunk.get(0)).value();
      String bytes = text(((Reply.Bulk) chunk.get(1)).bytes());
      assertEquals(OK, console.run("BF.LOADCHUNK", "copy", "" + cursor, bytes));
      chunk = scan("k", cursor);
    }
    assertTrue(chunks > 10);
    assertEquals(console.line("DUMP k"), console.line("DUMP copy"));
  }

  @Test
  void longChunk_andLongPayload_takeSeveralSteps() throws FilterException {
    console.maxValueBytes = 16 << 20;
    Layer layer = Layer.first(7_000_000, 0.01, GROWTH);
    byte[] bytes = new byte[(int) layer.sizeBytes()];
    for (int i = 0; i < bytes.length; i += 251) {
      bytes[i] = (byte) (i | 1);
    }
    console.run(
        "BF.LOADCHUNK", "k", "1", text(new FilterHeader(List.of(layer), List.of(7L)).encode()));

    assertEquals(OK, console.run("BF.LOADCHUNK", "k", "" + (bytes.length + 1), text(bytes)));
    byte[] body = dumpedBody("k");
    assertEquals(OK, restore(body));

    assertTrue(text(body).endsWith(text(bytes) + "\2\7\0"));
    assertTrue(Arrays.equals(body, dumpedBody("copy")));
  }

  @Test
  void headerWithALargerLayerFirst_keepsItsOrder() throws FilterException {
    List<Layer> layers = List.of(Layer.first(1_000, 0.01, GROWTH), Layer.first(10, 0.01, GROWTH));
    String header = text(new FilterHeader(layers, List.of(1L, 2L)).encode());

    assertEquals(OK, console.run("BF.LOADCHUNK", "k", "1", header));

    assertEquals(header, header("k"));
  }

  @Test
  void chunk_neverClearsABit_andStaysWithinALayer() {
    console.line("BF.ADD k a");
    assertEquals(OK, console.run("BF.LOADCHUNK", "k", "145", "\0".repeat(144)));
    assertEquals(":1\r\n", console.line("BF.EXISTS k a"));
    for (String cursor : List.of("2", "146", "9223372036854775807")) {
      assertEquals(
          "-ERR the chunk does not lie within a layer\r\n",
          console.run("BF.LOADCHUNK", "k", cursor, "ab"));
    }
  }

  @Test
  void chunk_survivesAConcurrentRemoval_withItsLayer() {
    console.line("BF.RESERVE k 0.01 100");
    Console other = new Console();
    other.coordinator.restartAs(2);
    other.coordinator.learnFrom(console.coordinator);

    console.run("BF.LOADCHUNK", "k", "145", "\377".repeat(144));
    other.line("RENAME k {k}gone");
    console.coordinator.learnFrom(other.coordinator);

    assertEquals(":1\r\n", console.line("EXISTS k"));
    assertEquals(":1\r\n", console.line("BF.EXISTS k anything"));
  }

  @Test
  void itemAddedBetweenTheStepsOfACopy_isKept() throws FilterException {
    console.maxValueBytes = 16 << 20;
    Layer layer = Layer.first(7_000_000, 0.01, GROWTH);
    byte[] bytes = new byte[(int) layer.sizeBytes()];
    for (int i = 0; i < bytes.length; i += FilterNames.BLOCK_BYTES) {
      bytes[i] = 1;
    }
    console.run(
        "BF.LOADCHUNK", "k", "1", text(new FilterHeader(List.of(layer), List.of(7L)).encode()));
    console.run("BF.LOADCHUNK", "k", "" + (bytes.length + 1), text(bytes));
    console.faults.beforeWrite =
        keys -> {
          if (keys.size() == 2 && console.line("BF.CARD {k}copy").equals(":7\r\n")) {
            assertEquals(":1\r\n", console.line("BF.ADD {k}copy early"));
          }
        };

    assertEquals(":1\r\n", console.line("COPY k {k}copy"));

    assertEquals(":8\r\n", console.line("BF.CARD {k}copy"));
    assertEquals(":1\r\n", console.line("BF.EXISTS {k}copy early"));
  }

  @Test
  void header_canBeRepeated_butReplacesNoOtherFilter() {
    console.line("BF.ADD k a");
    console.line("BF.RESERVE other 0.1 9");
    assertEquals(OK, console.run("BF.LOADCHUNK", "k", "1", header("k")));
    assertEquals("-ERR item exists\r\n", console.run("BF.LOADCHUNK", "other", "1", header("k")));
  }

  @Test
  void anyDamagedBit_isRefused_orLeavesAFilterThatWorks() {
    console.line("BF.INSERT k CAPACITY 2 ITEMS a b c");
    byte[] body = dumpedBody("k");
    for (int bit = 0; bit < body.length * Byte.SIZE; bit++) {
      assertTrue(restore(Arrays.copyOf(body, bit / Byte.SIZE)).startsWith("-ERR"));
      assertRefusedOrUsable(restore(flipped(body, bit)));
    }
    byte[] header = header("k").getBytes(ISO_8859_1);
    for (int bit = 0; bit < header.length * Byte.SIZE; bit++) {
      assertRefusedOrUsable(console.run("BF.LOADCHUNK", "copy", "1", text(flipped(header, bit))));
    }
  }

  private static byte[] flipped(byte[] bytes, int bit) {
    byte[] copy = bytes.clone();
    copy[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
    return copy;
  }

  private void assertRefusedOrUsable(String reply) {
    if (reply.equals(OK)) {
      String added = console.line("BF.MADD copy d e f g h i");
      assertTrue(added.startsWith("*"), added);
      assertTrue(added.contains("full") || console.line("BF.EXISTS copy i").equals(":1\r\n"));
      assertEquals(":1\r\n", console.line("DEL copy"));
    } else {
      assertTrue(reply.matches("(?s)-ERR (Bad data|received bad data|a Bloom filter).*"), reply);
      assertEquals(":0\r\n", console.line("EXISTS copy"));
    }
  }

  @Test
  void otherOptions_areUnsupported_andCostOnlyThatKey() throws IOException {
    console.line("BF.ADD k a");
    byte[] body = dumpedBody("k");
    body[OPTIONS_AT] = 1;
    byte[] payload = DumpPayload.seal(body, 12);
    RdbInput in = DumpPayload.body(payload, 0);
    ValueReader value = DumpPayload.value(payload, in);

    assertEquals(
        new Part.Unsupported("a Bloom filter with the unsupported options 1", true), value.next());
    assertNull(value.next());
    assertEquals(0, in.remaining());
  }

  @Test
  void compressedLayer_isExpanded_upToALimit() {
    assertEquals(OK, restore(compressed(400)));
    assertEquals(":1\r\n", console.line("BF.EXISTS copy anything"));
    assertEquals("-ERR a payload may expand to 134217728 bytes\r\n", restore(compressed(600_000)));
  }

  /** A filter whose bits are all set: eight bytes, and so many times 264 more. */
  private static byte[] compressed(int runs) {
    long bytes = 8 + 264L * runs;
    Layer layer = new Layer(0, 1, 0.25, 2, 2.88, bytes * Byte.SIZE, GROWTH);
    List<Part> start = List.of(new Part.FilterTotals(0, 1, GROWTH), new Part.LayerStart(layer));
    byte[] head = bodyOf(DumpPayload.encode(ValueKind.BLOOM, start));
    byte[] lzf = HexFormat.of().parseHex("07" + "ff".repeat(8) + "e0ff07".repeat(runs));
    // Without the string's length of five bytes, and the end tag.
    return new RdbOutput()
        .raw(Arrays.copyOf(head, head.length - 6))
        .u8(0xc3)
        .length(lzf.length)
        .length(bytes)
        .raw(lzf)
        .raw(new byte[] {2, 0, 0})
        .toBytes();
  }
}
