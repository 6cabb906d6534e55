package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.FaultInjector;
import io.cartwheel.cluster.message.ClusterEvent;
import io.cartwheel.cluster.message.EventMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.resp.protocol.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Scripts and MULTIs increment counters and publish, as single steps, transactions and batches.
 * Their replies tell the order of each counter's changes. Every subscriber must get each message
 * once, in that order and in the order of its connection, or be closed. One broken link or the
 * failure of another node closes none.
 *
 * <p>Other writes add and remove one member of a sorted set, so its notifications must alternate.
 */
@NullMarked
final class MessageWorkload implements Workload {
  private static final String HASH = "{room}:hash";
  private static final List<String> COUNTERS = List.of(HASH, "{room}:string", "hall", "yard");
  private static final String SWITCH = "{room}:switch";

  /** The counters are in ARGV, so they need not be declared. */
  private static final String POST =
      """
      local numbers = {}
      for i = 3, #ARGV do
        numbers[i - 2] = string.find(ARGV[i], 'hash') and redis.call('HINCRBY', ARGV[i], 'n', 1)
          or redis.call('INCR', ARGV[i])
      end
      redis.call('PUBLISH', ARGV[1], ARGV[2])
      return numbers\
      """;

  private static final String TOGGLE =
      "return redis.call('ZREM', KEYS[1], 'on') == 1 or redis.call('ZADD', KEYS[1], 1, 'on')";

  /** A fault can hold a notification back for so long after the nodes seem to have recovered. */
  private static final long LATE_EVENT_NANOS = 300_000_000;

  private static final long WATCH_MILLIS = 10;
  private static final long MAX_LAG_NANOS = 8_000_000;

  /** A command that publishes its id. */
  private record Post(int id, Connection connection, Call call, List<String> counters) {
    /** The counter's value after this command; 0 if that is unknown. */
    long numberOf(String counter) {
      int index = counters.indexOf(counter);
      return index >= 0
              && call.isAcknowledged()
              && call.items().get(index) instanceof Reply.Int number
          ? number.value()
          : 0;
    }
  }

  private record Notification(String event, long nanos) {}

  private record Subscriber(Call subscribe, List<Post> posts, List<Notification> notifications) {}

  private final Simulation simulation;
  private final int database;
  private final String channel;
  private final boolean notifies;
  private final List<Post> posts = new ArrayList<>();
  private final Map<Connection, Subscriber> subscribers = new LinkedHashMap<>();

  /** The times at which a node was seen to have another coordinator for one of the keys. */
  private final TreeSet<Long> coordinatorChanges = new TreeSet<>();

  private boolean isChecked;

  /** Half of the runs do without notifications, which change the path of all workloads' writes. */
  MessageWorkload(Simulation simulation) {
    this(simulation, simulation.random.nextBoolean());
  }

  MessageWorkload(Simulation simulation, boolean notifies) {
    this.simulation = simulation;
    this.database = simulation.database;
    this.channel = "room" + database;
    this.notifies = notifies;
    simulation.keyspaceEvents += notifies ? "Kz" : "";
    simulation.clients.add(3, this::subscribe);
    simulation.clients.add(5, this::publish);
    simulation.clients.add(notifies ? 3 : 0, this::toggle);
    watchCoordinators(coordinators());
  }

  /**
   * Some deliveries take longer than a transaction, or they would keep their order by chance. This
   * is no fault, and excuses nothing.
   */
  static long lagNanos(Message message, SplittableRandom random) {
    boolean isDelivery =
        message instanceof EventMessages.Notify batch
            && batch.notices().stream()
                .anyMatch(notice ->
                    notice instanceof ClusterEvent.Broadcast
                        || notice instanceof ClusterEvent.Unawaited);
    return isDelivery && random.nextInt(4) == 0 ? random.nextLong(MAX_LAG_NANOS) : 0;
  }

  private void subscribe(Connection connection, Runnable done) {
    if (subscribers.containsKey(connection)) {
      done.run();
      return;
    }
    Subscriber subscriber =
        new Subscriber(new Call("SUBSCRIBE", channel), new ArrayList<>(), new ArrayList<>());
    subscribers.put(connection, subscriber);
    connection.onMessage =
        (from, payload) -> {
          if (from.equals(channel)) {
            subscriber.posts.add(posts.get(Integer.parseInt(payload)));
          } else {
            subscriber.notifications.add(
                new Notification(payload, simulation.time.monotonicNanos()));
          }
        };
    if (notifies) {
      connection.send(
          new Call("CONFIG", "SET", "notify-keyspace-events", simulation.keyspaceEvents), () -> {});
      connection.send(new Call("SUBSCRIBE", "__keyspace@" + database + "__:" + SWITCH), () -> {});
    }
    connection.send(subscriber.subscribe, done);
  }

  private void publish(Connection connection, Runnable done) {
    List<String> choices = simulation.any(List.of(COUNTERS, COUNTERS.subList(0, 2)));
    List<Call> pipeline = new ArrayList<>();
    for (int left = simulation.any(List.of(1, 1, 1, 4)); left > 0; left--) {
      List<String> counters = simulation.some(simulation.any(List.of(0, 1, 1, 1, 2, 2)), choices);
      pipeline.addAll(commandsOf(posts.size(), counters));
      posts.add(new Post(posts.size(), connection, Call.last(pipeline), counters));
    }
    connection.send(pipeline, done);
  }

  private List<Call> commandsOf(int id, List<String> counters) {
    Call publish = new Call("PUBLISH", channel, id);
    if (counters.isEmpty()) {
      return List.of(publish);
    }
    return switch (simulation.random.nextInt(5)) {
      case 0, 1 -> multi(counters, publish);
      case 2, 3 ->
          List.of(new Call("EVAL", POST, counters.size(), counters, channel, id, counters));
      // Under another digest, because a node remembers the scripts that have needed a transaction.
      default -> List.of(new Call("EVAL", POST + " ", 0, channel, id, counters));
    };
  }

  private static List<Call> multi(List<String> counters, Call publish) {
    List<Call> calls =
        Call.transaction(
            Stream.concat(counters.stream().map(MessageWorkload::increment), Stream.of(publish))
                .toList());
    // A gateway without a lease refuses to queue the PUBLISH. That error is judged by itself.
    Call.last(calls).orError("EXECABORT");
    return calls;
  }

  private static Call increment(String counter) {
    return counter.equals(HASH) ? new Call("HINCRBY", counter, "n", 1) : new Call("INCR", counter);
  }

  private void toggle(Connection connection, Runnable done) {
    Call write =
        switch (simulation.random.nextInt(4)) {
          case 0 -> new Call("ZADD", SWITCH, 1, "on");
          case 1 -> new Call("ZREM", SWITCH, "on");
          case 2 -> new Call("EVAL", TOGGLE, 1, SWITCH);
          default -> new Call("EVAL", TOGGLE, 2, SWITCH, "another slot");
        };
    connection.send(write, done);
  }

  /** For each key, the first owners that the nodes know, and whether those are drained. */
  private Set<List<Object>> coordinators() {
    Set<List<Object>> all = new HashSet<>();
    for (SimulatedNode server : simulation.nodes) {
      for (String key : server.isServing() ? COUNTERS : List.<String>of()) {
        Node node = server.process().node();
        NodeName first =
            NodeProbe.ownersOf(node, new Key(database, key.getBytes(StandardCharsets.UTF_8)))
                .first();
        all.add(List.of(key, first, NodeProbe.ring(node).health().isDrained(first)));
      }
    }
    return all;
  }

  private void watchCoordinators(Set<List<Object>> before) {
    Set<List<Object>> now = coordinators();
    if (!now.equals(before) || now.size() > COUNTERS.size()) {
      coordinatorChanges.add(simulation.time.monotonicNanos());
    }
    if (!isChecked) {
      simulation.time.afterMillis(WATCH_MILLIS, () -> watchCoordinators(now));
    }
  }

  @Override
  public void check() {
    // The last messages may still be on their way from the nodes to the subscribers.
    simulation.time.advanceMillis(WATCH_MILLIS);
    isChecked = true;
    subscribers.forEach((connection, subscriber) -> {
      checkArrivals(subscriber, connection.isOpen());
      if (connection.gapNanos != null) {
        checkClosing(subscriber, connection.gapNanos);
      }
      checkConnectionOrder(subscriber.posts);
      COUNTERS.forEach(counter -> checkKeyOrder(subscriber.posts, counter));
      checkAlternation(subscriber);
      simulation.count("messages", subscriber.posts.size());
      simulation.count("notifications", subscriber.notifications.size());
    });
  }

  private void checkArrivals(Subscriber subscriber, boolean isStillOpen) {
    Set<Post> arrived = new HashSet<>();
    for (Post post : subscriber.posts) {
      assertTrue(arrived.add(post), () -> "a second message of " + post.call);
      assertFalse(post.call.isRefused(), () -> "a message of " + post.call);
    }
    for (Post post : posts) {
      boolean isOwed =
          isStillOpen && subscriber.subscribe.precedes(post.call) && post.call.isAcknowledged();
      assertTrue(
          !isOwed || arrived.contains(post) || excusesGap(post.call),
          () -> subscriber.subscribe.node + " has no message of " + post.call);
    }
  }

  private boolean excusesGap(Call post) {
    List<FaultTimeline.Window> windows =
        simulation.timeline.untilRecovery(post.beganNanos, post.endedNanos);
    boolean isExcused =
        !simulation.partialFailure.covers(post)
            && windows.stream().mapToInt(MessageWorkload::failuresOf).sum() > 1
            && Excuse.UNREPORTED_GAP.appliesTo(exposureTo(windows));
    simulation.count(Excuse.UNREPORTED_GAP.name(), isExcused ? 1 : 0);
    return isExcused;
  }

  private static int failuresOf(FaultTimeline.Window window) {
    return window.peers.isEmpty() ? SimulatedNode.machinesAmong(window.nodes) : 1;
  }

  private void checkClosing(Subscriber subscriber, long closedNanos) {
    Call subscribe = subscriber.subscribe;
    List<FaultTimeline.Window> windows =
        simulation.timeline.untilRecovery(closedNanos - LATE_EVENT_NANOS, closedNanos);
    assertTrue(
        windows.size() > 1
            || (!windows.isEmpty() && hasPublishedAlone(subscriber, closedNanos))
            || windows.stream().anyMatch(window -> mayCutOff(window, subscribe.node)),
        () ->
            "%s has closed %s at %.6f s, although it could be reached"
                .formatted(subscribe.node, subscribe, closedNanos / 1e9));
    simulation.count("closed subscribers", 1);
  }

  /**
   * "A member that is still alone after ten seconds serves its own subscribers again"
   * (using/pubsub.md). The other nodes' subscribers then miss its messages. A machine stays alone
   * for a moment after its network is back, so a message from then counts if it was really missed.
   */
  private boolean hasPublishedAlone(Subscriber subscriber, long untilNanos) {
    long aloneNanos = TimeUnit.MILLISECONDS.toNanos(Timeout.RECENT_CUT.millis);
    return simulation.outages.all.stream()
        .filter(outage -> outage.beganNanos() < untilNanos)
        .reduce((earlier, later) -> later)
        .filter(outage -> outage.kind() == FaultInjector.Outage.CUT)
        .filter(cut ->
            posts.stream()
                .filter(post -> cut.nodes().contains(post.call.node))
                .filter(post -> post.call.endedNanos > cut.beganNanos() + aloneNanos)
                .anyMatch(post ->
                    post.call.endedNanos < cut.endNanos()
                        || hasMissed(subscriber, post, untilNanos)))
        .isPresent();
  }

  private static boolean hasMissed(Subscriber subscriber, Post post, long untilNanos) {
    return post.call.isAcknowledged()
        && post.call.endedNanos < untilNanos
        && !subscriber.posts.contains(post);
  }

  private boolean mayCutOff(FaultTimeline.Window window, SimulatedNode node) {
    if (window.fault == Fault.PARTIAL && !window.peers.isEmpty()) {
      return window.nodes.contains(node) && window.peers.containsAll(simulation.nodes);
    }
    return window.peers.isEmpty()
        ? window.nodes.contains(node) || failuresOf(window) > 1
        : window.nodes.size() + window.peers.size() > 2;
  }

  private void checkConnectionOrder(List<Post> arrived) {
    Map<Connection, Post> latest = new HashMap<>();
    for (Post post : arrived) {
      Post before = latest.put(post.connection, post);
      assertTrue(
          before == null
              || before.id < post.id
              || hasFailure(post.call.beganNanos, before.call.endedNanos),
          () -> "the message of " + before.call + " has overtaken its connection's " + post.call);
    }
  }

  private void checkKeyOrder(List<Post> arrived, String counter) {
    List<Post> numbered = arrived.stream().filter(post -> post.numberOf(counter) > 0).toList();
    for (int i = 1; i < numbered.size(); i++) {
      Post before = numbered.get(i - 1);
      Post post = numbered.get(i);
      assertTrue(
          before.numberOf(counter) < post.numberOf(counter)
              || excusesOrder(
                  Math.min(before.call.beganNanos, post.call.beganNanos),
                  Math.max(before.call.endedNanos, post.call.endedNanos)),
          () ->
              "on " + counter + ", the message of " + before.call + " has overtaken " + post.call);
    }
  }

  /**
   * Notifications that were held for the answer can have gaps. The manual promises "all that is
   * published after its {@code SUBSCRIBE} was answered".
   */
  private void checkAlternation(Subscriber subscriber) {
    List<Notification> arrived =
        subscriber.notifications.stream()
            .filter(one -> one.nanos > subscriber.subscribe.endedNanos)
            .toList();
    for (int i = 1; i < arrived.size(); i++) {
      Notification before = arrived.get(i - 1);
      Notification next = arrived.get(i);
      assertTrue(
          !before.event.equals(next.event)
              || excusesOrder(before.nanos - LATE_EVENT_NANOS, next.nanos),
          () -> next + " follows " + before);
    }
  }

  private boolean excusesOrder(long fromNanos, long toNanos) {
    long watchNanos = TimeUnit.MILLISECONDS.toNanos(WATCH_MILLIS);
    boolean isExcused =
        hasFailure(fromNanos, toNanos)
            || !coordinatorChanges.subSet(fromNanos - watchNanos, toNanos + watchNanos).isEmpty();
    simulation.count(Excuse.MESSAGE_ORDER.name(), isExcused ? 1 : 0);
    return isExcused;
  }

  private boolean hasFailure(long fromNanos, long toNanos) {
    return Excuse.MESSAGE_ORDER.appliesTo(
        exposureTo(simulation.timeline.between(fromNanos, toNanos)));
  }

  /** Messages go to every node, so the faults of all nodes count, not only those of the owners. */
  private Exposure exposureTo(List<FaultTimeline.Window> windows) {
    Set<SimulatedNode> all = new HashSet<>(simulation.nodes);
    all.addAll(simulation.gateways.all);
    return Exposure.of(simulation.setup, windows, all, List.of());
  }
}
