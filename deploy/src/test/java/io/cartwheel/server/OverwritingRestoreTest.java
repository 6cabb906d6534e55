package io.cartwheel.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.backup.Counts;
import io.cartwheel.server.backup.RestoreOptions;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.backup.RingPart;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
@Tag("backup")
class OverwritingRestoreTest extends BackupFixture {
  @Test
  void keysOfTheBackup_areReplacedWhole_andAllOthersStay() throws IOException {
    RedisConnection node = node();
    run(
        node,
        "MSET a:text old a:gone old b:text old",
        "HSET a:hash f old",
        "INCRBY a:count 5",
        "RPUSH a:list old");
    addSiblings(node, "a:twins");
    create(node);
    run(
        node,
        "MSET a:text new a:added new b:text new a:list new a:twins new",
        "DEL a:gone",
        "HSET a:hash g new",
        "INCR a:count");

    Counts counts =
        restore(node, restoreOptions(Mode.OVERWRITE, bytes("a:"), only(), Set.of(), false));

    assertEquals(new Counts(6, 0, 0), counts);
    assertEquals("[old, old, 5, new, new]", ask(node, "MGET a:text a:gone a:count a:added b:text"));
    assertEquals("[f, old]", ask(node, "HGETALL a:hash"));
    assertEquals("[old]", ask(node, "LRANGE a:list 0 -1"));
    assertEquals(Set.of("x", "y"), siblings(node, "a:twins"));
    assertTrue(notes.toString().contains("counters and fencing tokens"), notes::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"cart:1", "cart:*", ""})
  void keyName_selectsOnlyThatKey_inEveryMode(String name) throws Exception {
    RedisConnection node = node();
    node.call("MSET", name, "old", name + "0", "old");
    create(node);
    node.call("MSET", name, "new", name + "0", "new", name + "1", "new");
    Callable<String> values =
        () ->
            Replies.strings(node.call("MGET", name, name + "0", name + "1")).stream()
                .map(value -> new String(value, UTF_8))
                .collect(Collectors.joining(" "));

    assertThrows(IOException.class, () -> restore(node, oneKey(Mode.EMPTY, name)));
    assertEquals(1, restore(node, oneKey(Mode.MERGE, name)).kept());
    for (Mode mode : List.of(Mode.OVERWRITE, Mode.REPLACE, Mode.EMPTY)) {
      node.call(
          mode == Mode.EMPTY ? new Object[] {"DEL", name} : new Object[] {"SET", name, "new"});

      assertEquals(1, restore(node, oneKey(mode, name)).written(), mode.name());

      assertEquals("old new new", values.call(), mode.name());
    }
  }

  private static RestoreOptions oneKey(Mode mode, String name) {
    return new RestoreOptions(
        mode, bytes(name), only(), Set.of(), false, RingPart.WHOLE, false, true);
  }

  @Test
  void keyThatHasExpiredSinceTheBackup_leavesTheLiveOne() throws Exception {
    RedisConnection node = node();
    String fields = IntStream.range(0, 2_000).mapToObj(i -> " f" + i).collect(Collectors.joining());
    String pairs = fields.replaceAll("\\S+", "$0 old");
    run(node, "RING KEYSPACE SET hidden CONFLICTS newest");
    run(node, "HSET hash" + pairs, "HSET fields" + pairs, "HSET partly lasting old" + pairs);
    create(node); // Loads the classes, so that the next backup is made before the keys expire.
    long deadline = Replies.timeMillis(node.call("TIME")) + 8_000;
    run(
        node,
        "MSET clock 1 text old",
        "PEXPIREAT clock " + deadline,
        "PEXPIREAT text " + deadline,
        "PEXPIREAT hash " + deadline);
    for (String key : List.of("fields", "partly")) {
      run(node, "HPEXPIREAT " + key + " " + deadline + " FIELDS 2000" + fields);
    }
    for (String key : List.of("hidden", "shown")) {
      String token = Replies.text(Replies.items(node.call("GET", key, "CONTEXT")).get(0));
      node.call("SET", key, "lasting", "CONTEXT", token);
      node.call("SET", key, "newest", "PXAT", deadline, "CONTEXT", token);
    }
    create(node);
    run(node, "MSET text live hash live fields live hidden live shown live", "HSET partly added 1");
    while (ask(node, "EXISTS clock").equals("1")) {
      Thread.sleep(50);
    }

    assertEquals(new Counts(2, 0, 5), restore(node, Mode.OVERWRITE));

    assertEquals(
        "[live, live, live, live, lasting]", ask(node, "MGET text hash fields hidden shown"));
    assertEquals("[lasting, old]", ask(node, "HGETALL partly"));
  }

  @Test
  void resume_continuesInTheMiddleOfALargeKey() throws IOException {
    RedisConnection node = node();
    fill(node, "RPUSH", "list", 6_000);
    create(node);
    run(node, "RPUSH list later", "SET other 1");
    onRestoring = INTERRUPT;
    assertThrows(UncheckedIOException.class, () -> restore(node, Mode.OVERWRITE));
    assertTrue(Long.parseLong(ask(node, "LLEN list")) < 6_000);
    onRestoring = fraction -> {};

    restore(node, restoreOptions(Mode.EMPTY, bytes(""), only(), Set.of(), true));

    assertEquals("6000", ask(node, "LLEN list"));
    assertEquals("1", ask(node, "GET other"));
  }
}
