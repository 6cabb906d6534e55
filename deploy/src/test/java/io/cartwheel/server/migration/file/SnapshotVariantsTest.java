package io.cartwheel.server.migration.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.client.TargetLimits;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.DryRunSink;
import io.cartwheel.server.migration.sink.OnConflict;
import io.cartwheel.server.migration.sink.Selection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class SnapshotVariantsTest {
  @TempDir private Path directory;
  private final Report report = new Report(problem -> {}, warning -> {});

  /** Two strings, each after the given bytes, and no checksum. */
  private static String snapshot(String beforeKey) {
    return "REDIS0012" + beforeKey + "\0\1a\1x" + beforeKey + "\0\1b\1y\377" + "\0".repeat(8);
  }

  private static byte[] gzip(String content) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(file)) {
      out.write(content.getBytes(ISO_8859_1));
    }
    return file.toByteArray();
  }

  private FileImport read(byte[] content) throws IOException {
    Path path = Files.write(directory.resolve("backup"), content);
    FileImport job =
        new FileImport(
            new FileImport.Options(
                path, Selection.ALL, OnConflict.KEEP, TargetLimits.DEFAULTS, directory),
            null,
            report);
    job.run(() -> new DryRunSink(1, report));
    return job;
  }

  @Test
  void gzippedBackupOfRedisEnterpriseOnFlash_isRead() throws IOException {
    FileImport job = read(gzip(snapshot((char) 107 + "\101\2")));

    assertEquals(2, report.count(Report.Outcome.WRITTEN));
    assertFalse(job.isFromRedisCluster());
  }

  @Test
  void sizesOfSlots_markTheFileOfARedisCluster() throws IOException {
    assertTrue(read(snapshot((char) 244 + "\7\1\0").getBytes(ISO_8859_1)).isFromRedisCluster());
  }

  @Test
  void gzipThatIsCutOrDamaged_orHoldsCommands_importsNothing() throws IOException {
    byte[] whole = gzip(snapshot(""));
    List<byte[]> files =
        new ArrayList<>(List.of(gzip("text"), gzip(snapshot("") + "*1\r\n$4\r\nPING\r\n")));
    for (int length = 2; length < whole.length; length++) {
      files.add(Arrays.copyOf(whole, length));
    }
    whole[whole.length - 8]++;
    files.add(whole);

    for (byte[] file : files) {
      String message = assertThrows(IOException.class, () -> read(file)).getMessage();
      assertTrue(message.matches(".*backup cannot be read: .*gzip.*"), message);
    }
    assertEquals(0, report.count(Report.Outcome.WRITTEN));
  }
}
