package io.cartwheel.conformance.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.conformance.failover.Applications.Step;
import io.cartwheel.conformance.failover.Client.Role;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.injection.LinkProxy;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;

/**
 * Takes new clients through one event. The node that fails has all their keys, and is their first
 * address.
 */
final class Trial {
  private static final long START_MILLIS = 180_000;
  private static final long RECOVERY_MILLIS = Long.getLong("failover.seconds", 90) * 1_000;

  /** How long a fault lasts for the sake of clients that need not recover. */
  private static final long WATCH_MILLIS = 15_000;

  /** More successes than can have been on their way at the fault. */
  private static final int PROOF_STEPS = 4;

  private final Rig rig;
  private final Event event;
  private final List<Client> clients;
  private final List<TestNode> nodes;
  private final Applications applications;
  private volatile TestNode feedingNode;
  private volatile boolean isOver;
  private long beganMillis;
  private long endedMillis;

  /** From then on the failed node begins no command. */
  private long failedMillis;

  private Trial(Rig rig, Event event, List<Client> clients) throws IOException {
    this.rig = rig;
    this.event = event;
    this.clients = clients;
    nodes = rig.masterFirst();
    feedingNode = nodes.get(nodes.size() - 1);
    applications = new Applications(rig, Rig.tagAt(nodes.get(0)) + System.nanoTime() + ":");
  }

  /**
   * Leaves the cluster whole again.
   *
   * @param mustRecover the fault lasts until these roles work again
   */
  static List<Outcome> run(
      Rig rig, Event event, List<Client> clients, BiPredicate<Client, Role> mustRecover)
      throws IOException {
    rig.cluster.awaitSettled();
    return new Trial(rig, event, clients).run(mustRecover);
  }

  private List<Outcome> run(BiPredicate<Client, Role> mustRecover) throws IOException {
    try (applications) {
      applications.start(clients, nodes);
      LinkProxy.start("feeder", this::feed);
      awaitWorking((client, role) -> true, System.currentTimeMillis() + START_MILLIS);
      assertEquals(List.of(), stalled((client, role) -> true), "before the event");
      beganMillis = System.currentTimeMillis();
      inject();
      failedMillis = System.currentTimeMillis();
      awaitWorking(mustRecover, failedMillis + RECOVERY_MILLIS);
      awaitWorking((client, role) -> true, failedMillis + WATCH_MILLIS);
      endedMillis = System.currentTimeMillis();
      stalled(mustRecover).forEach(System.out::println);
      isOver = true;
      // Further writes would hide what the returning node undoes.
      applications.stopWriters();
      rig.repair(nodes.get(0));
    } finally {
      isOver = true;
    }
    List<Outcome> outcomes = new ArrayList<>();
    try (RawClient reader = new RawClient(feedingNode.port())) {
      for (Client client : clients) {
        outcomes.add(outcomeOf(client, reader));
      }
    }
    outcomes.forEach(System.out::println);
    return outcomes;
  }

  private void inject() throws IOException {
    TestNode victim = nodes.get(0);
    switch (event) {
      case KILLED -> victim.kill();
      case PAUSED -> victim.pause();
      case SILENT -> rig.silence(victim);
      case CUT_OFF -> {
        rig.cutOff(victim);
        Await.until("the node notices the cut", 60_000, () -> FaultyCluster.reachable(victim) == 1);
      }
      case RESTARTED -> {
        for (TestNode node : nodes) {
          node.stop();
          rig.repair(node);
          feedingNode = node;
        }
      }
    }
  }

  /** Sends the jobs and messages, through a node that stays up. */
  private void feed() {
    for (int number = 1; !isOver; number++) {
      try (RawClient feeder = new RawClient(feedingNode.port())) {
        for (Client client : clients) {
          feeder.send("LPUSH", applications.prefixOf(client) + ":jobs", String.valueOf(number));
        }
        feeder.send("PUBLISH", applications.channel(), String.valueOf(number));
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(rig.paceMillis));
        for (int i = 0; i <= clients.size(); i++) {
          feeder.read();
        }
      } catch (IOException e) {
        System.out.println("the feeder tries again after " + e);
      }
    }
  }

  private void awaitWorking(BiPredicate<Client, Role> awaited, long deadlineMillis) {
    while (!stalled(awaited).isEmpty() && System.currentTimeMillis() < deadlineMillis) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(rig.paceMillis));
    }
  }

  private List<String> stalled(BiPredicate<Client, Role> among) {
    List<String> stalled = new ArrayList<>();
    for (Client client : clients) {
      for (Role role : Role.values()) {
        List<Step> steps = applications.stepsOf(client, role);
        if (among.test(client, role) && !showRecovery(steps)) {
          stalled.add(
              client
                  + " "
                  + role
                  + " stalls after "
                  + (steps.isEmpty() ? "its start" : steps.get(steps.size() - 1)));
        }
      }
    }
    return stalled;
  }

  private boolean showRecovery(List<Step> steps) {
    return steps.stream()
            .filter(step -> step.isSuccess() && step.startMillis() > failedMillis)
            .count()
        >= PROOF_STEPS;
  }

  private List<Step> duringEvent(Client client, Role role) {
    return applications.stepsOf(client, role).stream()
        .filter(step -> step.endMillis() >= beganMillis && step.endMillis() <= endedMillis)
        .toList();
  }

  private Map<Role, Long> gapsOf(Client client) {
    Map<Role, Long> gaps = new EnumMap<>(Role.class);
    for (Role role : Role.values()) {
      List<Step> successes = duringEvent(client, role).stream().filter(Step::isSuccess).toList();
      if (showRecovery(successes)) {
        long dueMillis = beganMillis;
        for (Step step : successes) {
          gaps.merge(role, step.endMillis() - dueMillis, Math::max);
          dueMillis = step.endMillis() + rig.paceMillis;
        }
      }
    }
    return gaps;
  }

  private Outcome outcomeOf(Client client, RawClient reader) throws IOException {
    String prefix = applications.prefixOf(client);
    List<Step> writes = applications.stepsOf(client, Role.WRITER);
    List<Step> acknowledged = writes.stream().filter(Step::isSuccess).toList();
    List<String> violations = new ArrayList<>();
    int doubled = 0;
    for (Step step : acknowledged) {
      reader.send("GET", prefix + ":" + step.number());
    }
    for (Step step : acknowledged) {
      int count = Rig.number(reader.read());
      doubled += count > 1 ? 1 : 0;
      if (count == 0) {
        violations.add("INCR " + step.number() + " is lost");
      }
    }
    int register = Rig.number(reader.call("GET", prefix + ":register"));
    int last = acknowledged.get(acknowledged.size() - 1).number();
    if (register < last
        && writes.stream().noneMatch(step -> step.number() == register && mayHaveBegun(step))) {
      violations.add("SET " + last + " is undone by SET " + register);
    }
    List<String> errors =
        duringEvent(client, Role.WRITER).stream()
            .filter(step -> !step.isSuccess())
            .map(Step::error)
            .toList();
    return new Outcome(client, event, gapsOf(client), errors, doubled, violations);
  }

  /**
   * The manual: "A write that its node had already sent off when it failed can still take effect
   * later".
   */
  private boolean mayHaveBegun(Step step) {
    return event != Event.RESTARTED
        && step.startMillis() <= failedMillis
        && step.endMillis() >= beganMillis;
  }
}
