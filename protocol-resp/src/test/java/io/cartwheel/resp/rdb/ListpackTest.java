package io.cartwheel.resp.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListpackTest {
  /** a, 5, b, -300. */
  private static final byte[] SAMPLE =
      HexFormat.of().parseHex("1200000004008161020501816202ded402ff");

  @Test
  void listpacks_keepWhatIsOnBothSidesOfEachBorder() throws IOException {
    assertArrayEquals(SAMPLE, Listpack.encode(Listpack.decode(SAMPLE)));
    List<String> entries = new ArrayList<>();
    for (int bits = 0; bits < Long.SIZE; bits++) {
      long border = 1L << bits;
      Stream.of(border - 1, border, -border, -border - 1).forEach(n -> entries.add(n.toString()));
    }
    IntStream.of(0, 63, 64, 125, 126, 4095, 4096, 16_377, 16_378)
        .forEach(n -> entries.add("x".repeat(n)));
    byte[] packed =
        Listpack.encode(entries.stream().map(entry -> entry.getBytes(ISO_8859_1)).toList());
    assertEquals(
        entries,
        Listpack.decode(packed).stream().map(entry -> new String(entry, ISO_8859_1)).toList());
  }

  /** The back-lengths are those that Redis 7.0.15 dumps, and those of Redis 8.8 and Valkey 9.1. */
  @ParameterizedTest
  @CsvSource({"16378, 00ffff", "16378, 7fff", "2097146, 00ffffff", "2097146, 7fffff"})
  void listpackEntryAtABorder_isReadWithEitherBackLength(int length, String backLength)
      throws IOException {
    byte[] value = "x".repeat(length).getBytes(ISO_8859_1);
    byte[] entries =
        new RdbOutput()
            .u8(0xf0)
            .signed(length, 4)
            .raw(value)
            .raw(HexFormat.of().parseHex(backLength + "0701ff"))
            .toBytes();
    byte[] packed =
        new RdbOutput().signed(6L + entries.length, 4).signed(2, 2).raw(entries).toBytes();

    assertArrayEquals(new byte[][] {value, {'7'}}, Listpack.decode(packed).toArray());
  }
}
