package io.cartwheel.conformance.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.kit.LocalCluster;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** What the tests of import and export share: real servers, their data, and the command line. */
public final class MigrationKit {
  /** The system's Redis. The others are in the directory that {@code deploy/bin/test} fills. */
  static final String DEBIAN = "redis-7.0";

  public static final long WAIT_MILLIS = 90_000;

  static final String EXPIRY = "4000000000123";

  /** More elements than are dumped, and than fit into one batch. */
  static final int MANY = 2_500;

  /** One command of {@code deploy/bin/cartwheel}. */
  record Run(Process process, Path outFile, Path errFile) {
    int exitCode() throws InterruptedException {
      if (!process.waitFor(180, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
      return process.waitFor();
    }

    Run expect(int code) throws IOException, InterruptedException {
      assertEquals(code, exitCode(), out() + err());
      return this;
    }

    String out() throws IOException {
      return Files.readString(outFile);
    }

    String err() throws IOException {
      return Files.readString(errFile);
    }
  }

  private MigrationKit() {}

  /** Starts a server of a version, or skips the test. */
  static RealRedis redis(String version, Path directory, String... options) throws IOException {
    Path program =
        LocalCluster.CHECKOUT.resolve(".cartwheel/servers/" + version + "/bin/redis-server");
    boolean isDebian = version.equals(DEBIAN);
    assumeTrue(
        isDebian ? RealRedis.isInstalled() : Files.exists(program), version + " is not installed");
    List<String> words = new ArrayList<>(List.of(options));
    words.addAll(
        version.startsWith("redis-6") ? List.of() : List.of("--enable-debug-command", "yes"));
    return RealRedis.start(
        isDebian ? "redis-server" : program.toString(),
        Files.createDirectories(directory),
        words.toArray(String[]::new));
  }

  public static String url(RealRedis redis) {
    return "redis://127.0.0.1:" + redis.port();
  }

  /** Starts a command, whose words are separated by spaces, against a node. */
  static Run cartwheel(TestNode node, Path directory, String command, String... variables)
      throws IOException {
    List<String> words = new ArrayList<>();
    words.add(LocalCluster.CHECKOUT.resolve("deploy/bin/cartwheel").toString());
    words.addAll(List.of((command + " --port " + node.port()).split(" ")));
    Path out = Files.createTempFile(directory, "out", "");
    Path err = Files.createTempFile(directory, "err", "");
    ProcessBuilder builder = new ProcessBuilder(words).directory(directory.toFile());
    builder.environment().put("CARTWHEEL_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
    for (int i = 0; i < variables.length; i += 2) {
      builder.environment().put(variables[i], variables[i + 1]);
    }
    return new Run(
        builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start(), out, err);
  }

  /**
   * Runs commands on a new connection, and returns the last reply as {@link RawClient#ask} does.
   */
  public static String ask(int port, String... lines) throws IOException {
    try (RawClient client = new RawClient(port, 60_000)) {
      String reply = "";
      for (String line : lines) {
        reply = client.ask(line.split(" "));
        assertFalse(reply.startsWith("-"), line + ": " + reply);
      }
      return reply;
    }
  }

  /** A number of the server's INFO. */
  public static long statistic(RealRedis redis, String name) throws IOException {
    return Long.parseLong(
        ask(redis.port(), "INFO").replaceFirst("(?s).* " + name + ":(\\d+).*", "$1"));
  }

  /** Small keys of all types in three databases, and one hash of many fields. */
  static void fillMany(RealRedis redis, int keys, int fields) throws IOException {
    int step = 50_000;
    for (int from = 0; from < Math.max(keys, fields); from += step) {
      eval(
          redis,
          """
          local call, from, to = redis.call, %d, %d
          for i = from, math.min(to, %d) - 1 do call('HSET', 'hash:huge', 'f' .. i, i) end
          for i = from, math.min(to, %d) - 1 do
            call('SELECT', ({0, 3, 15})[i %% 3 + 1])
            local key, kind = 'many:' .. i, i %% 10
            if kind == 0 then call('HSET', key, 'a', i, 'b', 'x')
            elseif kind == 1 then call('RPUSH', key, i, 'x')
            elseif kind == 2 then call('SADD', key, i, 'x')
            elseif kind == 3 then call('ZADD', key, i, 'a', 0.5, 'b')
            elseif kind == 4 then call('XADD', key, '1-1', 'n', i)
            elseif kind == 5 then call('SET', key, i, 'PXAT', '%s')
            else call('SET', key, 'value of ' .. i) end
          end
          """
              .formatted(from, from + step, fields, keys, EXPIRY));
    }
  }

  /** After {@link #fill}: writes that a source replicates in other words than it was sent. */
  public static void changeEveryType(RealRedis redis, boolean fieldsExpire) throws IOException {
    ask(
        redis.port(),
        "MSET one 1 two 2",
        "INCRBYFLOAT one 0.1",
        "GETEX two EX 86400",
        "SETEX three 86400 3",
        "RENAME three four",
        "GETSET string:1 x",
        "GETDEL string:2",
        "SETBIT bits 100 1",
        "BITOP OR bits bits one",
        "PFADD counted c",
        "COPY hash:0 hash:copy DB 3",
        "MOVE string:3 7",
        "HINCRBYFLOAT hash:0 f1 0.5",
        "SPOP set:large 3",
        "SUNIONSTORE set:both set:0 set:large",
        "BLPOP list:0 1",
        "BLMOVE list:large list:0 RIGHT LEFT 1",
        "SORT list:0 STORE list:sorted",
        "BZPOPMIN zset:0 1",
        "ZRANGESTORE zset:part zset:large 0 9",
        "GEOADD places 13.361389 38.115556 a",
        "XADD stream:0 MAXLEN ~ 1000 * f v",
        "XREADGROUP GROUP workers cat COUNT 2 STREAMS stream:0 >",
        "XREADGROUP GROUP idle dan NOACK STREAMS stream:0 >",
        "XAUTOCLAIM stream:0 workers bob 0 0 COUNT 3",
        "XACK stream:0 workers 1-1",
        "XGROUP CREATE stream:0 late $",
        "PUBLISH news 1",
        fieldsExpire ? "HEXPIRE hash:0 86400 FIELDS 1 f2" : "PING");
  }

  static void eval(RealRedis redis, String script) throws IOException {
    try (RawClient client = new RawClient(redis.port(), 60_000)) {
      assertEquals("$-1", client.ask("EVAL", script, "0"));
    }
  }

  /**
   * Keys of all types in three databases, and one of each type that is read and written in pages.
   */
  public static void fill(RealRedis redis, boolean fieldsExpire) throws IOException {
    eval(
        redis,
        """
        local call, expiry = redis.call, '%s'
        local function stream(key, length)
          for i = 1, length do call('XADD', key, i .. '-1', 'n', i, 'f' .. i %% 3, 'v') end
          call('XDEL', key, length .. '-1')
          call('XGROUP', 'CREATE', key, 'workers', '0')
          call('XGROUP', 'CREATE', key, 'idle', '$')
          call('XREADGROUP', 'GROUP', 'workers', 'ann', 'COUNT', 20, 'STREAMS', key, '>')
          call('XREADGROUP', 'GROUP', 'workers', 'bob', 'COUNT', 2, 'STREAMS', key, '>')
        end
        local function collections(name, length)
          for i = 1, length do
            call('RPUSH', 'list:' .. name, i %% 7)
            call('SADD', 'set:' .. name, i)
            call('ZADD', 'zset:' .. name, i / 3, 'm' .. i)
            call('HSET', 'hash:' .. name, 'f' .. i, i)
          end
          call('ZADD', 'zset:' .. name, '-inf', 'least')
          call('PEXPIREAT', 'list:' .. name, expiry)
          if %s then call('HPEXPIREAT', 'hash:' .. name, expiry, 'FIELDS', 1, 'f' .. length) end
        end
        collections('large', %d)
        stream('stream:large', 1500)
        -- With these they are too long for one RESTORE.
        local long = string.rep('x', 1100000)
        call('XADD', 'stream:large', '2000-1', 'long', long)
        call('LPUSH', 'list:large', long)
        call('SADD', 'set:large', long)
        call('ZADD', 'zset:large', 0, long)
        call('HSET', 'hash:large', 'long', long)
        for _, db in ipairs({0, 3, 15}) do
          call('SELECT', db)
          for i = 1, 200 do call('SET', 'string:' .. i, string.rep(db, i)) end
          call('SET', '', 'empty name')
          call('SET', 'binary:\\255\\0', '\\254\\r\\n', 'PXAT', expiry)
          call('PFADD', 'counted', 'a', 'b', db)
          collections(db, 5)
          stream('stream:' .. db, 30)
          call('XGROUP', 'CREATE', 'stream:empty', 'g', '0', 'MKSTREAM')
        end
        """
            .formatted(EXPIRY, fieldsExpire, MANY));
  }
}
