package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.backup.KeyPart;
import io.cartwheel.server.backup.Counts;
import io.cartwheel.server.backup.RestoreOptions;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Restores that send keys straight to their owners, and those that must not. */
@Tag("slow")
@Timeout(300)
class PagedRestoreTest extends BackupFixture {
  private static final String BY_COMMANDS = "writing by commands, which is slower: ";

  @Test
  void membersSendEachOtherUnderOnePercentOfTheData() throws Exception {
    int keys = 3_000;
    byte[] value = new byte[12_000];
    try (RedisConnection source = node()) {
      for (int i = 0; i < keys; i++) {
        source.call(i % 2 == 0 ? words("SET", "k" + i, value) : words("HSET", "k" + i, "f", value));
      }
      run(source, "RING KEYSPACE SET default consistency transactional");
      awaitKeyspaces(source);
      create(source);
    }
    List<RedisConnection> members = threeMembers();
    // The check for existing keys sends some 20 KB for each database, however small the backup is.
    RestoreOptions options = restoreOptions(Mode.EMPTY, bytes(""), only(0), Set.of(), false);
    long before = sum(members, "transport_bytes_sent");

    assertEquals(new Counts(keys, 0, 0), restore(members.get(0), options));

    long sent = sum(members, "transport_bytes_sent") - before;
    assertTrue(
        sent < (long) keys * value.length / 100,
        "%s bytes, %s in exchanges, %s".formatted(sent, sum(members, "antientropy_bytes"), notes));
    for (RedisConnection member : members) {
      assertEquals(Integer.toString(keys), ask(member, "DBSIZE"));
      for (int i = 0; i < keys; i += 100) {
        assertEquals(value.length, Replies.bytes(member.call("GET", "k" + i, "R", 1)).length);
      }
    }
    assertEquals(0, sum(members, "antientropy_bytes"));
  }

  @Test
  @Timeout(90)
  void keysThatALostToolHasLeftAtTheirFirstOwners_areRepairedAtOnce_soAFlushFindsThem()
      throws Exception {
    int keys = 100;
    ByteWriter page = new ByteWriter();
    for (int i = 0; i < keys; i++) {
      add(page, 0, "k" + i, Sibling.STRING, true, "v");
    }
    List<RedisConnection> members = threeMembers();

    for (RedisConnection member : members) {
      try (RedisConnection tool = RedisConnection.open(member.url())) {
        String fingerprint = Replies.text(Replies.items(tool.call("RESTORER", "PLACEMENT")).get(0));
        long now = System.currentTimeMillis();
        tool.call("RESTORER", "CREATE", fingerprint, 1, now, page.toByteArray());
      }
    }

    // No read may ask for the keys, since it would repair them.
    while (!Replies.pairs(ask(members.get(0), "RING NODES")).stream()
        .allMatch(node -> Integer.toString(keys).equals(node.get("keys")))) {
      Thread.sleep(50);
    }
    run(members.get(0), "FLUSHALL");
    for (RedisConnection member : members) {
      assertEquals("[]", ask(member, "KEYS *"));
    }
  }

  private static void awaitKeyspaces(RedisConnection node) throws IOException {
    while (!ask(node, "RING KEYSPACE STATUS").contains("step=done")) {
      Retries.sleep(10);
    }
  }

  private static Object[] words(Object... words) {
    return words;
  }

  /**
   * An exchange repeats the megabytes that are in transit, which is much of so small a restore.
   * Every member begins one after a pause longer than {@code replica-timeout}, so that must outlast
   * a full garbage collection of the JVM that they share.
   */
  private List<RedisConnection> threeMembers() throws Exception {
    List<Integer> ports = Stream.generate(OneNode::freePort).distinct().limit(3).toList();
    String seeds =
        ports.stream().map(port -> "127.0.0.1:" + (port + 10_000)).collect(Collectors.joining(","));
    List<RedisConnection> members = new ArrayList<>();
    for (int port : ports) {
      Map<String, String> settings =
          Map.of(
              "resp.port", Integer.toString(port),
              "cluster.seeds", seeds,
              "keyspaces.default.consistency", "transactional",
              "request-timeout", "20s",
              "reap.floor", "120s",
              "replica-timeout", "9s",
              "attempt-timeout", "2s",
              "heartbeat.timeout", "10s",
              "antientropy.interval", "1h");
      members.add(connectAtOnce(new OneNode(temporary.resolve("member-" + port), settings)));
    }
    for (RedisConnection member : members) {
      awaitKeyspaces(member);
      while (!ask(member, "RING OKTOSTOP").contains("OK]")
          || sum(members, "ring_partitions_not_current") > 0) {
        Thread.sleep(50);
      }
    }
    return members;
  }

  private static long sum(List<RedisConnection> nodes, String field) throws IOException {
    long sum = 0;
    for (RedisConnection node : nodes) {
      sum += Long.parseLong(Replies.infoFields(ask(node, "INFO everything")).get(field).strip());
    }
    return sum;
  }

  private static void setKeys(RedisConnection node, int count, String value) throws IOException {
    List<Object> command = new ArrayList<>(List.of("MSET"));
    for (int i = 0; i < count; i++) {
      command.addAll(List.of("k" + i, value));
    }
    node.call(command.toArray());
  }

  @Test
  void clientsWrite_isOverwrittenIfItCameFirst_andStaysIfItSawTheRestoredValue() throws Exception {
    RedisConnection source = node();
    setKeys(source, 300, "1000");
    create(source);
    RedisConnection target = node();
    long[] expected = new long[300];
    int[] next = {0};
    onRestoring =
        fraction -> {
          for (int i = 0; i < 20; i++) {
            int key = next[0]++ % expected.length;
            long count = assertDoesNotThrow(() -> Replies.number(target.call("INCR", "k" + key)));
            expected[key] += count > 1_000 ? 1 : 0;
          }
        };

    assertEquals(new Counts(300, 0, 0), restore(target, Mode.EMPTY));

    for (int key = 0; key < expected.length; key++) {
      assertEquals(List.of("" + (1_000 + expected[key])), List.copyOf(siblings(target, "k" + key)));
    }
  }

  @Test
  void tombstones_andASubscriberToEvents_eachTurnItToCommands() throws IOException {
    RedisConnection source = node();
    setKeys(source, 6_000, "v");
    create(source);
    // The backup of a new node may have noted that it waited for the node.
    notes.clear();
    run(source, "FLUSHALL");

    assertEquals(new Counts(6_000, 0, 0), restore(source, Mode.EMPTY));
    assertTrue(notes.get(0).startsWith(BY_COMMANDS + "most keys have tombstones"), notes::toString);
    assertEquals("6000", ask(source, "DBSIZE"));

    RedisConnection target = node();
    run(target, "CONFIG SET notify-keyspace-events Kg");
    try (RedisConnection subscriber = RedisConnection.open(target.url())) {
      run(subscriber, "SUBSCRIBE __keyspace@0__:k7");
      restore(target, Mode.EMPTY);

      assertEquals("[message, __keyspace@0__:k7, restore]", shown(subscriber.receive()));
      assertTrue(notes.toString().contains("a client subscribes to keyspace"), notes::toString);
    }
  }

  @Test
  void pages_needTheRightToWriteAllKeys_andHoldOnlyWhatACommandWouldStore() throws IOException {
    RedisConnection node =
        connect(new OneNode(temporary.resolve("node"), Map.of("max-value-size", "2kb")));
    run(node, "RING KEYSPACE SET cache: max-size 1mb");
    awaitKeyspaces(node);
    String fingerprint = Replies.text(Replies.items(node.call("RESTORER", "PLACEMENT")).get(0));
    Element member = new Element(ElementKind.MEMBER.stored(bytes("m")), Element.NO_VALUE);
    Element misplaced = new Element(bytes("\0hashm"), Element.NO_VALUE);
    ByteWriter page = new ByteWriter();
    add(page, 0, "good", Sibling.SET, true, "", member);
    add(page, 0, "twice", Sibling.SET, true, "", member, member);
    add(page, 0, "misplaced", Sibling.SET, true, "", misplaced);
    add(page, 0, "half", Sibling.SET, false, "", member);
    add(page, 0, "json", Sibling.JSON, true, "{");
    add(page, 0, "cache:1", Sibling.STRING, true, "v");
    add(page, 99, "database", Sibling.STRING, true, "v");
    add(page, 0xff_ffff, "restore/progress", Sibling.STRING, true, "v");
    byte[] small = page.toByteArray();
    page.clear();
    add(page, 0, "long", Sibling.STRING, true, "x".repeat(3_000));
    ByteWriter first = new ByteWriter().writeRaw(page.buffer(), 0, 2_000);
    ByteWriter second = new ByteWriter().writeRaw(page.buffer(), 2_000, page.size() - 2_000);
    long now = System.currentTimeMillis();

    for (String rights :
        List.of("~good +@all", "%R~* +@all", "~* +@all -@admin", "~* +@admin -@write")) {
      run(node, "ACL SETUSER ann reset on >pw +ping " + rights);
      try (RedisConnection ann =
          RedisConnection.open(node.url().withUser("ann").withPassword("pw"))) {
        for (String step : List.of("CREATE", "COPY", "SETTLE")) {
          String reply = shown(ann.ask("RESTORER", step, fingerprint, 1, now, small));
          assertTrue(reply.contains("NOPERM"), rights + ": " + reply);
        }
      }
    }
    for (String step : List.of("CREATE", "COPY", "SETTLE")) {
      byte[] left =
          Replies.bytes(
              node.call(
                  "RESTORER",
                  step,
                  fingerprint,
                  1,
                  now,
                  small,
                  first.toByteArray(),
                  second.toByteArray()));
      assertEquals("{1, 2, 3, 4, 5, 6, 7, 8}", BitSet.valueOf(left).toString());
    }
    assertEquals("[good]", ask(node, "KEYS *"));
    assertEquals("", ask(node, "RESTORER PROGRESS"));

    small[small.length - 1] ^= 1;
    assertFails(
        "no page of a backup", () -> node.call("RESTORER", "CREATE", fingerprint, 1, now, small));
    assertFails("out of range", () -> node.call("RESTORER", "CREATE", fingerprint, 1, -1, small));
    assertFails("have changed", () -> node.call("RESTORER", "CREATE", 0, 1, now, ""));
  }

  private static void add(
      ByteWriter page,
      int database,
      String key,
      byte type,
      boolean isLast,
      String value,
      Element... elements) {
    KeyPart part =
        new KeyPart(type, true, isLast, Sibling.NO_EXPIRY, bytes(value), List.of(elements));
    page.writeVarint(database).writeBytes(bytes(key)).writeBytes(part.encode());
  }
}
