package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.server.backup.Forecast;
import io.cartwheel.server.backup.Repository;
import io.cartwheel.server.backup.RestoreJob;
import io.cartwheel.server.backup.RestoreOptions;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.backup.RingPart;
import io.cartwheel.server.backup.store.DirectoryStore;
import io.cartwheel.server.backup.store.Store;
import io.cartwheel.server.client.RedisConnection;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restores of a few keys into a cluster that goes on serving. */
@Tag("slow")
class RestoreBesideLiveKeysTest extends BackupFixture {
  private CliRun restore(RedisConnection node, String options) throws Exception {
    return CliRun.of("restore --port " + node.url().port() + " " + options, directory());
  }

  @Test
  void intoDb_leavesTheLiveKeys_andWritesOnlyTheOtherDatabase() throws Exception {
    RedisConnection node = node();
    run(
        node,
        "HSET cart:1 tea 1",
        "SET cart:2 old",
        "SET other old",
        "SELECT 3",
        "SET cart:3 third",
        "SELECT 0");
    fill(node, "RPUSH", "cart:long", 1_000);
    addSiblings(node, "cart:twins");
    create(node);
    run(node, "DEL cart:1 cart:2 cart:long cart:twins", "HSET cart:1 cake 2");

    assertTrue(restore(node, "--prefix cart: --into-db 9").text().contains("keys restored: 4"));

    assertEquals("[cake, 2]", ask(node, "HGETALL cart:1"));
    assertEquals("0", ask(node, "EXISTS cart:2 cart:long cart:twins"));
    run(node, "SELECT 9", "SET cart:stray 1");
    assertEquals("[tea, 1]", ask(node, "HGETALL cart:1"));
    assertEquals("1000", ask(node, "LLEN cart:long"));
    assertEquals(Set.of("x", "y"), siblings(node, "cart:twins"));
    assertEquals("[old, null, null]", ask(node, "MGET cart:2 cart:3 other"));
    assertTrue(restore(node, "--prefix cart: --into-db 9").err().contains("the target has data"));

    restore(node, "--prefix cart: --db 3 --into-db 9 --replace").text();

    assertEquals("[cart:3]", ask(node, "KEYS *"));
    run(node, "SELECT 0");
    assertEquals("2", ask(node, "EXISTS cart:1 other"));
    assertEquals(2, restore(node, "--db 0,3 --into-db 9").code());
    assertTrue(restore(node, "--into-db 99").err().contains("keys for database 99"));
  }

  @Test
  void dryRun_countsWhatEachModeWouldDo() throws Exception {
    RedisConnection node = node();
    run(node, "MSET a:gone1 1 a:gone2 1 a:both 1 b:both 1");
    fill(node, "RPUSH", "a:long", 1_000);
    create(node);
    run(node, "DEL a:gone1 a:gone2", "MSET a:both 2 a:new1 2 a:new2 2 a:new3 2 b:new 2");

    assertEquals(new Forecast(2, 0, 2, 0, 0, 0), forecast(node, Mode.MERGE));
    assertEquals(new Forecast(2, 2, 0, 0, 0, 0), forecast(node, Mode.OVERWRITE));
    assertLinesMatch(
        List.of(
            "backup: .*",
            "keys to create: 2",
            "keys to replace: 2",
            "keys to delete: 3",
            "dry run: .*"),
        restore(node, "--prefix a: --replace --dry-run").out().lines().toList());
    assertTrue(restore(node, "--into-db 9 --dry-run").out().contains("keys to create: 5"));
    assertEquals("[2, 2, null]", ask(node, "MGET a:both a:new1 a:gone1"));
  }

  private Forecast forecast(RedisConnection node, Mode mode) throws IOException {
    RestoreOptions options = restoreOptions(mode, bytes("a:"), only(), Set.of(), false);
    try (Repository repository = open(Store.Use.READ)) {
      return new RestoreJob(repository, node.url(), options, listener)
          .dryRun(repository.find(null));
    }
  }

  @Test
  void oneKey_readsOnlyItsSegments_andVerifiesThem() throws Exception {
    RedisConnection node = node();
    // One hash tag puts them into one slot, which takes several segments.
    for (int i = 0; i < 40; i++) {
      node.call("MSET", "{tag}" + i, "v".repeat(300_000), "key" + i, i);
    }
    // The list's cuts vary, so other keys must ensure that there are many segments.
    for (int i = 40; i < 200; i++) {
      node.call("SET", "key" + i, i);
    }
    fill(node, "RPUSH", "long", 5_000);
    run(node, "SELECT 3", "SET key7 third", "SELECT 0");
    long segments = create(node).segments();
    assertTrue(segments > 30, segments + " segments");
    run(node, "FLUSHALL");

    for (int i = 0; i < 40; i += 3) {
      Set<String> files = filesToRestore(node, "{tag}" + i, only(0));
      assertTrue(files.size() <= 3, files::toString);
      assertEquals("300000", ask(node, "STRLEN {tag}" + i));
    }
    filesToRestore(node, "long", only());
    assertEquals("5000", ask(node, "LLEN long"));
    Set<String> read = filesToRestore(node, "key7", only());
    assertTrue(read.size() <= 3, read::toString);
    assertEquals("7", ask(node, "GET key7"));
    run(node, "SELECT 3");
    assertEquals("third", ask(node, "GET key7"));

    for (String name : read) {
      Path file = directory().resolve(name);
      byte[] intact = Files.readAllBytes(file);
      Files.write(file, new byte[intact.length]);
      assertFails("is damaged; nothing was restored", () -> filesToRestore(node, "key7", only()));
      Files.write(file, intact);
    }
  }

  @Test
  void oneKey_beforeACutThatTheSizeHasForced_isFound() throws Exception {
    RedisConnection node = node();
    // A key of this size is followed by a cut only if the lower 20 bits of its hash are small.
    List<String> keys =
        IntStream.range(0, 100)
            .mapToObj(i -> "{tag}" + i)
            .filter(key -> (new Key(bytes(key)).hash() & 1 << 19) != 0)
            .limit(16)
            .toList();
    for (String key : keys) {
      node.call("SET", key, "v".repeat(300_000));
    }
    assertEquals(2, create(node).segments());
    run(node, "FLUSHALL");

    for (String key : keys) {
      filesToRestore(node, key, only());
      assertEquals("300000", ask(node, "STRLEN " + key), key);
    }
  }

  /** Restores a key, and returns the chunks that it has read for that. */
  private Set<String> filesToRestore(RedisConnection node, String key, SortedSet<Integer> databases)
      throws IOException {
    Set<String> read = ConcurrentHashMap.newKeySet();
    Store store = DirectoryStore.open(directory(), Store.Use.READ);
    InvocationHandler recording =
        (_, method, arguments) -> {
          if (method.getName().equals("read")) {
            read.add((String) arguments[0]);
          }
          return method.invoke(store, arguments);
        };
    RestoreOptions options =
        new RestoreOptions(
            Mode.OVERWRITE, bytes(key), databases, Set.of(), false, RingPart.WHOLE, false, true);
    try (Repository repository =
        new Repository(
            (Store)
                Proxy.newProxyInstance(
                    Store.class.getClassLoader(), new Class<?>[] {Store.class}, recording))) {
      new RestoreJob(repository, node.url(), options, listener).run(repository.find(null));
    }
    return read;
  }
}
