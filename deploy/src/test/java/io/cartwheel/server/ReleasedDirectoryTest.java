package io.cartwheel.server;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens a data directory that release 0.1.0 has written, with keys of every type, and reads them
 * back. {@code released-directory/record.sh} has the commands that wrote them.
 */
@Tag("slow")
class ReleasedDirectoryTest {
  static final Map<String, String> SETTINGS =
      Map.of("storage.engine", "rocksdb", "node.name", "recorded", "cluster.partitions", "8");

  /** Runs a command, and returns the strings and numbers of its reply, joined by spaces. */
  private static final String FLATTEN =
      """
      local function flat(reply)
        if type(reply) ~= 'table' then return tostring(reply) end
        for i, item in ipairs(reply) do reply[i] = flat(item) end
        return table.concat(reply, ' ')
      end
      return flat(redis.call(ARGV[1], KEYS[1], unpack(ARGV, 2)))
      """;

  @TempDir private Path directory;

  @Test
  void everyType_isReadBack_andCanBeChanged() throws IOException {
    unpack("0.1.0.zip", directory);
    try (OneNode node = new OneNode(directory, SETTINGS);
        OneNode.Connection client = node.connectWhenServing()) {
      assertEquals(":40", client.line("DBSIZE"));
      assertTrue(client.line("KEYS *").startsWith("*40 "));
      for (String prefix : List.of("stopped:", "killed:")) {
        Keys keys = new Keys(client, prefix);
        assertStrings(keys);
        assertExpiries(keys);
        assertCollections(keys, 3);
        assertCollections(keys, 1000);
      }
      assertEquals("+OK", client.line("SELECT 1"));
      assertEquals(":0", client.line("DBSIZE"));
    }
  }

  private static void assertStrings(Keys keys) throws IOException {
    keys.expect("GET string", "text");
    keys.expect("INCR counter", "43");
    keys.expect("GETRANGE long-string 299999 -1", "x");
    keys.expect("BITPOS bitmap 1", "100");
    keys.expect("PFCOUNT hyperloglog", "3");
    keys.expect("GEOHASH geo Palermo", "sqc8b49rny0");
    keys.expect("EXISTS deleted", "0");
    String siblings = keys.client.ask("GET", keys.prefix + "siblings", "CONTEXT");
    assertTrue(siblings.matches("\\*3 \\S+ \\S+ (\\$1 a \\$1 b|\\$1 b \\$1 a)"), siblings);
  }

  private static void assertExpiries(Keys keys) throws IOException {
    keys.expect("PEXPIRETIME expiring", "4000000000000");
    keys.expect("PEXPIRETIME expiring-set", "4000000000000");
    keys.expect("HPEXPIRETIME fields FIELDS 2 lasting expiring", "-1 4000000000000");
    keys.expect("HINCRBY fields counter 1", "8");
    keys.expect("EXISTS expired", "0");
  }

  private static void assertCollections(Keys keys, int size) throws IOException {
    String numbers = each(size, Integer::toString);
    keys.expect("HMGET hash" + size + " 0 " + numbers, "false " + each(size, i -> "v" + i));
    keys.expect("HLEN hash" + size, Integer.toString(size));
    keys.expect("SMISMEMBER set" + size + " 0 " + numbers, "0 " + each(size, i -> "1"));
    keys.expect("SCARD set" + size, Integer.toString(size));
    keys.expect("ZRANGE zset" + size + " 0 -1 WITHSCORES", each(size, i -> i + " " + i));
    keys.expect("LRANGE list" + size + " 0 -1", numbers);
    keys.expect("XRANGE stream" + size + " - +", each(size, i -> i + "-1 n " + i));
    keys.expect("XPENDING stream" + size + " group", "1 2-1 2-1 reader 1");

    keys.expect("RPUSH list" + size + " last", Integer.toString(size + 1));
    keys.expect("ZADD zset" + size + " 1.5 between", "1");
    keys.expect("ZRANK zset" + size + " 2", "2");
    keys.expect("XADD stream" + size + " " + size + "-* n x", size + "-2");
    keys.expect("EXISTS deleted-list", "0");
  }

  private static String each(int size, IntFunction<String> text) {
    return IntStream.rangeClosed(1, size).mapToObj(text).collect(joining(" "));
  }

  private record Keys(OneNode.Connection client, String prefix) {
    /** The second word of the command is a key without the prefix. */
    void expect(String command, String reply) throws IOException {
      List<String> given = List.of(command.split(" "));
      List<String> words =
          new ArrayList<>(List.of("EVAL", FLATTEN, "1", prefix + given.get(1), given.get(0)));
      words.addAll(given.subList(2, given.size()));
      assertEquals(
          "$" + reply.length() + " " + reply,
          client.ask(words.toArray(String[]::new)),
          prefix + command);
    }
  }

  static void unpack(String archive, Path directory) throws IOException {
    try (ZipInputStream zip =
        new ZipInputStream(
            ReleasedDirectoryTest.class.getResourceAsStream("/released-directory/" + archive))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.isDirectory()) {
          Files.createDirectories(directory.resolve(entry.getName()));
        } else {
          Files.copy(zip, directory.resolve(entry.getName()));
        }
      }
    }
  }
}
