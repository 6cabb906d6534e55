package io.cartwheel.conformance.differential;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Random JSON commands give the same replies and documents as in Kvrocks. {@code JsonCommandsTest}
 * has the cases in which Kvrocks departs from Redis.
 */
@Tag("long")
@Tag("compatibility")
class JsonDifferentialTest {
  private static final int COMMANDS = 10_000;
  private static final int TIMEOUT_MILLIS = 30_000;
  private static final String KEY = "document";

  private record Outcome(Object reply, JsonElement document) {}

  @Test
  void randomCommands_agreeWithKvrocks(@TempDir Path directory) {
    long seed = Long.getLong("cartwheel.seed", 1);
    RandomJson random = new RandomJson(seed);
    List<String> differences = new ArrayList<>();
    try (RealRedis kvrocks = RealRedis.kvrocks(directory);
        TestCluster cluster = SharedCluster.start(1);
        Jedis theirs = new Jedis("127.0.0.1", kvrocks.port(), TIMEOUT_MILLIS);
        Jedis ours = new Jedis("127.0.0.1", cluster.node(0).port(), TIMEOUT_MILLIS)) {
      for (int compared = 0; compared < COMMANDS; ) {
        String document = random.document();
        List<String> command = random.command(KEY);
        call(theirs, List.of("JSON.SET", KEY, "$", document));
        if (isComparable(command, theirs)) {
          call(ours, List.of("JSON.SET", KEY, "$", document));
          Outcome actual = run(ours, command);
          Outcome expected = withoutEmptiedKey(command, run(theirs, command));
          if (!expected.equals(actual)) {
            differences.add(command + " on " + document + ": " + actual + ", not " + expected);
          }
          compared++;
        }
      }
    }
    differences.sort(Comparator.comparingInt(String::length));
    differences.stream().limit(30).forEach(System.out::println);
    assertEquals(0, differences.size(), "differences with -Dcartwheel.seed=" + seed);
  }

  /** Judges by Kvrocks's own matches, so that a wrong match here excuses nothing. */
  private static boolean isComparable(List<String> command, Jedis kvrocks) {
    String path = command.get(2);
    List<JsonElement> matches = matches(kvrocks, path);
    return switch (command.get(0)) {
      // Kvrocks creates missing parents, and answers OK where it has set nothing.
      case "JSON.SET", "JSON.MSET" -> !matches.isEmpty() || addsMember(kvrocks, path);
      // Kvrocks deletes a match whose patch is null; RFC 7396 makes it null.
      case "JSON.MERGE" -> !matches.isEmpty() && !command.get(3).equals("null");
      // Kvrocks 2.14 drops the connection when it searches an empty array.
      case "JSON.ARRINDEX" -> !matches.contains(new JsonArray());
      // Kvrocks answers null for an index out of range, and for the index that appends.
      case "JSON.ARRINSERT" -> {
        int index = Integer.parseInt(command.get(3));
        yield matches.stream()
            .noneMatch(match ->
                match instanceof JsonArray array
                    && (index < -array.size() || index >= array.size()));
      }
      // Kvrocks also counts the matches inside a value that it removes.
      case "JSON.DEL", "JSON.CLEAR" ->
          !path.contains("..")
              || matches.size() < 2
              || matches.stream().noneMatch(match -> match.isJsonArray() || match.isJsonObject());
      default -> true;
    };
  }

  private static boolean addsMember(Jedis kvrocks, String path) {
    return path.matches("\\$(\\.\\w)+")
        && matches(kvrocks, path.substring(0, path.lastIndexOf('.'))).stream()
            .anyMatch(JsonElement::isJsonObject);
  }

  private static List<JsonElement> matches(Jedis server, String path) {
    return call(server, List.of("JSON.GET", KEY, path)).getAsJsonArray().asList();
  }

  /** Redis documents that JSON.DEL deletes a key whose root it has emptied; Kvrocks keeps it. */
  private static Outcome withoutEmptiedKey(List<String> command, Outcome outcome) {
    boolean isEmptied =
        command.get(0).equals("JSON.DEL")
            && !outcome.reply.equals(new JsonPrimitive(0))
            && List.of(new JsonArray(), new JsonObject()).contains(outcome.document);
    return isEmptied ? new Outcome(outcome.reply, JsonNull.INSTANCE) : outcome;
  }

  /** Kvrocks edits the last match first, so the results of writes are compared in any order. */
  private static Outcome run(Jedis server, List<String> command) {
    JsonElement reply = call(server, command);
    boolean isRead = command.get(0).matches(".*(GET|TYPE|LEN|KEYS|INDEX)");
    return new Outcome(
        !isRead && reply instanceof JsonArray results
            ? results.asList().stream()
                .map(JsonDifferentialTest::withoutNumberType)
                .sorted()
                .toList()
            : reply,
        call(server, List.of("JSON.GET", KEY)));
  }

  /** Kvrocks turns a whole result of a fractional operand into an integer. */
  private static String withoutNumberType(JsonElement result) {
    return result.toString().replaceFirst("\\.0$", "");
  }

  private static JsonElement call(Jedis server, List<String> command) {
    try {
      return parsed(
          server.sendCommand(
              () -> command.get(0).getBytes(UTF_8),
              command.stream().skip(1).toArray(String[]::new)));
    } catch (JedisDataException e) {
      return new JsonPrimitive("an error");
    } catch (JedisConnectionException e) {
      throw new AssertionError("no reply to " + command, e);
    }
  }

  /** Texts are compared as JSON, in which the order of members does not count. */
  private static JsonElement parsed(Object reply) {
    if (reply instanceof List<?> items) {
      JsonArray array = new JsonArray();
      items.forEach(item -> array.add(parsed(item)));
      return array;
    }
    return JsonParser.parseString(
        reply instanceof byte[] text ? new String(text, UTF_8) : String.valueOf(reply));
  }
}
