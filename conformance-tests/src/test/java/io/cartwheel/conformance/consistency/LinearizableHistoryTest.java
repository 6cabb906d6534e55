package io.cartwheel.conformance.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.history.Linearizability;
import io.cartwheel.conformance.history.Operation;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.injection.Weather;
import io.cartwheel.conformance.injection.Weather.Spell;
import io.cartwheel.conformance.kit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Registers, locks, leases and counters on five processes, under kills, pauses and network cuts.
 */
@Tag("long")
@Tag("faults")
@Timeout(1_800)
class LinearizableHistoryTest {
  private static final int ROUNDS = Integer.getInteger("cartwheel.rounds", Tier.size(1, 1, 10));
  private static final int CLIENTS = 10;

  /** Keys are replaced so often, because each unknown outcome can double the checker's work. */
  private static final long KEY_LIFE_MICROS = 4_000_000;

  private final SplittableRandom random = new SplittableRandom(Tier.firstSeed(1));
  private volatile boolean isOver;

  @Test
  void linearizableKeys_passTheChecker_andEventualOnesDoNot() throws Exception {
    try (FaultyCluster faulty = FaultyCluster.start(5, "cartwheel.cluster.partitions=32")) {
      assertFalse(violations(faulty, "eventual", 1, List.of()).isEmpty());
      assertEquals(
          List.of(),
          violations(
              faulty,
              "linearizable",
              ROUNDS,
              List.of(
                  Spell.KILLED,
                  Spell.FROZEN,
                  Spell.ISOLATED,
                  Spell.SILENT,
                  Spell.SLOW_AND_PAUSED)));
    }
  }

  /** Each round has a partition of two nodes from three, and these spells. */
  private List<String> violations(
      FaultyCluster faulty, String level, int rounds, List<Spell> spells) throws Exception {
    faulty.cluster().atLevel(level);
    HistoryLog log = new HistoryLog(false);
    ConcurrentLinkedQueue<String> complaints = new ConcurrentLinkedQueue<>();
    Weather weather = new Weather(faulty, log, random.split());
    ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    List<Future<?>> clients = new ArrayList<>();
    LeaseClients leases = new LeaseClients("lease:" + level);
    isOver = false;
    try {
      for (int i = 0; i < 5; i++) {
        leases.startAt(faulty.node(i));
      }
      for (int i = 0; i < CLIENTS; i++) {
        RecordingClient client =
            new RecordingClient(
                "c" + i, List.of(faulty.node(i % 5)), log, complaints, random.split());
        SplittableRandom draws = random.split();
        clients.add(threads.submit(() -> work(client, level, log, draws)));
      }
      for (int round = 0; round < rounds; round++) {
        awaitReplies(log);
        weather.during(
            "SPLIT",
            true,
            () -> {
              faulty.links().split(2);
              awaitReplies(log);
            });
        spells.forEach(weather::spell);
      }
      awaitReplies(log);
    } finally {
      isOver = true;
      threads.shutdown();
      leases.stop();
    }
    for (Future<?> client : clients) {
      client.get();
    }
    log.write(Path.of("target", "history-" + level + ".txt"));
    assertEquals(List.of(), List.copyOf(complaints));
    List<Operation> history = log.history().operations();
    List<String> violations = Linearizability.violations(history);
    System.out.printf(
        "%s: %d of %d operations answered, violations on %d keys%n",
        level, answered(log), history.size(), violations.size());
    List<String> ofLeases = leases.violations();
    // The checker of registers must find the faults of eventual keys by itself.
    return level.equals("eventual")
        ? violations
        : Stream.concat(violations.stream(), ofLeases.stream()).toList();
  }

  private static void awaitReplies(HistoryLog log) {
    long before = answered(log);
    Await.quietly("more replies", 180_000, () -> answered(log) >= before + 200);
  }

  private static long answered(HistoryLog log) {
    return log.history().operations().stream().filter(Operation::isOk).count();
  }

  private void work(RecordingClient client, String level, HistoryLog log, SplittableRandom draws) {
    try (client) {
      for (int step = 0; !isOver; step++) {
        // Two generations are in use at a time, so that a key sees both ends of a fault.
        String suffix = level + ":" + (log.micros() / KEY_LIFE_MICROS + draws.nextInt(2));
        String value = client.name() + "." + step;
        try {
          switch (draws.nextInt(8)) {
            case 0 -> client.set("register:" + suffix, value);
            case 1, 2 -> client.get("register:" + suffix);
            case 3, 4 -> client.setIfAbsent("lock:" + suffix, value);
            case 5 -> client.delete("lock:" + suffix);
            case 6 -> client.increment("counter:" + suffix);
            default -> client.get("counter:" + suffix);
          }
        } catch (IOException nodeIsDown) {
          // Nothing was sent.
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(draws.nextInt(1, 60)));
      }
    }
  }
}
