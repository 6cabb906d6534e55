package io.cartwheel.resp.rdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The inputs are built from RFC 8949 and RFC 8746; none comes from a server. */
class CborDocumentTest {
  private static final int MAX_BYTES = 1_000;

  private static Part read(String hex) throws IOException {
    byte[] payload =
        new RdbOutput()
            .u8(RdbType.MODULE.code())
            .length(ModuleData.idOf("ReJSON-RL", JsonCodec.CBOR))
            .u8(5)
            .string(HexFormat.of().parseHex(hex.replace(" ", "")))
            .u8(0)
            .toBytes();
    payload = DumpPayload.seal(payload, RdbVersion.REDIS_7_0);
    return DumpPayload.value(payload, DumpPayload.body(payload, MAX_BYTES)).next();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a2 6161 83f4f5f6 6162 a0           | {"a":[false,true,null],"b":{}}
          bf 6161 9f0102ff ff                | {"a":[1,2]}
          83 1818 1bffffffffffffffff 3863    | [24,18446744073709551615,-100]
          3b 7fffffffffffffff                | -9223372036854775808
          65 225c0ac3a9                      | "\\"\\\\\\u000aé"
          83 f93e00 f98000 f90001            | [1.5,-0.0,5.960464477539063E-8]
          82 fa3dcccccd fb3fb999999999999a   | [0.10000000149011612,0.1]
          d840 42 01ff                       | [1,255]
          d848 42 01ff                       | [1,-1]
          d841 42 0100                       | [256]
          d84d 44 0001feff                   | [256,-2]
          d846 44 ffffffff                   | [4294967295]
          d847 48 ffffffffffffffff           | [18446744073709551615]
          d84f 48 feffffffffffffff           | [-2]
          d854 44 003c00c1                   | [1.0,-2.5]
          d855 44 0000c03f                   | [1.5]
          d856 48 9a9999999999b93f           | [0.1]
          da00010000 44 803f20c0             | [1.0,-2.5]
          d854 48 cd344842ff7b0100           | [0.3,3.14,65500.0,6.0E-8]
          d855 48 9a99993ec3f548c0           | [0.3,-3.14]
          da00010000 46 9a3e49400080         | [0.3,3.14,-0.0]
          d856 40                            | []
          """)
  void items_becomeText(String hex, String json) throws IOException {
    assertEquals(json, new String(assertInstanceOf(Part.Text.class, read(hex)).bytes(), UTF_8));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "0101",
        "8201",
        "9f01",
        "a10101",
        "4100",
        "c101",
        "f7",
        "ff",
        "f97c00",
        "d84d4101",
        "d85340",
        "7bffffffffffffffff"
      })
  void whatJsonLacks_orIsMalformed_isUnsupported(String hex) throws IOException {
    assertInstanceOf(Part.Unsupported.class, read(hex));
  }

  @Test
  void depthAndLengthOfTheText_areLimited() throws IOException {
    assertInstanceOf(Part.Unsupported.class, read("81".repeat(300) + "01"));
    assertTrue(
        assertThrows(TooLargeException.class, () -> read("d840 590200" + "ff".repeat(512)))
            .exceedsValueSize());
  }
}
