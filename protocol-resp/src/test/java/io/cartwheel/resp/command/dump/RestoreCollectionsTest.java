package io.cartwheel.resp.command.dump;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cartwheel.resp.fake.Console;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.DumpPayload;
import io.cartwheel.resp.rdb.RdbInput;
import io.cartwheel.resp.rdb.RdbOutput;
import io.cartwheel.resp.rdb.TooLargeException;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Payloads of versions that no Redis at hand writes, made from the format's description; and lies.
 */
@Tag("long")
@Tag("compatibility")
class RestoreCollectionsTest {
  private static final HexFormat HEX = HexFormat.of();

  /** a, 5, b, -300. */
  private static final String ZIPLIST = "17 17000000 12000000 0400 000161 03f6 020162 03c0d4fe ff";

  private static final String LISTPACK = "12 12000000 0400 816102 0501 816202 ded402 ff";

  /** Five seconds after the console's clock. */
  private static final String SOON = "887be5cf8b010000";

  private final Console console = new Console();

  /** A body, a command, and the words of its reply. */
  static List<List<String>> samples() {
    return List.of(
        List.of("0a" + ZIPLIST, "LRANGE k 0 -1", "a 5 b -300"),
        List.of("0e 02" + ZIPLIST + ZIPLIST, "LRANGE k 3 4", "-300 a"),
        List.of("12 02 01 0178 02" + LISTPACK, "LRANGE k 0 -1", "x a 5 b -300"),
        List.of("0d" + ZIPLIST, "HGETALL k", "a 5 b -300"),
        List.of("0c" + ZIPLIST, "ZRANGE k 0 -1 WITHSCORES", "b -300 a 5"),
        List.of("05 01 0161 000000000000f83f", "ZSCORE k a", "1.5"),
        List.of("0b 0c 02000000 02000000 ffff 0700", "SMEMBERS k", "-1 7"),
        List.of("14" + LISTPACK, "SORT k ALPHA", "-300 5 a b"),
        List.of("18" + SOON + "02 03 0161 0178 00 0162 0179", "HPTTL k FIELDS 2 a b", ":5002 :-1"),
        List.of("18 0100000000000000 02 01 0161 0178 00 0162 0179", "HKEYS k", "b"),
        List.of(
            "19" + SOON + "1d 1d000000 0600 816102 0101 f4" + SOON + "09 816202 0201 0001 ff",
            "HPTTL k FIELDS 2 a b",
            ":5000 :-1"));
  }

  private static byte[] bytes(String hex) {
    return HEX.parseHex(hex.replace(" ", ""));
  }

  private String restore(byte[] body) {
    return console.run(
        "RESTORE", "k", "0", new String(DumpPayload.seal(body, 12), ISO_8859_1), "REPLACE");
  }

  private String words(String command) {
    return console
        .line(command)
        .lines()
        .filter(line -> !line.startsWith("*") && !line.startsWith("$"))
        .collect(Collectors.joining(" "));
  }

  @ParameterizedTest
  @MethodSource("samples")
  void everyEncoding_isRead_andOutlastsADump(List<String> sample) {
    assertEquals("+OK\r\n", restore(bytes(sample.get(0))));
    assertEquals(sample.get(2), words(sample.get(1)));
    byte[] dumped =
        ((Reply.Bulk) console.reply("DUMP".getBytes(ISO_8859_1), new byte[] {'k'})).bytes();
    console.line("DEL k");
    assertEquals("+OK\r\n", console.run("RESTORE", "k", "0", new String(dumped, ISO_8859_1)));
    assertEquals(sample.get(2), words(sample.get(1)));
  }

  @ParameterizedTest
  @MethodSource("samples")
  void anyOtherByteInAnyPlace_isRestoredOrChangesNothing(List<String> sample) {
    byte[] sound = bytes(sample.get(0));
    for (int at = 0; at < sound.length; at++) {
      assertEquals("-ERR Bad data format\r\n", restore(Arrays.copyOf(sound, at)));
      for (int other = 0; other < 256; other++) {
        byte[] body = sound.clone();
        body[at] = (byte) other;
        console.line("SET k old");
        assertEquals(
            restore(body).startsWith("-ERR"),
            console.line("GET k").equals("$3\r\nold\r\n"),
            () -> HEX.formatHex(body));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "no elements, 0100",
    "4 billion elements, 01 80ffffffff 00",
    "a member twice, 02 02 0131 c001",
    "a score that is no number, 05 01 0161 000000000000f87f",
    "a field without value, 10 09 09000000 0100 0101 ff",
    "integers out of order, 0b 0c 02000000 02000000 0700 ffff",
    "bytes after the end, 01 01 0161 00",
    "a module, 07 00"
  })
  void lies_areRefused(String lie, String body) {
    assertEquals("-ERR Bad data format\r\n", restore(bytes(body)), lie);
  }

  @Test
  void listpackOfTooManyEntries_isRefused() {
    console.maxValueBytes = 4 << 20;
    byte[] entries = bytes("0101".repeat((1 << 20) + 1));
    byte[] packed =
        new RdbOutput()
            .signed(entries.length + 7L, 4)
            .signed(-1, 2)
            .raw(entries)
            .u8(0xff)
            .toBytes();
    assertEquals(
        "-ERR a packed sequence may hold up to 1048576 entries\r\n",
        restore(new RdbOutput().raw(bytes("12 01 02")).string(packed).toBytes()));
  }

  @Test
  void compressedStrings_countTogether_thoughNothingOfThemIsKept() throws IOException {
    // One byte, and 4,000 times 264 more of it.
    byte[] lzf = bytes("0078" + "e0ff00".repeat(4_000));
    RdbOutput out = new RdbOutput();
    for (int i = 0; i < 128; i++) {
      out.u8(0xc3).length(lzf.length).length(1_056_001).raw(lzf);
    }
    RdbInput in = Payload.body(DumpPayload.seal(out.toBytes(), 9), 2 << 20);
    for (int i = 0; i < 127; i++) {
      in.string();
      in.endValue();
    }
    in.string();
    assertEquals(
        Reply.err("a payload may expand to 134217728 bytes"),
        Payload.refusal(assertThrows(TooLargeException.class, in::endValue)).reply());
  }

  /** Redis and Valkey give the type 22 different meanings, so the version decides. */
  @Test
  void expiringHashOfValkey_isRead_onlyWithValkeysVersion() {
    byte[] body = bytes("16 02 0161 0178" + SOON + "0162 0179 ffffffffffffffff");

    assertEquals("-ERR Bad data format\r\n", restore(body));
    assertEquals(
        "+OK\r\n",
        console.run("RESTORE", "k", "0", new String(DumpPayload.seal(body, 80), ISO_8859_1)));
    assertEquals(":5000 :-1", words("HPTTL k FIELDS 2 a b"));
  }
}
