package io.cartwheel.conformance.differential;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.kit.KeyspaceAdmin;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random commands, with good and bad arguments, go to a real {@code redis-server} and to three
 * nodes, or to two gateways in front of them: the replies are the same bytes, but for {@link
 * IntendedDifferences}.
 *
 * <p>A round is some hundred commands of {@code redis-grammar.txt}, which two connections at any of
 * the nodes send in pipelines, by turns. Each round has a seed and keys of its own, and can be
 * repeated alone. The number of rounds is fixed, so that every machine tries the same seeds. With
 * {@code -Dcartwheel.commands=N} they go on for that many commands, and in the long tier for up to
 * a million.
 */
@Tag("compatibility")
@Tag("engines")
@Tag("slow")
class RandomCommandsTest {
  private static final long LEAST_COMMANDS =
      Long.getLong("cartwheel.commands", Tier.size(0, 100_000, 1_000_000));
  private static final int USUAL_ROUNDS = 72;
  private static final long FIRST_SEED = Long.getLong("seed", Tier.firstSeed(1));
  private static final int ROUNDS_AT_ONCE = 16;
  private static final int MAX_FAILED_ROUNDS = 25;

  /** The keyspace of half of the rounds, except for their keys that begin with a hash tag. */
  private static final String EVENTUAL = "eventual:";

  /** More than a round has times to live. */
  private static final int LIFETIMES = 100_000;

  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong nextSeed = new AtomicLong(FIRST_SEED);
  private final AtomicLong compared = new AtomicLong();

  @Test
  @Timeout(3600)
  @Tag("long")
  @Tag("safety")
  void replies_areThoseOfRedis(@TempDir Path directory) throws Exception {
    compare(directory, TestCluster::nodes);
  }

  @Test
  @Timeout(3600)
  @Tag("long")
  void repliesOfGateways_areThoseOfRedis(@TempDir Path directory) throws Exception {
    compare(
        directory,
        cluster -> List.of(SharedCluster.addGateway(cluster), SharedCluster.addGateway(cluster)));
  }

  private void compare(Path directory, Function<TestCluster, List<TestNode>> nodesToAsk)
      throws Exception {
    Grammar grammar = new Grammar(Script.lines("redis-grammar.txt"));
    long begunNanos = System.nanoTime();
    ExecutorService threads = Executors.newFixedThreadPool(ROUNDS_AT_ONCE);
    // Not the shared one: each KEYS would walk all that other tests have left there.
    try (TestCluster cluster = SharedCluster.start();
        RealRedis redis = RealRedis.reference(directory, "--rdbcompression", "no")) {
      List<TestNode> nodes = IntStream.range(0, cluster.size()).mapToObj(cluster::node).toList();
      KeyspaceAdmin.set(nodes, EVENTUAL, "CONSISTENCY", "eventual");
      List<TestNode> asked = nodesToAsk.apply(cluster);
      Callable<Void> rounds =
          () -> {
            for (long seed = nextSeed.getAndIncrement();
                failures.size() < MAX_FAILED_ROUNDS && !isEnough(seed);
                seed = nextSeed.getAndIncrement()) {
              round(seed, grammar, redis, asked);
            }
            return null;
          };
      for (Future<Void> ended : threads.invokeAll(Collections.nCopies(ROUNDS_AT_ONCE, rounds))) {
        ended.get();
      }
    } finally {
      threads.shutdown();
    }
    System.out.printf(
        "compared %s replies of the seeds from %d on in %d s%n",
        compared, FIRST_SEED, secondsSince(begunNanos));
    assertTrue(failures.isEmpty(), () -> String.join("\n\n", failures));
  }

  private boolean isEnough(long seed) {
    return LEAST_COMMANDS > 0
        ? compared.get() >= LEAST_COMMANDS
        : seed >= FIRST_SEED + USUAL_ROUNDS;
  }

  private static long secondsSince(long nanos) {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - nanos);
  }

  private void round(long seed, Grammar grammar, RealRedis redis, List<TestNode> asked)
      throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    var lifetimes = random.split().ints(1, LIFETIMES).distinct().iterator();
    String tag = (seed % 2 == 0 ? EVENTUAL : "random:") + seed;
    String prefix = random.nextInt(4) == 0 ? "{" + tag + "}" : tag + ":";
    String home = Integer.toString(random.nextInt(2));
    Map<String, Supplier<String>> computed =
        Map.of(
            "tag",
            () -> tag,
            "prefix",
            () -> prefix,
            "home",
            () -> home,
            "unique",
            () -> lifetimes.next().toString());
    String[] turns = grammar.draw("round", random, computed).split("/", -1);
    List<String> log = new ArrayList<>();
    try (TwinConnection one = new TwinConnection(redis.port(), anyPort(asked, random));
        TwinConnection other = new TwinConnection(redis.port(), anyPort(asked, random))) {
      for (int turn = 0; turn < turns.length; turn++) {
        List<String> commands = commands(turns[turn]);
        compared.addAndGet(commands.size());
        log.add("connection " + turn % 2 + ":");
        if (!(turn % 2 == 0 ? one : other).agreeOn(commands, log)) {
          failures.add(report(seed, log));
          return;
        }
      }
    } catch (IOException e) {
      log.add("then: " + e);
      failures.add(report(seed, log));
    }
  }

  /** Writes the round to a file; returns its end, and how to repeat it. */
  private static String report(long seed, List<String> log) throws IOException {
    Path file = Files.write(Path.of("target", "commands-" + seed + ".txt"), log, ISO_8859_1);
    return String.join("\n", log.subList(log.size() - 2, log.size()))
        + "\nrepeat with -Dseed=%d -Dcartwheel.commands=1; see %s".formatted(seed, file);
  }

  private static int anyPort(List<TestNode> nodes, SplittableRandom random) {
    return nodes.get(random.nextInt(nodes.size())).port();
  }

  private static List<String> commands(String turn) {
    return Stream.of(turn.split(";"))
        .map(command -> command.replaceAll("\\S+ +~", "").strip())
        .filter(command -> !command.isEmpty())
        .toList();
  }
}
