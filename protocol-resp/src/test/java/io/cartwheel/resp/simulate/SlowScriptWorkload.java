package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * For the higher levels. A script reads a counter before an outage, works until the machine is
 * back, and then stores the next number. Quick rivals do the same at other nodes as soon as the
 * machine has returned. No number may be handed out twice, and none may be lost.
 */
final class SlowScriptWorkload implements Workload {
  private static final int COUNTERS_PER_OUTAGE = 6;

  /** A script that runs twice must still end within the minute for which a rival waits. */
  private static final long MAX_OUTAGE_MILLIS = 17_000;

  /** When rivals come after the end of an outage; the script ends later. */
  private static final List<Long> RIVALS_MILLIS = List.of(1_500L, 3_000L);

  private static final long OVERTIME_MILLIS = 5_000;

  private static final String SCRIPT =
      """
      local number = (redis.call('GET', KEYS[1]) or 0) + 1
      for _ = 1, tonumber(ARGV[1]) do redis.call('EXISTS', KEYS[1]) end
      redis.call('SET', KEYS[1], number)
      return number\
      """;

  private record Counter(String key, List<Call> draws) {}

  private final Simulation simulation;
  private final List<Counter> counters = new ArrayList<>();
  private int pending;

  SlowScriptWorkload(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public void beforeOutage(long millis) {
    for (int i = 0; i < COUNTERS_PER_OUTAGE && millis <= MAX_OUTAGE_MILLIS; i++) {
      Counter counter = new Counter("slow:" + counters.size(), new ArrayList<>());
      counters.add(counter);
      // Apart from each other and from the bursts, so that they share no batch.
      long offsetMillis = 20 + 10L * i;
      simulation.time.afterMillis(offsetMillis, () -> begin(counter, NOTICE_MILLIS + millis));
    }
  }

  /** After a conflict, the executor locks the key first, and at only two of its owners. */
  private void begin(Counter counter, long untilReturnMillis) {
    SimulatedNode executor = simulation.any(simulation.allNodes());
    long seconds = TimeUnit.MILLISECONDS.toSeconds(untilReturnMillis + OVERTIME_MILLIS);
    if (simulation.random.nextBoolean()) {
      simulation.allNodes().forEach(node -> draw(node, counter, 0));
    }
    simulation.time.afterMillis(50, () -> draw(executor, counter, seconds));
    for (long laterMillis : RIVALS_MILLIS) {
      simulation.time.afterMillis(
          untilReturnMillis + laterMillis,
          () -> draw(simulation.any(simulation.allNodes()), counter, 0));
    }
  }

  private void draw(SimulatedNode node, Counter counter, long seconds) {
    if (!node.takesClients()) {
      return;
    }
    Call call =
        new Call("EVAL", SCRIPT, 1, counter.key, seconds * SimulatedThreads.COMMANDS_PER_SECOND);
    call.mayTakeLong = true;
    counter.draws.add(call);
    pending++;
    Connection connection = new Connection(simulation, node);
    connection.send(
        call,
        () -> {
          pending--;
          connection.reset();
        });
  }

  @Override
  public void check() {
    simulation.await("end of the slow scripts", () -> pending == 0);
    counters.forEach(this::checkCounter);
  }

  private void checkCounter(Counter counter) {
    Map<List<String>, Call> byNumber = new HashMap<>();
    for (Call draw : counter.draws.stream().filter(Call::isAcknowledged).toList()) {
      Call rival = byNumber.put(draw.texts(), draw);
      if (rival != null) {
        throw new AssertionError(
            "a number is drawn at %s by %s, and at %s by %s"
                .formatted(rival.node, rival, draw.node, draw));
      }
      if (simulation.outages.all.stream()
          .anyMatch(it -> draw.beganNanos < it.beganNanos() && it.endNanos() < draw.endedNanos)) {
        simulation.count("scripts that outlasted an outage");
      }
    }
    long total = Long.parseLong(simulation.query("INCRBY", counter.key, 0).texts().get(0));
    long unknown = counter.draws.stream().filter(Call::isUnknown).count();
    if (total < byNumber.size() || total > byNumber.size() + unknown) {
      throw new AssertionError(counter.key + " is " + total + " after " + counter.draws);
    }
  }
}
