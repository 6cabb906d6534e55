package io.cartwheel.resp.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RdbWriterTest {
  private static final int MAX_BYTES = 1 << 16;

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"redis-6.2, REDIS0010", "redis-7.2, REDIS0010", "valkey-9.1, REDIS0012"})
  void rewrittenFile_hasTheSameKeys_inTheOldestVersionThatHoldsThem(String server, String header)
      throws IOException {
    byte[] original = RdbText.recorded(server);
    Path path = directory.resolve("copy.rdb");

    try (RdbWriter writer = new RdbWriter(path)) {
      RdbReader reader = new RdbReader(new ByteArrayInputStream(original), MAX_BYTES);
      for (RdbRecord record = reader.next(); record != null; record = reader.next()) {
        if (record instanceof RdbRecord.Key key) {
          assertTrue(writer.write(key));
        } else if (record instanceof RdbRecord.Library library) {
          writer.write(library);
        }
      }
      writer.finish();
    }

    byte[] copy = Files.readAllBytes(path);
    assertEquals(header, new String(copy, 0, header.length(), ISO_8859_1));
    assertEquals(RdbText.of(original, MAX_BYTES), RdbText.of(copy, MAX_BYTES));
  }

  @Test
  void hashThatIsSpooled_keepsAnExpiryOnItsLastField_andLeavesNoSpool() throws IOException {
    List<Part> fields = new ArrayList<>();
    for (int i = 1; i <= 3_000; i++) {
      fields.add(new Part.Field(RdbInput.digits(i), new byte[1_000], i == 3_000 ? 77 : 0));
    }
    Path path = directory.resolve("large.rdb");

    try (RdbWriter writer = new RdbWriter(path)) {
      writer.write(new RdbRecord.Key(0, new byte[] {'k'}, 0, ValueKind.HASH, Parts.of(fields)));
      writer.finish();
    }

    String hash = RdbText.of(Files.readAllBytes(path), MAX_BYTES).get("0/k");
    assertEquals(3_001, hash.split(" ", -1).length);
    assertTrue(hash.contains(" 3000=" + "\0".repeat(1_000) + "@77 "));
    assertEquals(List.of("large.rdb"), List.of(directory.toFile().list()));
  }
}
