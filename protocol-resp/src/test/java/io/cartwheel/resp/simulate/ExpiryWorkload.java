package io.cartwheel.resp.simulate;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.cartwheel.cluster.kit.ClockFaults;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Clients keep some keys alive by renewing them, also during outages. They persist or delete a few,
 * and let others expire. A key may be announced as expired only if it can have expired by then,
 * whatever the faults. A key that has expired must be announced to each subscriber that stays
 * connected, unless a machine was just going or returning.
 */
final class ExpiryWorkload implements Workload {
  private static final int RENEWED_KEYS = 6;
  private static final long TTL_MILLIS = 4_000;
  private static final long RENEWAL_MILLIS = 1_200;
  private static final int PATIENCE_MILLIS = 1_000;

  /** The time to live after PERSIST or DEL. */
  private static final long FOREVER = 86_400_000;

  /** How long an event takes in a healthy cluster, at most. */
  private static final long EVENT_MILLIS = 500;

  /** How long the other owners take to act on the loss of a machine, or on its return. */
  private static final long TAKEOVER_MILLIS = 3_000;

  private record Write(Call call, long ttlMillis) {
    /** A command that finds no key answers 0. */
    boolean hasTakenEffect() {
      return call.isAcknowledged() && !call.texts().equals(List.of("0"));
    }
  }

  private record Event(String key, long nanos) {}

  private record Subscriber(Call subscribe, List<Event> events) {}

  private static final class History {
    final String key;
    final boolean isHash;
    final List<Write> writes = new ArrayList<>();
    long dueNanos;

    History(String key, boolean isHash) {
      this.key = key;
      this.isHash = isHash;
    }

    boolean isCertain() {
      return writes.stream().noneMatch(write -> write.call.isUnknown());
    }
  }

  private final Simulation simulation;
  private final long skewMillis;
  private final Map<String, History> histories = new LinkedHashMap<>();
  private final List<History> renewed = new ArrayList<>();
  private final Map<Connection, Subscriber> subscribers = new LinkedHashMap<>();

  ExpiryWorkload(Simulation simulation) {
    this.simulation = simulation;
    // Cluster time is rounded, and comes with the heartbeats.
    this.skewMillis = simulation.setup.hasWrongClocks() ? ClockFaults.MAX_ERROR_MILLIS : 5;
    simulation.keyspaceEvents += "Ex";
    simulation.clients.add(3, this::subscribe);
    simulation.clients.add(1, this::createBrief);
    simulation.clients.addSteady(3, this::renew);
  }

  private void subscribe(Connection connection, Runnable done) {
    if (subscribers.containsKey(connection)) {
      done.run();
      return;
    }
    Call subscribe = new Call("SUBSCRIBE", "__keyevent@" + connection.database + "__:expired");
    List<Event> events = new ArrayList<>();
    subscribers.put(connection, new Subscriber(subscribe, events));
    connection.onMessage =
        (channel, key) -> events.add(new Event(key, simulation.time.monotonicNanos()));
    connection.send(
        List.of(
            new Call("CONFIG", "SET", "notify-keyspace-events", simulation.keyspaceEvents),
            subscribe),
        done);
  }

  private History newKey() {
    History history =
        new History("expiring:" + histories.size(), simulation.random.nextInt(3) == 0);
    histories.put(history.key, history);
    return history;
  }

  private void createBrief(Connection connection, Runnable done) {
    store(connection, newKey(), simulation.random.nextLong(100, TTL_MILLIS), done);
  }

  private void store(Connection connection, History history, long ttlMillis, Runnable done) {
    List<Call> calls =
        history.isHash
            ? Call.transaction(
                List.of(
                    new Call("HSET", history.key, "field", 1),
                    new Call("PEXPIRE", history.key, ttlMillis)))
            : List.of(new Call("SET", history.key, 1, "PX", ttlMillis));
    history.writes.add(new Write(Call.last(calls), ttlMillis));
    connection.send(calls, done);
  }

  private void renew(Connection connection, Runnable done) {
    long now = simulation.time.monotonicNanos();
    if (renewed.size() < RENEWED_KEYS) {
      renewed.add(newKey());
    }
    History history = renewed.stream().filter(one -> one.dueNanos <= now).findFirst().orElse(null);
    if (history == null) {
      done.run();
      return;
    }
    history.dueNanos = now + MILLISECONDS.toNanos(RENEWAL_MILLIS);
    connection.patienceMillis = PATIENCE_MILLIS;
    int choice = simulation.random.nextInt(60);
    if (history.writes.isEmpty() || choice >= 40) {
      store(connection, history, TTL_MILLIS, done);
      return;
    }
    // A renewal that is in doubt could run late, and give the key a time to live again.
    boolean ends = choice < 2 && history.isCertain();
    Write write =
        ends
            ? new Write(new Call(choice == 0 ? "PERSIST" : "DEL", history.key), FOREVER)
            : new Write(new Call("PEXPIRE", history.key, TTL_MILLIS), TTL_MILLIS);
    history.writes.add(write);
    if (ends || choice == 2) {
      renewed.remove(history);
    }
    connection.send(write.call, done);
  }

  @Override
  public void check() {
    // "If a node fails, it can come `clock.tolerance` late" (using/pubsub.md).
    simulation.time.advanceMillis(
        TTL_MILLIS + skewMillis + Timeout.EXPIRED_VALUE.millis + EVENT_MILLIS);
    subscribers.forEach((connection, subscriber) -> {
      subscriber.events.forEach(event -> checkTruth(subscriber, event));
      if (connection.isOpen()) {
        histories.values().forEach(history -> checkAnnounced(subscriber, history));
      }
    });
  }

  private long earliestExpiryNanos(Write write) {
    return write.call.beganNanos + MILLISECONDS.toNanos(write.ttlMillis - skewMillis);
  }

  private void checkTruth(Subscriber subscriber, Event event) {
    History history = histories.get(event.key);
    if (history == null) {
      return;
    }
    simulation.count("expired events");
    if (history.writes.stream().noneMatch(write -> mayHaveRunOut(history, write, event.nanos))) {
      List<Write> before =
          history.writes.stream().filter(write -> write.call.beganNanos < event.nanos).toList();
      throw new AssertionError(
          "%s announces the live key %s as expired at %.6f s, after %s"
              .formatted(
                  subscriber.subscribe.node,
                  event.key,
                  event.nanos / 1e9,
                  before.subList(Math.max(0, before.size() - 3), before.size())));
    }
  }

  /** Whether a write's time to live can have ended by then, before a later write replaced it. */
  private boolean mayHaveRunOut(History history, Write write, long byNanos) {
    long expiryNanos = earliestExpiryNanos(write);
    return (write.hasTakenEffect() || write.call.isUnknown())
        && expiryNanos <= byNanos
        && history.writes.stream()
            .noneMatch(later ->
                later.hasTakenEffect()
                    && later.call.endedNanos < expiryNanos
                    && replaces(later.call, write.call));
  }

  /** At the higher levels, a write that runs late counts its time to live from then. */
  private boolean replaces(Call later, Call earlier) {
    return earlier.precedes(later)
        || (simulation.isTransactional() && earlier.beganNanos < later.beganNanos);
  }

  private void checkAnnounced(Subscriber subscriber, History history) {
    Write last =
        history.writes.stream().filter(Write::hasTakenEffect).reduce((a, b) -> b).orElse(null);
    if (last == null
        || last.ttlMillis == FOREVER
        || !history.isCertain()
        || !subscriber.subscribe.precedes(last.call)
        // A value that is stored after its expiry has never been there.
        || last.call.endedNanos >= earliestExpiryNanos(last)) {
      return;
    }
    long fromNanos = earliestExpiryNanos(last);
    long toNanos =
        last.call.endedNanos + MILLISECONDS.toNanos(last.ttlMillis + skewMillis + EVENT_MILLIS);
    simulation.count("owed expired events");
    if (subscriber.events.stream()
            .noneMatch(it -> it.key.equals(history.key) && it.nanos >= fromNanos)
        && !excusesSilence(fromNanos, toNanos)) {
      throw new AssertionError(
          subscriber.subscribe.node
              + " has not announced the expiry of "
              + history.key
              + " after "
              + last);
    }
  }

  private boolean excusesSilence(long fromNanos, long toNanos) {
    long sinceNanos = fromNanos - MILLISECONDS.toNanos(TAKEOVER_MILLIS);
    boolean isExcused =
        simulation.outages.all.stream()
            .flatMap(outage -> List.of(outage.beganNanos(), outage.endNanos()).stream())
            .anyMatch(changeNanos -> sinceNanos <= changeNanos && changeNanos <= toNanos);
    simulation.count(Excuse.MISSING_EVENT.name(), isExcused ? 1 : 0);
    return isExcused;
  }
}
