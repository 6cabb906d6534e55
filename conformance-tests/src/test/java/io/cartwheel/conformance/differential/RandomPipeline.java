package io.cartwheel.conformance.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Draws pipelines of valid commands whose words and replies lie on both sides of the sizes at which
 * a node pages, postpones or holds back.
 */
final class RandomPipeline {
  private static final int KEYS_OF_A_TYPE = 3;
  private static final int[] VALUE_BYTES = {5, 5, 100, 3_000, 10_000, 40_000, 100_000, 700_000};

  /** More than a page has. */
  private static final int MANY_ELEMENTS = 2_100;

  private static final String COPY =
      "local v = redis.call('GET', KEYS[1]) or '' redis.call('SET', KEYS[2], v) return {v, #v}";
  private static final String ANNOUNCE =
      "redis.call('PUBLISH', ARGV[1], ARGV[2]) return redis.call('LRANGE', KEYS[1], 0, 50)";

  final String channel;

  private final SplittableRandom random;
  private final String prefix;
  private int serial;

  RandomPipeline(SplittableRandom random, String prefix) {
    this.random = random;
    this.prefix = prefix;
    this.channel = prefix + "news";
  }

  /** Redis 7.4 has no JSON, but a compact document reads back like a string. */
  static String[] forRedis(String[] command) {
    return switch (command[0]) {
      case "JSON.SET" -> new String[] {"SET", command[1], command[3]};
      case "JSON.GET" -> new String[] {"GET", command[1]};
      default -> command;
    };
  }

  /** Gives most keys a value, and one collection of each type several pages. */
  List<String[]> fill() {
    List<String[]> commands = new ArrayList<>();
    for (int i = 0; i < KEYS_OF_A_TYPE; i++) {
      commands.add(words("SET", prefix + "string" + i, value()));
      commands.add(words("JSON.SET", prefix + "json" + i, "$", document()));
    }
    commands.add(many("RPUSH", "list0", i -> Stream.of("item" + i)));
    commands.add(many("HSET", "hash0", i -> Stream.of("field" + i, "value" + i)));
    commands.add(many("ZADD", "zset0", i -> Stream.of("" + i, "member" + i)));
    return commands;
  }

  List<String[]> next() {
    List<String[]> commands = new ArrayList<>();
    for (int left = random.nextInt(1, 30); left > 0; left--) {
      switch (random.nextInt(12)) {
        case 0 -> {
          commands.add(words("MULTI"));
          Stream.generate(this::command).limit(random.nextInt(1, 5)).forEachOrdered(commands::add);
          commands.add(words("EXEC"));
        }
        case 1 -> {
          for (int i = random.nextInt(5, 20); i > 0; i--) {
            String key = key("string");
            commands.add(words("GET", key));
            commands.add(words("EXPIRE", key, "3600"));
          }
        }
        default -> commands.add(command());
      }
    }
    return commands;
  }

  private String[] command() {
    return switch (random.nextInt(26)) {
      case 0, 1, 2 -> words("GET", key("string"));
      case 3, 4 -> words("SET", key("string"), value());
      case 5 -> words("SET", key("string"), value(), "GET");
      case 6 -> words("MGET", key("string"), key("string"), key("string"), key("string"));
      case 7 -> words("APPEND", key("string"), "+" + serial++);
      case 8 -> words("GETRANGE", key("string"), "3", "50000");
      case 9 -> words("INCR", key("counter"));
      case 10, 11 -> words("LRANGE", key("list"), "0", "-1");
      case 12 -> words("RPUSH", key("list"), value());
      case 13 -> words("RPOP", key("list"), "2");
      case 14 -> words("HGETALL", key("hash"));
      case 15 -> words("HSET", key("hash"), "field" + random.nextInt(4), value());
      case 16 -> words("ZRANGE", key("zset"), "0", "-1");
      case 17 -> words("XADD", key("stream"), ++serial + "-0", "field", value());
      case 18 -> words("XREVRANGE", key("stream"), "+", "-", "COUNT", "4");
      case 19 -> words("JSON.SET", key("json"), "$", document());
      case 20 -> words("JSON.GET", key("json"));
      case 21 -> words("EVAL", COPY, "2", key("string"), key("string"));
      case 22 -> words("EVAL", ANNOUNCE, "1", key("list"), channel, "script " + serial++);
      case 23 -> words("PUBLISH", channel, value());
      case 24 -> words("ECHO", value());
      default -> words("PING");
    };
  }

  private String[] many(String name, String key, IntFunction<Stream<String>> element) {
    Stream<String> elements = IntStream.range(0, MANY_ELEMENTS).boxed().flatMap(element::apply);
    return Stream.concat(Stream.of(name, prefix + key), elements).toArray(String[]::new);
  }

  private String key(String type) {
    return prefix + type + random.nextInt(KEYS_OF_A_TYPE);
  }

  /** No two are equal, so that a reply in the wrong place shows. */
  private String value() {
    return serial++ + "x".repeat(VALUE_BYTES[random.nextInt(VALUE_BYTES.length)]);
  }

  private String document() {
    return "{\"text\":\"" + value() + "\",\"list\":[1,2,3]}";
  }

  private static String[] words(String... words) {
    return words;
  }
}
