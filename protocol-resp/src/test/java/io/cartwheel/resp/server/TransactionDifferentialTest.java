package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.resp.fake.RealRedis;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Random transactions get the same answers here and from a real Redis, and leave the same keys. */
class TransactionDifferentialTest {
  private static final int TRANSACTIONS = 2_000;

  /** K is a key, V a value. */
  private static final List<String> COMMANDS =
      List.of(
          "set K V",
          "setbit K 7 1",
          "bitcount K",
          "bitop or K K K",
          "pfadd K V",
          "pfcount K K",
          "lcs K K",
          "set K V nx",
          "set K V xx get",
          "set K V ex 100",
          "set K V keepttl",
          "get K",
          "getset K V",
          "getdel K",
          "getex K persist",
          "getex K ex 100",
          "setnx K V",
          "append K V",
          "strlen K",
          "setrange K 3 V",
          "getrange K 0 2",
          "incr K",
          "decrby K 7",
          "incrbyfloat K 1.5",
          "mget K K K",
          "mset K V K V",
          "msetnx K V K V",
          "del K K",
          "exists K K",
          "type K",
          "expire K 100",
          "expire K -1",
          "persist K",
          "ttl K",
          "ping",
          "echo V",
          "touch K",
          "set K",
          "exec",
          "exec now",
          "wait x 0",
          "wait 0 -1",
          "wait 0 x",
          "unwatch",
          "watch K",
          "incrby K x",
          "expire K x",
          "nosuch K");

  private static final List<String> VALUES = List.of("1", "5", "x", "abc", "-3", "2.5");

  @Test
  void randomTransactions_areThoseOfRedis(@TempDir Path directory) throws Exception {
    Assumptions.assumeTrue(RealRedis.isInstalled(), "no redis-server here");
    long seed = Long.getLong("seed", 1);
    SplittableRandom random = new SplittableRandom(seed);
    try (RealRedis redis = RealRedis.start(directory);
        TestServer server = new TestServer()) {
      for (int i = 0; i < TRANSACTIONS; i++) {
        String stream = transaction(random);
        assertEquals(
            ProtocolDifferentialTest.talk(redis.address(), stream),
            ProtocolDifferentialTest.talk(server.address, stream),
            () -> "repeat with -Dseed=" + seed + "\n" + stream);
      }
    }
  }

  private static String transaction(SplittableRandom random) {
    StringBuilder stream = new StringBuilder();
    for (int i = random.nextInt(3); i > 0; i--) {
      // Some of them change what is watched.
      stream.append(random.nextBoolean() ? "watch {k}1" : command(random)).append("\r\n");
    }
    stream.append("multi\r\n");
    for (int i = random.nextInt(12); i > 0; i--) {
      stream.append(command(random)).append("\r\n");
    }
    stream.append(random.nextInt(10) == 0 ? "discard" : "exec").append("\r\n");
    return stream.append("mget {k}1 {k}2 {k}3\r\nttl {k}1\r\nquit\r\n").toString();
  }

  private static String command(SplittableRandom random) {
    StringBuilder command = new StringBuilder();
    // What is refused at once ends the whole transaction, and should be rare.
    int kinds = random.nextInt(8) == 0 ? COMMANDS.size() : COMMANDS.size() - 12;
    for (char c : COMMANDS.get(random.nextInt(kinds)).toCharArray()) {
      if (c == 'K') {
        command.append("{k}").append(1 + random.nextInt(3));
      } else if (c == 'V') {
        command.append(VALUES.get(random.nextInt(VALUES.size())));
      } else {
        command.append(c);
      }
    }
    return command.toString();
  }
}
