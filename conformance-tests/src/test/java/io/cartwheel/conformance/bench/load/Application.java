package io.cartwheel.conformance.bench.load;

import io.cartwheel.conformance.bench.load.ClosedLoop.Load;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a kind of application stores and sends. An item is a key, or a job or a player where one key
 * holds them all. Values are random text, so that no engine gains by compressing them to nothing.
 */
public enum Application {
  SESSIONS(
      "a hash of three fields with a time to live", "60 % `HGETALL`, 25 % `EXPIRE`, 15 % `HSET`") {
    @Override
    List<String[]> create(int item, SplittableRandom random) {
      return List.of(
          words("HSET", session(item), "user", "u" + item, "seen", "0", "data", value(random)),
          words("EXPIRE", session(item), LIFE_SECONDS));
    }

    @Override
    public Load mix(int items, SplittableRandom random) {
      return (connection, number, out) -> {
        String key = session(random.nextInt(items));
        int percent = random.nextInt(100);
        if (percent < 60) {
          out.command("HGETALL", key);
        } else if (percent < 85) {
          out.command("EXPIRE", key, LIFE_SECONDS);
        } else {
          out.command("HSET", key, "seen", Integer.toString(random.nextInt(1, 1_000_000)));
        }
      };
    }
  },

  LIMITER("a counter with a time to live", "`EVAL` of `INCR` and `EXPIRE`") {
    @Override
    List<String[]> create(int item, SplittableRandom random) {
      return List.<String[]>of(words("SET", "rate:" + item, "1", "EX", LIFE_SECONDS));
    }

    @Override
    public Load mix(int items, SplittableRandom random) {
      return (connection, number, out) ->
          out.command("EVAL", COUNT, "1", "rate:" + random.nextInt(items), LIFE_SECONDS);
    }
  },

  QUEUE(
      "a job in one list",
      "in turn `LPUSH`, `LMOVE` to the worker's own list, and `LPOP` of that") {
    @Override
    List<String[]> create(int item, SplittableRandom random) {
      return List.<String[]>of(words("LPUSH", JOBS, value(random)));
    }

    @Override
    public Load mix(int items, SplittableRandom random) {
      return (connection, number, out) -> {
        String active = JOBS + ":active:" + connection;
        switch ((int) (number % 3)) {
          case 0 -> out.command("LPUSH", JOBS, value(random));
          case 1 -> out.command("LMOVE", JOBS, active, "RIGHT", "LEFT");
          default -> out.command("LPOP", active);
        }
      };
    }
  },

  RELIABLE_QUEUE(
      "a job in a list without a hash tag",
      "in turn a script that adds a job, `BLMOVE`, and a script that finishes a job") {
    @Override
    List<String[]> create(int item, SplittableRandom random) {
      return List.<String[]>of(words("LPUSH", "tasks:waiting", value(random)));
    }

    @Override
    public Load mix(int items, SplittableRandom random) {
      String add = "redis.call('LPUSH', KEYS[2], ARGV[1]) return redis.call('INCR', KEYS[1])";
      String finish =
          "if redis.call('RPOP', KEYS[1]) then return redis.call('INCR', KEYS[2]) end return 0";
      return (connection, number, out) -> {
        switch ((int) (number % 3)) {
          case 0 -> out.command("EVAL", add, "2", "tasks:added", "tasks:waiting", value(random));
          case 1 -> out.command("BLMOVE", "tasks:waiting", "tasks:active", "RIGHT", "LEFT", "1");
          default -> out.command("EVAL", finish, "2", "tasks:active", "tasks:finished");
        }
      };
    }
  },

  HOT_PAGES("a cached page", "95 % `GET`, 5 % a script that counts a visit; Zipf's distribution") {
    @Override
    List<String[]> create(int item, SplittableRandom random) {
      return List.<String[]>of(words("SET", "page:" + item, value(random)));
    }

    @Override
    public Load mix(int items, SplittableRandom random) {
      IntSupplier pages = Keys.zipf(items, random);
      return (connection, number, out) -> {
        if (random.nextInt(100) < 95) {
          out.command("GET", "page:" + pages.getAsInt());
        } else {
          out.command("EVAL", COUNT, "1", "visits:" + random.nextInt(items), LIFE_SECONDS);
        }
      };
    }
  },

  LEADERBOARD(
      "a player in one sorted set",
      "50 % `ZINCRBY`, 25 % the top ten, 20 % `ZSCORE`, 5 % `ZREVRANK`") {
    @Override
    List<String[]> create(int item, SplittableRandom random) {
      String score = Integer.toString(random.nextInt(1_000_000));
      return List.<String[]>of(words("ZADD", BOARD, score, "player:" + item));
    }

    @Override
    public Load mix(int items, SplittableRandom random) {
      return (connection, number, out) -> {
        String player = "player:" + random.nextInt(items);
        int percent = random.nextInt(100);
        if (percent < 50) {
          out.command("ZINCRBY", BOARD, Integer.toString(random.nextInt(1, 100)), player);
        } else if (percent < 75) {
          out.command("ZREVRANGE", BOARD, "0", "9", "WITHSCORES");
        } else {
          out.command(percent < 95 ? "ZSCORE" : "ZREVRANK", BOARD, player);
        }
      };
    }
  },

  YCSB_A("a hash of ten fields", "50 % `HGETALL`, 50 % `HSET` of a field; Zipf's distribution") {
    @Override
    List<String[]> create(int item, SplittableRandom random) {
      return ycsbRecord(item, random);
    }

    @Override
    public Load mix(int items, SplittableRandom random) {
      return ycsb(50, items, random);
    }
  },

  YCSB_B("a hash of ten fields", "95 % `HGETALL`, 5 % `HSET` of a field; Zipf's distribution") {
    @Override
    List<String[]> create(int item, SplittableRandom random) {
      return ycsbRecord(item, random);
    }

    @Override
    public Load mix(int items, SplittableRandom random) {
      return ycsb(95, items, random);
    }
  };

  /** Longer than any run, so that the number of keys stays. */
  private static final String LIFE_SECONDS = "86400";

  private static final String COUNT =
      "local n = redis.call('INCR', KEYS[1]) redis.call('EXPIRE', KEYS[1], ARGV[1]) return n";

  private static final String JOBS = "{jobs}";
  private static final String BOARD = "scores";
  private static final int FILL_PIPELINE = 16;
  private static final int YCSB_FIELDS = 10;

  /** They make 100 bytes of Base64. */
  private static final int RANDOM_BYTES = 75;

  public final String item;
  public final String commands;

  Application(String item, String commands) {
    this.item = item;
    this.commands = commands;
  }

  /** As on the command line. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** The commands that store an item; as many for each. */
  abstract List<String[]> create(int item, SplittableRandom random);

  /** What it sends once the items are stored. */
  public abstract Load mix(int items, SplittableRandom random);

  /** Stores all items. */
  public ClosedLoop.Result store(int items, List<Integer> ports) throws IOException {
    return ClosedLoop.run(
        new ClosedLoop.Shape(ports, Capacity.CONNECTIONS, FILL_PIPELINE),
        fill(items),
        ClosedLoop.Until.commands((long) items * create(0, new SplittableRandom(0)).size()));
  }

  /**
   * Stores one item after the other, and then only pings. Each pipeline must have a whole number of
   * items, since their commands have to stay in order.
   */
  private Load fill(int items) {
    SplittableRandom random = new SplittableRandom(1);
    var commands =
        IntStream.range(0, items).boxed().flatMap(one -> create(one, random).stream()).iterator();
    return (connection, number, out) ->
        out.command(commands.hasNext() ? commands.next() : words("PING"));
  }

  private static List<String[]> ycsbRecord(int item, SplittableRandom random) {
    Stream<String> fields =
        IntStream.range(0, YCSB_FIELDS).boxed().flatMap(i -> Stream.of("field" + i, value(random)));
    return List.<String[]>of(
        Stream.concat(Stream.of("HSET", "user" + item), fields).toArray(String[]::new));
  }

  private static Load ycsb(int readPercent, int items, SplittableRandom random) {
    IntSupplier records = Keys.zipf(items, random);
    return (connection, number, out) -> {
      String key = "user" + records.getAsInt();
      if (random.nextInt(100) < readPercent) {
        out.command("HGETALL", key);
      } else {
        out.command("HSET", key, "field" + random.nextInt(YCSB_FIELDS), value(random));
      }
    };
  }

  private static String session(int item) {
    return "session:" + item;
  }

  private static String value(SplittableRandom random) {
    byte[] bytes = new byte[RANDOM_BYTES];
    random.nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static String[] words(String... words) {
    return words;
  }
}
