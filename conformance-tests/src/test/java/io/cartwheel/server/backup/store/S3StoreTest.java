package io.cartwheel.server.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.backup.SeaweedFs;
import io.cartwheel.server.backup.store.Store.Use;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Against a real server; each test has a prefix of its own, with one committed folder. */
@Tag("long")
@Tag("backup")
class S3StoreTest {
  private static final Duration SHORT_LEASE = Duration.ofSeconds(1);

  @AutoClose private static SeaweedFs server;

  private final String prefix = "a b+é/" + UUID.randomUUID();
  private final List<String> notes = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    server = SeaweedFs.start(directory);
  }

  @BeforeEach
  void commitOneFolder() throws IOException {
    signIn(SeaweedFs.WRITER, SeaweedFs.SECRET);
    try (Store store = open(Use.ADD)) {
      try (FileChannel file = store.beginFolder("backups/first", "manifest")) {
        file.write(UTF_8.encode("text"));
      }
      store.commitFolder("backups/first", "manifest");
    }
  }

  @Test
  void listing_goesBeyondOnePage_whileFilesAreDeleted() throws IOException {
    try (Bucket bucket = Bucket.connect(location(SeaweedFs.BUCKET + "/" + prefix), notes::add)) {
      Set<String> written = new HashSet<>();
      for (int i = 0; i < 20; i++) {
        String name = "chunks/" + i % 4 + "/" + i;
        bucket.put(name, new byte[0]);
        written.add(name);
      }
      bucket.list(
          "chunks",
          3,
          entry -> {
            assertTrue(written.remove(entry.name()), entry.name());
            bucket.delete(entry.name(), Bucket.Guard.NONE);
          });
      assertEquals(Set.of(), written);
      assertEquals(List.of(), server.keys(prefix + "/chunks/"));
    }
  }

  @Test
  void interruptedUpload_staysPartial() throws IOException {
    try (Store store = open(Use.ADD)) {
      store.beginFolder("backups/second", "manifest").close();
    }
    try (Store store = open(Use.READ)) {
      assertEquals(List.of("first", "second.partial"), store.folders("backups"));
      assertThrows(NoSuchFileException.class, () -> store.localCopy("backups/second/manifest"));
    }
  }

  @Test
  void writer_admitsReaders_butNoPrune() throws IOException {
    try (Store writer = open(Use.ADD, SHORT_LEASE);
        Store reader = open(Use.READ)) {
      assertEquals(writer.folders("backups"), reader.folders("backups"));
      assertFails("is in use", () -> open(Use.PRUNE));
      assertFails("is in use", () -> open(Use.ADD));
    }
    assertEquals(List.of(), server.keys(prefix + "/locks/"));
  }

  @Test
  void writerThatStopsRenewing_losesItsLease_andCannotCommitOrDelete() throws IOException {
    try (Store paused = open(Use.ADD, Duration.ofDays(1))) {
      paused.beginFolder("backups/second", "manifest").close();
      open(Use.PRUNE, SHORT_LEASE).close();

      assertFails("lost its lock", () -> paused.commitFolder("backups/second", "manifest"));
      assertFails("lost its lock", () -> paused.deleteFolder("backups/first"));
      assertEquals(List.of("first", "second.partial"), paused.folders("backups"));
    }
  }

  @Test
  void readOnlyCredentials_canRead() throws IOException {
    signIn(SeaweedFs.READER, SeaweedFs.SECRET);
    try (Store store = open(Use.READ)) {
      assertEquals("text", Files.readString(store.localCopy("backups/first/manifest")));
    }
    assertFails("AccessDenied", () -> open(Use.ADD));
  }

  @Test
  void wrongBucketPrefixOrSecret_failsWithoutRetries() {
    notes.clear();
    assertFails("NoSuchBucket", () -> S3Store.open(location("mistyped"), Use.ADD, notes::add));
    assertFails(
        "has no backups", () -> S3Store.open(location(SeaweedFs.BUCKET), Use.PRUNE, notes::add));
    signIn(SeaweedFs.WRITER, "wrong");
    assertFails("SignatureDoesNotMatch", () -> open(Use.READ));
    assertEquals(List.of(), notes);
  }

  private static void signIn(String key, String secret) {
    System.setProperty("aws.accessKeyId", key);
    System.setProperty("aws.secretAccessKey", secret);
  }

  private static S3Location location(String path) {
    return S3Location.parse("s3://" + path, server.endpoint(), null);
  }

  private Store open(Use use) throws IOException {
    return open(use, Lease.DURATION);
  }

  private Store open(Use use, Duration lease) throws IOException {
    return S3Store.open(location(SeaweedFs.BUCKET + "/" + prefix), use, notes::add, lease);
  }

  private static void assertFails(String expected, Executable action) {
    String message = assertThrows(IOException.class, action).getMessage();
    assertTrue(message.contains(expected), message);
  }
}
