package io.cartwheel.resp.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads files that real servers have written; {@code rdb/record.sh} has their commands. */
class RdbReaderTest {
  static final List<String> SERVERS =
      List.of(
          "redis-6.2",
          "redis-7.0",
          "redis-7.2",
          "redis-7.4",
          "redis-8.6",
          "redis-8.8",
          "valkey-9.1");
  private static final String LONG = "ab".repeat(50);
  private static final int MAX_BYTES = 1 << 16;

  private static SortedMap<String, String> expected(String server) {
    boolean isRedis8 = server.startsWith("redis-8");
    boolean fieldsExpire = server.compareTo("redis-7.4") >= 0;
    String early = fieldsExpire ? "@4000000000123" : "";
    String late = fieldsExpire ? "@4000000000456" : "";
    SortedMap<String, String> keys = new TreeMap<>();
    keys.put("0/string", "string text");
    keys.put("0/number", "string -70000");
    keys.put("0/compressed", "string " + LONG);
    keys.put("0/expiring", "string@4000000000123 x");
    keys.put("0/list", "list a 1 " + LONG + " -300 b");
    keys.put("0/intset", "set -2 1 70000");
    keys.put("0/packed-set", "set 1 a");
    keys.put("0/set", "set a " + LONG + " b c d");
    keys.put("0/packed-zset", "zset a=1.5 b=-Infinity");
    keys.put("0/zset", "zset a=1.0 b=2.0 c=3.25 d=Infinity");
    keys.put("0/packed-hash", "hash a=1 b=x");
    keys.put("0/hash", "hash a=1 b=2 c=3 d=" + LONG);
    keys.put("0/expiring-packed-hash", "hash a=1" + early + " b=2");
    keys.put("0/expiring-hash", "hash a=1" + early + " b=2 c=3" + late + " d=4");
    keys.put(
        "0/stream",
        "stream 1-1[a, 1] 3-1[b, 3, c, 4] last=3-1 group@3-1 consumer=reader 1-1>reader*1 3-1>reader*1");
    keys.put("0/empty-stream", "stream last=0-0 group@0-0");
    String owner = server.equals("redis-8.8") ? "" : "reader";
    keys.put(
        "0/released", "stream 1-1[a, 1] last=1-1 group@1-1 consumer=reader 1-1>" + owner + "*1");
    keys.put("3/elsewhere", "string 3");
    if (!server.equals("redis-6.2")) {
      keys.put("library", "#!lua name=library");
    }
    if (isRedis8) {
      keys.put("0/vectors", "other (the module type vectorset)");
    }
    if (server.equals("redis-8.8")) {
      keys.put("0/array", "other (the type array)");
    }
    return keys;
  }

  @ParameterizedTest
  @FieldSource("SERVERS")
  void fileOfARealServer_hasItsKeys(String server) throws IOException {
    SortedMap<String, String> keys = RdbText.of(RdbText.recorded(server), MAX_BYTES);

    if (server.startsWith("redis-8")) {
      assertTrue(keys.remove("0/idempotent").endsWith("(the idempotency keys of XADD IDMP)"));
    }
    assertEquals(expected(server), keys);
  }

  @ParameterizedTest
  @FieldSource("SERVERS")
  void keysOverTheLimit_areSkipped_andTheOthersRead(String server) throws IOException {
    SortedMap<String, String> expected = expected(server);
    expected.replaceAll((key, value) -> value.contains(LONG) ? "too large" : value);

    SortedMap<String, String> keys = RdbText.of(RdbText.recorded(server), LONG.length() - 1);

    keys.remove("0/idempotent");
    assertEquals(expected, keys);
  }

  @ParameterizedTest
  @FieldSource("SERVERS")
  void valuesThatAreReadInPartOrNotAtAll_arePassedOver(String server) throws IOException {
    byte[] file = RdbText.recorded(server);
    for (int partsRead = 0; partsRead < 8; partsRead++) {
      RdbReader reader = new RdbReader(new ByteArrayInputStream(file), MAX_BYTES);
      for (RdbRecord record = reader.next(); record != null; record = reader.next()) {
        for (int i = 0; i < partsRead && record instanceof RdbRecord.Key key; i++) {
          key.value().next();
        }
      }
      assertEquals(file.length, reader.offset());
    }
  }

  @Test
  void damage_isReportedWithItsOffset() throws IOException {
    byte[] file = RdbText.recorded("redis-7.0");
    String text = new String(file, ISO_8859_1);
    int type = text.indexOf("\6string\4text") - 1;

    assertEquals("the unknown type or opcode 99 at offset " + type, failure(with(file, type, 99)));
    assertEquals(
        "a checksum that does not match the bytes before it at offset " + (file.length - 8),
        failure(with(file, type + 2, 'S')));
    assertEquals("unexpected end at offset 200", failure(Arrays.copyOf(file, 200)));
    assertEquals("no RDB header at offset 0", failure(with(file, 0, '*')));
    assertTrue(failure(with(file, 7, '3')).matches("RDB version 3., which is far later.*"));
  }

  /** Opcodes of clusters and of modules, which the recorded files lack. */
  @ParameterizedTest
  @CsvSource({
    "REDIS0014, f4 01 02 00, string v",
    "REDIS0014, f8 05, string v",
    "REDIS0014, fd 00943577, string@2000000000000 v",
    "REDIS0014, f7 81bde72da2bb1eb400 02 02 05 0178 03 00000000 00, string v",
    "REDIS0014, f3 01 6b6d6574 02 05 00, string (a module's key metadata) v",
    "VALKEY080, f3 036a6f62 01 00 05, string v"
  })
  void opcodeBeforeAKey_isUnderstood(String header, String opcode, String key) throws IOException {
    byte[] file = file(header, opcode + "00016b0176ff0000000000000000");

    assertEquals(Map.of("0/k", key), RdbText.of(file, MAX_BYTES));
  }

  /** Before version 5, a file has no checksum. */
  @ParameterizedTest
  @CsvSource({
    "REDIS0002, 09016b 0f 02 0161 010231 0000 0162 02007879 ff ff, hash a=1 b=xy",
    "REDIS0003, 09016b 07 fe 0161 010031 ff ff, hash a=1",
    "REDIS0004, 03016b 01 0161 03312e35 ff, zset a=1.5",
    "REDIS0006, 03016b 02 0161 fe 0162 ff ff0000000000000000, zset a=Infinity b=-Infinity",
    "REDIS0015, 00016b 0176 ff0000000000000000, string v"
  })
  void oldestAndNewestVersions_areRead(String header, String body, String key) throws IOException {
    assertEquals(Map.of("0/k", key), RdbText.of(file(header, body), MAX_BYTES));
  }

  @ParameterizedTest
  @CsvSource({"REDIS0016, 16", "REDIS0020, 20", "VALKEY081, 81", "VALKEY085, 85"})
  void slightlyNewerVersion_isReadWithAWarningUntilSomethingIsUnknown(String header, int version)
      throws IOException {
    byte[] file = file(header, "00016b 0176 ff0000000000000000");

    assertEquals(Map.of("0/k", "string v"), RdbText.of(file, MAX_BYTES));
    assertTrue(warning(file).orElseThrow().startsWith("RDB version " + version + " is later"));
    String failure = failure(file(header, "00016b 0176 40"));
    assertTrue(failure.contains("opcode 64 of the newer RDB version " + version), failure);
  }

  @Test
  void newerValkey_keepsValkeysMeaningOfDisputedCodes() throws IOException {
    byte[] slotImport = file("VALKEY081", "f3 036a6f62 01 00 05 00016b0176 ff0000000000000000");

    assertEquals(Map.of("0/k", "string v"), RdbText.of(slotImport, MAX_BYTES));
    assertTrue(failure(file("VALKEY081", "18")).startsWith("the unknown type or opcode 24"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"REDIS0021", "VALKEY086"})
  void farNewerVersion_isRefused(String header) {
    assertTrue(failure(file(header, "ff0000000000000000")).contains("which is far later than"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"REDIS0015", "VALKEY080"})
  void knownVersion_hasNoWarning(String header) throws IOException {
    assertEquals(Optional.empty(), warning(file(header, "")));
  }

  private static Optional<String> warning(byte[] file) throws IOException {
    return new RdbReader(new ByteArrayInputStream(file), MAX_BYTES).versionWarning();
  }

  @Test
  void zipmap_takesLengthsOfFourBytes() throws IOException {
    byte[] file =
        file("REDIS0002", "09016b 4108 01 0161 fefe000000 00" + "78".repeat(254) + "ff ff");

    assertEquals(Map.of("0/k", "hash a=" + "x".repeat(254)), RdbText.of(file, MAX_BYTES));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1d", "1e", "1f", "20", "f2"})
  void hashTemplates_areRefusedByName(String code) {
    assertTrue(failure(file("REDIS0015", code)).startsWith("a hash template of Redis 8.10"));
    assertTrue(failure(file("REDIS0014", code)).startsWith("the unknown type"));
  }

  private static byte[] file(String header, String hex) {
    return new RdbOutput()
        .raw(header.getBytes(ISO_8859_1))
        .raw(HexFormat.of().parseHex(hex.replace(" ", "")))
        .toBytes();
  }

  /** The check value of CRC-64/REDIS in Greg Cook's catalogue of CRC algorithms. */
  @Test
  void checksum_isThatOfRedis() {
    assertEquals(0xe9c6d914c4b8d9caL, Crc64.update(0, "123456789".getBytes(US_ASCII), 0, 9));
  }

  private static byte[] with(byte[] file, int offset, int other) {
    byte[] changed = file.clone();
    changed[offset] = (byte) other;
    return changed;
  }

  private static String failure(byte[] file) {
    return assertThrows(RdbException.class, () -> RdbText.of(file, MAX_BYTES)).getMessage();
  }
}
