package io.cartwheel.conformance.backup;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.cluster.version.KeyType;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Keys of all types and of many sizes, some with expiries or siblings, in two databases. */
final class RandomData {
  private static final long FAR_MILLIS = 4_102_444_800_000L;
  private static final int PIPELINE = 200;

  /** The prefix of the strings that have two values. */
  private static final String SIBLINGS = "siblings";

  private record Entry(int database, String key, KeyType type) {}

  private final SplittableRandom random;
  private final List<Entry> entries = new ArrayList<>();

  RandomData(long seed, int keys) {
    this.random = new SplittableRandom(seed);
    KeyType[] types = KeyType.values();
    for (int i = 0; i < keys; i++) {
      KeyType type = types[i % types.length];
      boolean hasSiblings = type == KeyType.STRING && random.nextInt(4) == 0;
      String name = (hasSiblings ? SIBLINGS : type) + ":" + (i % 50 == 0 ? "{tag}" : "") + i;
      entries.add(new Entry(i < keys * 4 / 5 ? 0 : 3, name, type));
    }
  }

  int keys() {
    return entries.size();
  }

  void writeTo(TestNode node) throws IOException {
    List<String> commands = new ArrayList<>();
    try (RawClient client = node.connect(120_000)) {
      for (Entry entry : entries) {
        commands.add("SELECT " + entry.database);
        if (entry.key.startsWith(SIBLINGS)) {
          run(client, commands);
          String reply = client.call("GET", entry.key, "CONTEXT");
          String token = RawClient.text(RawClient.elements(reply).get(0));
          commands.add("SET %s %s CONTEXT %s".formatted(entry.key, text(), token));
          commands.add("SET %s %s CONTEXT %s".formatted(entry.key, text(), token));
        } else {
          addWrites(entry, commands);
          if (random.nextInt(3) == 0) {
            commands.add("PEXPIREAT " + entry.key + " " + expiry());
          }
        }
        if (commands.size() > PIPELINE) {
          run(client, commands);
        }
      }
      run(client, commands);
    }
  }

  private void addWrites(Entry entry, List<String> commands) {
    // Most collections fit a pack, some only a page, and a few take several commands.
    int kind = random.nextInt(100);
    int size = kind < 85 ? random.nextInt(1, 9) : kind < 99 ? random.nextInt(30, 150) : 700;
    StringBuilder words = new StringBuilder();
    for (int i = 0; i < size; i++) {
      String score = entry.type == KeyType.SORTED_SET ? " " + random.nextDouble() : "";
      String field = entry.type == KeyType.HASH ? " f" + i : "";
      words.append(score).append(field).append(' ').append(text());
    }
    String command =
        switch (entry.type) {
          case STRING ->
              kind < 20 ? "INCRBY KEY " + size : "SET KEY " + text().repeat(size * size / 20 + 1);
          case JSON -> "JSON.SET KEY $ {\"%s\":[%s]}".formatted(text(), size);
          case SET -> "SADD KEY" + words;
          case HASH -> "HSET KEY" + words;
          case SORTED_SET -> "ZADD KEY" + words;
          case LIST -> "RPUSH KEY" + words;
          case STREAM -> "XADD KEY 1-1 field " + text();
          case BLOOM -> "BF.MADD KEY" + words;
        };
    commands.add(command.replace("KEY", entry.key));
    if (entry.type == KeyType.HASH && random.nextBoolean()) {
      commands.add("HPEXPIREAT %s %s FIELDS 1 f0".formatted(entry.key, expiry()));
    } else if (entry.type == KeyType.STREAM && random.nextBoolean()) {
      commands.add("XGROUP CREATE " + entry.key + " group 0");
      commands.add("XREADGROUP GROUP group consumer STREAMS " + entry.key + " >");
    }
  }

  private String text() {
    return Long.toString(random.nextLong() >>> 1, Character.MAX_RADIX);
  }

  private long expiry() {
    return FAR_MILLIS + random.nextInt(1_000_000);
  }

  /** Returns the replies, none of which may be an error, and empties the list. */
  private static List<String> run(RawClient client, List<String> commands) throws IOException {
    for (String command : commands) {
      client.send(command.split(" ", -1));
    }
    List<String> replies = new ArrayList<>();
    for (String command : commands) {
      String reply = client.read();
      assertFalse(reply.startsWith("-"), command + ": " + reply);
      replies.add(reply);
    }
    commands.clear();
    return replies;
  }

  /** What a client reads: each key's values and expiries, and the sizes of the databases. */
  TreeMap<String, String> readFrom(TestNode node) throws IOException {
    TreeMap<String, String> contents = new TreeMap<>();
    try (RawClient client = node.connect(120_000)) {
      for (int database : List.of(0, 3)) {
        client.call("SELECT", "" + database);
        contents.put("size of " + database, client.ask("DBSIZE"));
        List<Entry> all = entries.stream().filter(entry -> entry.database == database).toList();
        for (int from = 0; from < all.size(); from += PIPELINE) {
          read(client, all.subList(from, Math.min(all.size(), from + PIPELINE)), contents);
        }
      }
    }
    return contents;
  }

  private static void read(RawClient client, List<Entry> some, TreeMap<String, String> contents)
      throws IOException {
    List<String> commands = new ArrayList<>();
    for (Entry entry : some) {
      boolean hasSiblings = entry.key.startsWith(SIBLINGS);
      commands.add(hasSiblings ? "GET " + entry.key + " CONTEXT" : "DUMP " + entry.key);
      commands.add(hasSiblings ? "PING" : "PEXPIRETIME " + entry.key);
    }
    List<String> replies = run(client, commands);
    for (int i = 0; i < some.size(); i++) {
      String key = some.get(i).key;
      String value = replies.get(2 * i);
      if (key.startsWith(SIBLINGS)) {
        value = RawClient.elements(value).stream().skip(1).sorted().toList().toString();
      }
      contents.put(key, value + " " + replies.get(2 * i + 1));
    }
  }
}
