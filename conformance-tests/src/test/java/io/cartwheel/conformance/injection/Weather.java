package io.cartwheel.conformance.injection;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.conformance.consistency.HistoryLog;
import io.cartwheel.conformance.history.History.Fault;
import io.cartwheel.conformance.injection.DelayLine.Delay;
import io.cartwheel.conformance.injection.LinkProxy.Flow;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What is done to a cluster while clients use it, drawn from a seed. After each spell all is well
 * again. What broke the cluster is written down; slow links do not break it, unless its nodes have
 * logged that they took each other for unreachable.
 */
public final class Weather {
  /** What a spell is of. */
  public enum Spell {
    CALM(false),
    SLOW(false),
    SILENT(true),
    KILLED(true),
    PAUSED(true),
    SLOW_AND_KILLED(true),
    SLOW_AND_PAUSED(true),
    /** The connections between two nodes are reset, and refused for a while. */
    CUT(true),
    /** The same between one node and all others. */
    ISOLATED(true),
    /** A pause that outlasts the timeout of heartbeats. */
    FROZEN(true);

    private final boolean breaks;

    Spell(boolean breaks) {
      this.breaks = breaks;
    }
  }

  /** How many spells of each kind a round has. They take most of a minute. */
  private static final Map<Spell, Integer> ROUND =
      new EnumMap<>(
          Map.of(
              Spell.CALM, 1,
              Spell.SLOW, 6,
              Spell.SILENT, 2,
              Spell.KILLED, 1,
              Spell.PAUSED, 2,
              Spell.SLOW_AND_KILLED, 1,
              Spell.SLOW_AND_PAUSED, 2));

  /** Around the timeouts of a replica and of an attempt, and below that of heartbeats. */
  private static final int SHORTEST_DELAY_MILLIS = 100;

  private static final int LONGEST_DELAY_MILLIS = 600;
  private static final int MOST_JITTER_MILLIS = 100;

  private static final Pattern LOST =
      Pattern.compile("(?m)^(\\S+) .*(?:: lost \\S+ at | is unreachable: )");

  private final FaultyCluster faulty;
  private final HistoryLog log;
  private final SplittableRandom random;
  private final List<TestNode> neverKilled;

  public Weather(FaultyCluster faulty, HistoryLog log, SplittableRandom random) {
    this(faulty, log, random, List.of());
  }

  public Weather(
      FaultyCluster faulty, HistoryLog log, SplittableRandom random, List<TestNode> neverKilled) {
    this.faulty = faulty;
    this.log = log;
    this.random = random;
    this.neverKilled = neverKilled;
  }

  /** Logs hold no line back: each says when a peer was taken for unreachable. */
  public static void logEveryLine(FaultyCluster faulty) throws IOException {
    Path logback = faulty.cluster().directory().resolve("logback.xml");
    Files.writeString(
        logback,
        """
        <configuration>
          <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
            <encoder>
              <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0}: %msg%n%xEx{full}</pattern>
            </encoder>
          </appender>
          <root level="INFO"><appender-ref ref="stdout"/></root>
          <logger name="io.netty" level="WARN"/>
        </configuration>
        """);
    for (TestNode node : faulty.cluster().nodes()) {
      node.withJvmOption("-Dlogback.configurationFile=" + logback);
    }
  }

  /** Spells of all kinds, most of them of slow links, in an order that is drawn. */
  public void round() {
    List<Spell> left = new ArrayList<>();
    ROUND.forEach((spell, count) -> left.addAll(Collections.nCopies(count, spell)));
    while (!left.isEmpty()) {
      spell(left.remove(random.nextInt(left.size())));
    }
  }

  public void spell(Spell spell) {
    during(spell.name(), spell.breaks, () -> inflict(spell));
  }

  /** Runs an action, heals the cluster, and writes down whether it was broken meanwhile. */
  public void during(String name, boolean breaks, Runnable action) {
    long beginMicros = log.micros();
    log.remark("begins " + name);
    try {
      action.run();
      restore();
    } finally {
      // Also if the action has failed, or the checker would take its fault for a healthy cluster.
      long endMicros = log.micros();
      log.remark("is over " + name);
      if (breaks) {
        log.add(new Fault(beginMicros, endMicros, name));
      } else if (areLost(beginMicros, endMicros)) {
        log.add(new Fault(beginMicros, endMicros, "UNREACHABLE"));
      }
    }
  }

  private void inflict(Spell spell) {
    List<TestNode> victims = new ArrayList<>(faulty.members());
    if (spell == Spell.KILLED || spell == Spell.SLOW_AND_KILLED) {
      victims.removeAll(neverKilled);
    }
    TestNode node = victims.get(random.nextInt(victims.size()));
    switch (spell) {
      case CALM -> pause(2_000, 3_000);
      case SLOW -> slow();
      case SILENT -> silent();
      case KILLED -> kill(node);
      case PAUSED -> stop(node, 200, 2_000);
      case SLOW_AND_KILLED -> {
        slowLinks(1 + random.nextInt(2));
        kill(node);
      }
      case SLOW_AND_PAUSED -> {
        slowLinks(1 + random.nextInt(2));
        stop(node, 200, 2_000);
      }
      case CUT -> cut(node, List.of(other(index(node))));
      case ISOLATED ->
          cut(node, faulty.members().stream().filter(n -> n != node).map(this::index).toList());
      case FROZEN -> stop(node, 2_500, 6_000);
    }
  }

  /** One link at a time: of two, docs/reference/failures.md tells what they may do. */
  private void slow() {
    for (int i = 0; i < 3; i++) {
      faulty.links().heal();
      slowLinks(1);
      pause(800, 1_600);
    }
  }

  /** This many directions between nodes, perhaps one of them twice. */
  private void slowLinks(int count) {
    for (int i = 0; i < count; i++) {
      int from = index(faulty.members().get(random.nextInt(faulty.members().size())));
      int to = other(from);
      Delay delay =
          new Delay(
              random.nextInt(SHORTEST_DELAY_MILLIS, LONGEST_DELAY_MILLIS),
              random.nextInt(MOST_JITTER_MILLIS),
              random.nextLong());
      faulty.links().slow(from, to, delay);
      log.remark("n" + from + " to n" + to + " takes " + delay);
    }
  }

  private void silent() {
    int from = index(faulty.members().get(random.nextInt(faulty.members().size())));
    int to = other(from);
    Flow flow = random.nextBoolean() ? Flow.HELD : Flow.LOST;
    log.remark("n" + from + " to n" + to + " is " + flow);
    if (random.nextBoolean()) {
      faulty.links().oneWay(from, to, flow);
    } else {
      faulty.links().bothWays(from, to, flow);
    }
    pause(300, 2_500);
  }

  private void kill(TestNode node) {
    log.remark("kills " + node.port());
    node.kill();
    pause(300, 1_800);
    node.start();
  }

  private void stop(TestNode node, int leastMillis, int mostMillis) {
    log.remark("stops " + node.port());
    node.pause();
    pause(leastMillis, mostMillis);
    node.resume();
  }

  private void cut(TestNode node, List<Integer> others) {
    log.remark("cuts n" + index(node) + " off " + others);
    others.forEach(other -> faulty.links().cut(index(node), other));
    pause(1_000, 6_000);
  }

  private int index(TestNode node) {
    return faulty.cluster().nodes().indexOf(node);
  }

  private int other(int node) {
    List<TestNode> members = faulty.members();
    int place = members.indexOf(faulty.node(node));
    return index(members.get((place + 1 + random.nextInt(members.size() - 1)) % members.size()));
  }

  private void restore() {
    faulty.links().heal();
    faulty.members().forEach(TestNode::awaitServing);
    faulty.awaitReachable(faulty.members().size());
    for (TestNode node : faulty.members()) {
      assertFalse(node.hasEndedByItself(), () -> node.port() + " has ended\n" + node.log());
    }
    if (log.hasFallbacks()) {
      faulty.awaitSettled();
    }
  }

  /** Whether a node has taken another for unreachable. */
  private boolean areLost(long beginMicros, long endMicros) {
    for (TestNode node : faulty.cluster().nodes()) {
      Matcher lost = LOST.matcher(node.log());
      while (lost.find()) {
        long wallMillis = OffsetDateTime.parse(lost.group(1)).toInstant().toEpochMilli();
        long micros = log.microsOfWallMillis(wallMillis);
        if (micros >= beginMicros && micros <= endMicros) {
          return true;
        }
      }
    }
    return false;
  }

  private void pause(int leastMillis, int mostMillis) {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(leastMillis, mostMillis)));
  }
}
