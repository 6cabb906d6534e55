package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Clients read keys and subscribe, while others ask for idle times and counts.
 *
 * <ul>
 *   <li>No idle time reaches back beyond an acknowledged read, whatever fails. In the end, idle
 *       times grow.
 *   <li>No subscriber counts twice or after it has unsubscribed, and a healthy cluster misses none.
 *       That holds for PUBSUB, and for the reply of PUBLISH in a script.
 * </ul>
 */
@NullMarked
final class UsageWorkload implements Workload {
  private static final List<String> KEYS = List.of("usage:0", "usage:1", "usage:2", "usage:3");
  private static final String READ = "return redis.call('GET', KEYS[1])";
  private static final String ASK = "return redis.call('OBJECT', 'IDLETIME', KEYS[1])";
  private static final String PUBLISH = "return redis.call('PUBLISH', ARGV[1], 'news')";

  /** The resolution of a node's access times. */
  private static final long TICK_NANOS = 250_000_000;

  private record Subscription(Connection connection, Call subscribe, Call unsubscribe) {
    boolean isKept() {
      return connection.isOpen() && subscribe.isAcknowledged() && unsubscribe.node == null;
    }
  }

  private final Simulation simulation;
  private final String channel;
  private final List<Subscription> subscriptions = new ArrayList<>();

  /** For each key, when its latest acknowledged read began. */
  private final Map<String, Long> readNanos = new HashMap<>();

  UsageWorkload(Simulation simulation) {
    this.simulation = simulation;
    this.channel = "usage:" + simulation.database;
    Stream.concat(simulation.nodes.stream(), simulation.gateways.all.stream())
        .forEach(node -> node.config.isPubSubClusterWide = true);
    KEYS.forEach(key -> simulation.query("SET", key, "v"));
    for (Simulation site : simulation.writableSites()) {
      site.clients.add(1, this::read);
      site.clients.add(2, this::askIdleTime);
    }
    simulation.clients.add(2, this::toggleSubscription);
    simulation.clients.add(1, this::count);
  }

  private void read(Connection connection, Runnable done) {
    String key = simulation.any(KEYS);
    Call read =
        simulation.any(
            List.of(
                new Call("GET", key), new Call("TOUCH", key), new Call("EVAL_RO", READ, 1, key)));
    connection.send(
        read,
        () -> {
          if (read.isAcknowledged()) {
            readNanos.merge(key, read.beganNanos, Math::max);
          }
          done.run();
        });
  }

  private void askIdleTime(Connection connection, Runnable done) {
    String key = simulation.any(KEYS);
    Call plain = new Call("OBJECT", "IDLETIME", key);
    List<Call> calls =
        simulation.any(
            List.of(
                List.of(plain),
                Call.transaction(List.of(plain)),
                List.of(new Call("EVAL_RO", ASK, 1, key))));
    Call ask = Call.last(calls);
    long usedNanos = readNanos.getOrDefault(key, 0L);
    connection.send(
        calls,
        () -> {
          long seconds = numberIn(ask);
          simulation.count("idle times above 0", seconds > 0 ? 1 : 0);
          assertTrue(
              TimeUnit.SECONDS.toNanos(seconds) <= ask.endedNanos - usedNanos + TICK_NANOS,
              () -> ask + " has missed the read of " + key + " at " + usedNanos / 1e9);
          done.run();
        });
  }

  private void toggleSubscription(Connection connection, Runnable done) {
    for (Subscription one : subscriptions) {
      if (one.connection == connection && one.isKept()) {
        connection.send(one.unsubscribe, done);
        return;
      }
    }
    Subscription added =
        new Subscription(
            connection, new Call("SUBSCRIBE", channel), new Call("UNSUBSCRIBE", channel));
    subscriptions.add(added);
    connection.onMessage = (from, payload) -> {};
    connection.send(added.subscribe, done);
  }

  private void count(Connection connection, Runnable done) {
    Call count =
        simulation.any(
            List.of(
                new Call("PUBSUB", "NUMSUB", channel),
                new Call("EVAL", PUBLISH, 1, "usage:publisher", channel)));
    connection.send(
        count,
        () -> {
          if (count.isAcknowledged()) {
            checkCount(count);
          }
          done.run();
        });
  }

  private void checkCount(Call count) {
    long certain =
        subscriptions.stream()
            .filter(one -> count.healthy && one.isKept() && one.subscribe.precedes(count))
            .count();
    long possible =
        subscriptions.stream()
            .filter(one -> !one.subscribe.isRefused() && !one.unsubscribe.precedes(count))
            .count();
    simulation.count("subscriber counts");
    assertTrue(
        certain <= numberIn(count) && numberIn(count) <= possible,
        () -> count + " is not from " + certain + " to " + possible);
  }

  @Override
  public void check() {
    assertEquals(
        subscriptions.stream().filter(Subscription::isKept).count(),
        numberIn(simulation.query("PUBSUB", "NUMSUB", channel)),
        "subscribers at the end");
    // Damaged disks may have lost the key.
    simulation.query("SET", KEYS.get(0), "v");
    for (int seconds = 0;
        numberIn(simulation.query("OBJECT", "IDLETIME", KEYS.get(0))) == 0;
        seconds++) {
      assertTrue(seconds < 5, "the idle time stays 0 in a healthy cluster");
      simulation.time.advanceMillis(1_300);
    }
  }

  /** The number in a reply; 0 for an error or a missing key. */
  private static long numberIn(Call call) {
    return call.texts().stream()
        .filter(text -> text.matches("\\d+"))
        .mapToLong(Long::parseLong)
        .sum();
  }
}
