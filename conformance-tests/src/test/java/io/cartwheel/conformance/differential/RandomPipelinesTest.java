package io.cartwheel.conformance.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.kit.KeyspaceAdmin;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pipelines of mixed sizes get the replies that a real Redis gives, and their subscribers the same
 * messages. Any twelve consecutive seeds cover a member and a gateway, each level, RESP2 and RESP3.
 * The client writes each pipeline before it reads.
 */
@Tag("compatibility")
@Tag("slow")
class RandomPipelinesTest {
  private static final List<String> LEVELS = List.of("eventual", "transactional", "linearizable");
  private static final int ROUNDS =
      Integer.getInteger("cartwheel.rounds", Tier.size(12, 240, 1_200));
  private static final int ROUNDS_AT_ONCE = 4;
  private static final int PIPELINES = 8;
  private static final int PATIENCE_MILLIS = 60_000;
  private static final String LAST_MESSAGE = "the end";

  @Test
  @Timeout(3600)
  void repliesAndMessages_areThoseOfRedis(@TempDir Path directory) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(ROUNDS_AT_ONCE);
    try (RealRedis redis = RealRedis.reference(directory);
        TestCluster cluster = SharedCluster.start()) {
      List<TestNode> members = List.copyOf(cluster.nodes());
      LEVELS.forEach(level -> KeyspaceAdmin.set(members, level + ":", "CONSISTENCY", level));
      List<TestNode> asked = List.of(members.get(0), SharedCluster.addGateway(cluster));
      int first = Tier.firstSeed(0);
      List<Callable<Integer>> rounds =
          IntStream.range(first, first + ROUNDS)
              .<Callable<Integer>>mapToObj(seed -> () -> round(seed, redis, asked.get(seed % 2)))
              .toList();
      int compared = 0;
      for (Future<Integer> round : threads.invokeAll(rounds)) {
        compared += round.get();
      }
      System.out.printf("compared %d replies of the seeds from %d on%n", compared, first);
    } finally {
      threads.shutdown();
    }
  }

  /** Returns the number of replies that it has compared. */
  private static int round(int seed, RealRedis redis, TestNode node) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    String tag = random.nextInt(3) == 0 ? "{" + seed + "}" : seed + ":";
    RandomPipeline pipelines = new RandomPipeline(random, LEVELS.get(seed % 3) + ":" + tag);
    String repeat = "; repeat with -Dcartwheel.seed=" + seed + " -Dcartwheel.rounds=1";
    List<String> log = new ArrayList<>();
    try (TwinConnection twin =
            new TwinConnection(redis.port(), node.port(), RandomPipeline::forRedis);
        RawClient theirs = subscriber(redis.port(), pipelines.channel);
        RawClient ours = subscriber(node.port(), pipelines.channel)) {
      List<String[]> commands = new ArrayList<>(pipelines.fill());
      commands.add(0, new String[] {"HELLO", seed / 6 % 2 == 0 ? "2" : "3"});
      for (int i = 0; i < PIPELINES; i++, commands.clear()) {
        commands.addAll(pipelines.next());
        commands.add(new String[] {"PUBLISH", pipelines.channel, LAST_MESSAGE});
        assertTrue(
            twin.agreeOnWords(commands, log),
            () -> log.subList(log.size() - 2, log.size()) + repeat);
        String message;
        do {
          message = theirs.read();
          assertEquals(digest(message), digest(ours.read()), "a message" + repeat);
        } while (!message.contains(LAST_MESSAGE));
      }
    } catch (IOException e) {
      throw new AssertionError("no answer" + repeat, e);
    }
    return log.size();
  }

  private static String digest(String message) {
    return message.length() + " bytes, hash " + message.hashCode();
  }

  private static RawClient subscriber(int port, String channel) throws IOException {
    RawClient client = new RawClient(port, PATIENCE_MILLIS);
    client.call("SUBSCRIBE", channel);
    return client;
  }
}
