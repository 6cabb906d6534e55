package io.cartwheel.resp.command.dump;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.fake.Console;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.DumpPayload;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.ValueKind;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PayloadTest {
  private static final int MAX_BYTES = 1000;
  private static final HexFormat HEX = HexFormat.of();
  private static final String COMPRESSED = "00c30b1e0361626361e00f02016263";

  /** Recorded from Redis 7.2.11, Redis 8.8.0 and Valkey 9.1.0. */
  @ParameterizedTest
  @ValueSource(strings = {"0b00e1ab031e9a7a74a3", "0e00fa2f661234d6895b", "5000475e77fcf9b7fade"})
  void payloadsOfLaterServers_areRead(String foot) {
    assertEquals("abc".repeat(10), decoded(HEX.parseHex(COMPRESSED + foot)));
  }

  @Test
  void anyWrongBit_anyCut_andAnUnknownVersion_areNoticed() {
    String error = "ERR DUMP payload version or checksum are wrong";
    byte[] whole = DumpPayload.seal(HEX.parseHex(COMPRESSED), 9);
    for (int bit = 0; bit < whole.length * 8; bit++) {
      byte[] damaged = whole.clone();
      damaged[bit / 8] ^= (byte) (1 << (bit % 8));
      assertEquals(error, decoded(damaged));
      assertEquals(error, decoded(Arrays.copyOf(whole, bit / 8)));
    }
    assertEquals(error, decoded(DumpPayload.seal(HEX.parseHex(COMPRESSED), 16)));
  }

  @ParameterizedTest
  @CsvSource({
    "no type, ''",
    "no length, 00",
    "too few bytes, 000261",
    "too many bytes, 00016162",
    "4 GB, 0080ffffffff61",
    "right only in 32 bits, 0081000000010000000161",
    "half an integer, 00c201",
    "more than an integer, 00c00101",
    "unknown encoding, 00c4",
    "compressed nothing, 00c30000",
    "expands to less, 00c302020061",
    "expands to more, 00c3040200612000",
    "refers to before its beginning, 00c3040400612001",
    "ends in an item, 00c3030a0061e0"
  })
  void liesUnderATrueChecksum_areRefused(String lie, String body) {
    assertEquals("ERR Bad data format", decoded(DumpPayload.seal(HEX.parseHex(body), 9)), lie);
  }

  @ParameterizedTest
  @CsvSource({"no type, ''", "an unknown type, 63", "another module, 070000", "a string, 00"})
  void existingKey_isReportedBeforeAnUnreadablePayload(String what, String body) {
    Console console = new Console();
    String payload = new String(DumpPayload.seal(HEX.parseHex(body), 9), ISO_8859_1);
    console.line("SET k old");

    assertEquals(
        "-BUSYKEY Target key name already exists.\r\n",
        console.run("RESTORE", "k", "0", payload),
        what);
    assertEquals("-ERR Bad data format\r\n", console.run("RESTORE", "k", "0", payload, "REPLACE"));
    assertEquals("$3\r\nold\r\n", console.line("GET k"));
  }

  @Test
  void nothingExpandsBeyondTheLargestValue() {
    String error = Arguments.TOO_LARGE.text();
    for (String length : List.of("43e9", "807fffffff", "81ffffffffffffffff")) {
      assertEquals(error, decoded(DumpPayload.seal(HEX.parseHex("00c302" + length + "0061"), 9)));
    }
    assertEquals(error, decoded(payloadOf(new byte[MAX_BYTES + 1])));
    assertEquals(MAX_BYTES, decoded(payloadOf(new byte[MAX_BYTES])).length());
  }

  @Test
  void anyOtherByteInAnyPlace_givesAValueOrAnError() {
    for (int at = 0; at < COMPRESSED.length() / 2; at++) {
      for (int other = 0; other < 256; other++) {
        byte[] body = HEX.parseHex(COMPRESSED);
        body[at] = (byte) other;
        assertDoesNotThrow(() -> decoded(DumpPayload.seal(body, 9)), () -> HEX.formatHex(body));
      }
    }
  }

  /** The value, or the error. */
  private static String decoded(byte[] payload) {
    try {
      return new String(Payload.decode(payload, MAX_BYTES, Sibling.NO_EXPIRY).value(), ISO_8859_1);
    } catch (ReplyException e) {
      return ((Reply.Error) e.reply()).text();
    }
  }

  @Test
  void roomIsAskedForTheExpandedValue() {
    assertEquals(
        30,
        new RestoreUpdate(true, 0, DumpPayload.seal(HEX.parseHex(COMPRESSED), 9), MAX_BYTES)
            .valueBytes());
  }

  private static byte[] payloadOf(byte[] string) {
    return DumpPayload.encode(ValueKind.STRING, List.of(new Part.Text(string)));
  }
}
