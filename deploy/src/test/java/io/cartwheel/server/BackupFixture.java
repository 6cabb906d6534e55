package io.cartwheel.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.backup.BackupJob;
import io.cartwheel.server.backup.Counts;
import io.cartwheel.server.backup.Listener;
import io.cartwheel.server.backup.Manifest;
import io.cartwheel.server.backup.Pruner;
import io.cartwheel.server.backup.Repository;
import io.cartwheel.server.backup.RestoreJob;
import io.cartwheel.server.backup.RestoreOptions;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.backup.RingPart;
import io.cartwheel.server.backup.Verifier;
import io.cartwheel.server.backup.store.DirectoryStore;
import io.cartwheel.server.backup.store.Store;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.ServerUrl;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.DoubleConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** For tests of backups and restores between nodes in this process. */
abstract class BackupFixture {
  static final DoubleConsumer INTERRUPT =
      fraction -> {
        throw new UncheckedIOException(new IOException("interrupted by the test"));
      };

  static final Pruner.Retention KEEP_ONE = new Pruner.Retention(1, Instant.MAX, null);

  @TempDir Path temporary;
  private final List<AutoCloseable> opened = new ArrayList<>();
  final List<String> notes = new ArrayList<>();
  final Set<String> stages = ConcurrentHashMap.newKeySet();
  DoubleConsumer onRestoring = fraction -> {};
  DoubleConsumer onCopying = fraction -> {};

  Runnable onDeleting = () -> {};

  final Listener listener =
      new Listener() {
        @Override
        public void onProgress(String stage, double fraction, long keys) {
          stages.add(stage);
          if (stage.equals("restoring")) {
            onRestoring.accept(fraction);
          } else if (stage.equals("copying")) {
            onCopying.accept(fraction);
          } else if (stage.equals("deleting")) {
            onDeleting.run();
          }
        }

        @Override
        public void note(String text) {
          notes.add(text);
        }
      };

  @AfterEach
  void closeAll() throws Exception {
    Collections.reverse(opened);
    for (AutoCloseable one : opened) {
      one.close();
    }
  }

  RedisConnection node() throws IOException {
    return connect(new OneNode(temporary.resolve("node-" + opened.size())));
  }

  /** Closes the node after the test. */
  RedisConnection connect(OneNode node) throws IOException {
    opened.add(node);
    node.connectWhenServing().close();
    return open(node);
  }

  /** As {@link #connect}, for a node that may never be ready. */
  RedisConnection connectAtOnce(OneNode node) throws IOException {
    opened.add(node);
    return open(node);
  }

  private RedisConnection open(OneNode node) throws IOException {
    RedisConnection connection =
        RedisConnection.open(new ServerUrl("127.0.0.1", node.port(), null));
    opened.add(connection);
    return connection;
  }

  Path directory() {
    return temporary.resolve("backups");
  }

  /** Fills the directory with the backups that an earlier release has made. */
  void copyReleased(String resource) throws IOException {
    Path released = Path.of("src/test/resources", resource);
    try (Stream<Path> files = Files.walk(released)) {
      for (Path file : files.toList()) {
        Files.copy(file, directory().resolve(released.relativize(file)));
      }
    }
  }

  Repository open(Store.Use use) throws IOException {
    return new Repository(DirectoryStore.open(directory(), use));
  }

  List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(directory())) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  long storedBytes() throws IOException {
    return files().stream().mapToLong(file -> file.toFile().length()).sum();
  }

  Manifest create(RedisConnection node) throws IOException {
    try (Repository repository = open(Store.Use.ADD)) {
      return new BackupJob(repository, node.url(), listener).run(Duration.ofSeconds(60));
    }
  }

  Counts restore(RedisConnection node, Mode mode) throws IOException {
    return restore(node, restoreOptions(mode, bytes(""), only(), Set.of(), false));
  }

  Counts restore(RedisConnection node, RestoreOptions options) throws IOException {
    try (Repository repository = open(Store.Use.READ)) {
      return new RestoreJob(repository, node.url(), options, listener).run(repository.find(null));
    }
  }

  List<String> problems(String id) throws IOException {
    try (Repository repository = open(Store.Use.READ)) {
      List<String> problems = new ArrayList<>();
      boolean isWhole = new Verifier(repository, listener).verify(id, problems::add);
      assertEquals(problems.isEmpty(), isWhole);
      return problems;
    }
  }

  static void assertFails(String expected, Executable action) {
    String message = assertThrows(IOException.class, action).getMessage();
    assertTrue(message.contains(expected), message);
  }

  static SortedSet<Integer> only(Integer... databases) {
    return new TreeSet<>(List.of(databases));
  }

  static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  static void addSiblings(RedisConnection node, String key) throws IOException {
    String token = Replies.text(Replies.items(node.call("GET", key, "CONTEXT")).get(0));
    node.call("SET", key, "x", "CONTEXT", token);
    node.call("SET", key, "y", "CONTEXT", token);
  }

  static Set<String> siblings(RedisConnection node, String key) throws IOException {
    return Replies.items(node.call("GET", key, "CONTEXT")).stream()
        .skip(1)
        .map(BackupFixture::shown)
        .collect(Collectors.toSet());
  }

  /** Adds items of about a kilobyte. */
  static void fill(RedisConnection node, String adding, String key, int items) throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    for (int done = 0; done < items; done += 1_000) {
      List<Object> command = new ArrayList<>(List.of(adding, key));
      random.longs(1_000).forEach(item -> command.add(Long.toString(item).repeat(50)));
      node.call(command.toArray());
    }
  }

  static void run(RedisConnection node, String... commands) throws IOException {
    for (String command : commands) {
      node.call((Object[]) command.split(" "));
    }
  }

  static String ask(RedisConnection node, String command) throws IOException {
    return shown(node.ask((Object[]) command.split(" ")));
  }

  static String shown(Reply reply) {
    return switch (reply) {
      case Reply.Array array ->
          array.items().stream().map(BackupFixture::shown).toList().toString();
      case Reply.Bulk bulk -> new String(bulk.bytes(), ISO_8859_1);
      case Reply.Int number -> Long.toString(number.value());
      default -> Replies.isNull(reply) ? "null" : reply.toString();
    };
  }

  /** The options of an undivided restore that destroys no keys unless all of the backup's fit. */
  static RestoreOptions restoreOptions(
      Mode mode,
      byte[] prefix,
      SortedSet<Integer> databases,
      Set<RestoreOptions.Kind> skipped,
      boolean resumes) {
    return new RestoreOptions(
        mode, prefix, databases, skipped, resumes, RingPart.WHOLE, false, false);
  }
}
