package io.cartwheel.conformance.commands;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What is tracked, counted and logged of commands, beside what a real Redis makes of them. */
@ExtendWith(SharedCluster.class)
@Timeout(120)
class ObservedCommandsTest {
  /** Pipelines, one on each line. Every node coordinates some of the hash tags that replace @. */
  private static final String PROGRAM =
      """
      MULTI;SET @a 1;INCR @a;LLEN @a;STRLEN other@a;EXEC
      MULTI;GET @b;DISCARD
      EVAL redis.call('incr',KEYS[1])redis.pcall('llen',KEYS[1]) 1 @c
      EVAL return(redis.call('get',KEYS[2])) 2 @d @e
      EVAL_RO return(redis.call('exists',ARGV[1])) 1 @f @g
      EVAL redis.call('set',KEYS[1],1) 1 @h
      MULTI;EVAL return(redis.call('ttl',KEYS[1])) 1 @i;APPEND @j x;EXEC
      EVAL redis.call('type',KEYS[1]) 1 @k;EVAL redis.call('decr',KEYS[1]) 1 @l
      SCARD @m;SUNIONSTORE @n @m
      XREAD BLOCK 1 STREAMS @o $\
      """;

  private static final int TAGS = 6;
  private static final Pattern COUNTS =
      Pattern.compile("cmdstat_(\\w+):calls=(\\d+),usec=(\\d+),.*failed_calls=(\\d+)");

  @TempDir Path directory;

  /** Returns the pushes that came before the last reply. */
  private static List<String> run(RawClient client, String pipeline) throws IOException {
    String[] commands = pipeline.split(";", -1);
    StringBuilder bytes = new StringBuilder();
    for (String command : commands) {
      bytes.append(new String(RawClient.encode(command.split(" ", -1)), US_ASCII));
    }
    client.sendRaw(bytes.toString().getBytes(US_ASCII));
    List<String> pushes = new ArrayList<>();
    for (int replies = 0; replies < commands.length; ) {
      String frame = client.read();
      if (frame.startsWith(">")) {
        pushes.add(RawClient.shown(frame));
      } else {
        replies++;
      }
    }
    return pushes;
  }

  private static List<String> runProgram(RawClient client, String tag) throws IOException {
    List<String> pushes = new ArrayList<>();
    for (String pipeline : PROGRAM.replace("@", tag).split("\n", -1)) {
      pushes.addAll(run(client, pipeline));
    }
    return pushes;
  }

  @Test
  void trackedKeys_areThoseOfRedis(TestCluster cluster) throws IOException {
    try (RealRedis redis = RealRedis.reference(directory)) {
      assertEquals(tracked(redis.port()), tracked(cluster.node(0).port()));
    }
  }

  /** The client's own writes show at once which keys are tracked. */
  private static List<String> tracked(int port) throws IOException {
    try (RawClient client = new RawClient(port)) {
      run(client, "HELLO 3;CLIENT TRACKING ON");
      List<String> pushes = new ArrayList<>();
      for (int i = 0; i < TAGS; i++) {
        String tag = "{tracked" + i + "}";
        pushes.addAll(runProgram(client, tag));
        pushes.removeIf(push -> push.matches(".* \\{tracked\\d}[ac]"));
        pushes.add("the program has ended");
        // Not a and c: a key that one request writes and then reads is invalidated at once here.
        for (char name : "bdefghijklmno".toCharArray()) {
          pushes.addAll(run(client, "SET " + tag + name + " v;PING"));
        }
      }
      // Redis tracks a blocking read only if it finds something.
      pushes.removeIf(push -> push.endsWith("}o"));
      return pushes;
    }
  }

  @Test
  void countedAndLoggedCommands_areThoseOfRedis(TestCluster cluster) throws IOException {
    try (RealRedis redis = RealRedis.reference(directory)) {
      assertEquals(countedAndLogged(redis.port()), countedAndLogged(cluster.node(0).port()));
    }
  }

  private static List<String> countedAndLogged(int port) throws IOException {
    try (RawClient client = new RawClient(port)) {
      List<String> seen = new ArrayList<>();
      try {
        run(client, "CONFIG SET slowlog-log-slower-than 0;CONFIG RESETSTAT");
        for (int i = 0; i < TAGS; i++) {
          run(client, "SLOWLOG RESET");
          runProgram(client, "{counted" + i + "}");
          seen.addAll(
              slowLog(client).stream().filter(line -> !line.contains("XREAD")).sorted().toList());
        }
      } finally {
        run(client, "CONFIG SET slowlog-log-slower-than 10000");
      }
      COUNTS
          .matcher(client.call("INFO", "commandstats"))
          .results()
          .map(row -> row.group(1) + " calls " + row.group(2) + " failed " + row.group(4))
          .sorted()
          .forEach(seen::add);
      return seen;
    }
  }

  /** The words of each entry. */
  private static List<String> slowLog(RawClient client) throws IOException {
    return RawClient.elements(client.call("SLOWLOG", "GET", "-1")).stream()
        .map(entry -> RawClient.shown(RawClient.elements(entry).get(3)))
        .toList();
  }
}
