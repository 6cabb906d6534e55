package io.cartwheel.cluster.kit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.coordinate.operation.CoordinatorSettings;
import io.cartwheel.cluster.message.ForwardMessages;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.request.Coordinator.GetRequest;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.cluster.version.VersionVector;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Coordinators of several nodes over a network that delays, loses, doubles and cuts, all in virtual
 * time, drawn from one seed. Nodes are n1, n2...; the table is one partition owned in that order,
 * unless told otherwise.
 */
public final class CoordinatorCluster {
  private static final boolean TRACE = Boolean.getBoolean("cartwheel.trace");

  /** Longer than any request takes. */
  private static final long LONG_MILLIS = 3_000;

  /** A result that comes later. */
  public static final class Later<T> {
    public T value;

    public void set(T result) {
      if (value != null) {
        throw new AssertionError("answered twice: " + value + ", " + result);
      }
      value = result;
    }

    public boolean isDone() {
      return value != null;
    }
  }

  public final SimulatedTime time;
  private final SplittableRandom random;
  public final CoordinatorSettings settings;
  final Keyspaces keyspaces;
  public final List<NodeName> names = new ArrayList<>();
  public final Map<NodeName, CoordinatorNode> nodes = new TreeMap<>();
  public final Map<NodeName, Map<EntryId, StoredRow>> disks = new TreeMap<>();

  /** Messages for which it holds are lost on their way. */
  public Predicate<Sent> lost = sent -> false;

  /** Those for which it holds cannot even be sent. */
  public Predicate<Sent> unsendable = sent -> false;

  /** How much longer than others a message is on its way. */
  public ToLongFunction<Message> extraMillis = message -> 0;

  public final List<Sent> sent = new ArrayList<>();

  /** Whether nodes that are no owners stand in for owners; nothing is handed on here. */
  public boolean hasFallbacks;

  /** What coordinators keep for owners. */
  public final List<String> kept = new ArrayList<>();

  public double lossRate;
  public double doubleRate;
  public long maxDelayMicros = 500;

  /** A message on its way. */
  public record Sent(NodeName from, NodeName to, Message message) {
    public boolean is(Class<?> type) {
      return type.isInstance(message);
    }

    /** The replies to forwarded writes that it brings, by themselves or with their rows. */
    public List<ForwardMessages.Forwarded> replies() {
      return message instanceof MergeMessages.Merge merge
          ? merge.replies()
          : message instanceof ForwardMessages.Forwarded reply ? List.of(reply) : List.of();
    }

    public boolean is(Class<?> type, String receiver) {
      return is(type) && to.value().equals(receiver);
    }
  }

  public CoordinatorCluster(long seed, int size, int n, int r, int w) {
    this(seed, size, TestSettings.COORDINATOR, keyspace(n, r, w));
  }

  public CoordinatorCluster(
      long seed, int size, CoordinatorSettings settings, Keyspace... keyspaces) {
    this.time = new SimulatedTime(seed);
    this.random = time.newRandom();
    this.settings = settings;
    this.keyspaces = new Keyspaces(List.of(keyspaces));
    for (int i = 1; i <= size; i++) {
      names.add(new NodeName("n" + i));
    }
    int copies = Math.min(size, this.keyspaces.greatestN());
    PartitionTable table = FakeRing.table(1, List.copyOf(names.subList(0, copies)));
    for (NodeName name : names) {
      disks.put(name, new TreeMap<>());
      nodes.put(name, newNode(name, table));
    }
    for (NodeName a : names) {
      for (NodeName b : names) {
        if (!a.equals(b)) {
          nodes.get(a).reachable.add(b);
        }
      }
    }
  }

  public static Keyspace keyspace(int n, int r, int w) {
    return new Keyspace("", n, r, w, Keyspace.Conflicts.SIBLINGS, 0, Keyspace.Fsync.EVERYSEC);
  }

  private CoordinatorNode newNode(NodeName name, PartitionTable table) {
    return new CoordinatorNode(this, name, disks.get(name), table, random.split());
  }

  public CoordinatorNode node(int number) {
    return nodes.get(names.get(number - 1));
  }

  /** All replicas say that they have missed nothing. */
  public void makeCurrent() {
    nodes.values().forEach(node -> node.freshness.current = true);
  }

  boolean send(CoordinatorNode from, NodeName to, Message message) {
    CoordinatorNode target = nodes.get(to);
    Sent one = new Sent(from.name, to, message);
    if (unsendable.test(one)) {
      return false;
    }
    sent.add(one);
    trace(one);
    if (!from.isUp || lost.test(one) || random.nextDouble() < lossRate) {
      return true;
    }
    deliver(from, target, message);
    if (random.nextDouble() < doubleRate) {
      deliver(from, target, message);
    }
    return true;
  }

  /** {@code -Dcartwheel.trace=true} shows all that is sent. */
  private void trace(Object what) {
    if (TRACE) {
      System.out.printf("%.3f ms: %s%n", time.monotonicNanos() / 1e6, what);
    }
  }

  /** What was lost arrives after all, before anything that is under way. */
  public void deliverNow(Sent late) {
    arrive(node(late.from()), node(late.to()), late.message(), node(late.from()).hybrid.now());
  }

  /** The same, by a sender whose clock tells nothing. */
  public void deliverAsOfThen(Sent late) {
    arrive(node(late.from()), node(late.to()), late.message(), 0);
  }

  private CoordinatorNode node(NodeName name) {
    return nodes.get(name);
  }

  private void deliver(CoordinatorNode from, CoordinatorNode target, Message message) {
    long clock = from.hybrid.tick();
    long delayNanos = 1_000 * (1 + random.nextLong(maxDelayMicros));
    delayNanos += extraMillis.applyAsLong(message) * 1_000_000;
    time.after(delayNanos, () -> arrive(from, target, message, clock));
  }

  private void arrive(CoordinatorNode from, CoordinatorNode target, Message message, long clock) {
    if (!target.isUp) {
      return;
    }
    if (target.isPaused) {
      time.afterMillis(1, () -> arrive(from, target, message, clock));
      return;
    }
    target.loop.execute(() -> {
      if (target.isUp) {
        target.hybrid.observe(clock);
        target.onMessage(from.name, message);
      }
    });
  }

  /** The process dies: what it had in flight is gone, its rows stay; peers notice after a while. */
  public void kill(int number, long noticedAfterMillis) {
    CoordinatorNode dead = node(number);
    trace("kill " + dead.name + ", noticed after " + noticedAfterMillis);
    dead.isUp = false;
    dead.loop.stop();
    for (CoordinatorNode other : nodes.values()) {
      if (other != dead) {
        time.afterMillis(noticedAfterMillis, () -> disconnect(other, dead));
      }
    }
  }

  private void disconnect(CoordinatorNode from, CoordinatorNode dead) {
    if (nodes.get(dead.name) == dead && from.isUp && from.reachable.remove(dead.name)) {
      from.loop.execute(() -> from.onReachability(dead.name, false));
    }
  }

  /** The process starts again on its rows, and is connected at once. */
  public void restart(int number) {
    NodeName name = names.get(number - 1);
    CoordinatorNode before = nodes.get(name);
    if (before.isUp) {
      return;
    }
    for (CoordinatorNode other : nodes.values()) {
      if (other.isUp) {
        disconnect(other, before);
      }
    }
    trace("restart " + name);
    CoordinatorNode again = newNode(name, before.table);
    nodes.put(name, again);
    for (CoordinatorNode other : nodes.values()) {
      if (other.isUp && other != again) {
        connect(again, other);
        connect(other, again);
      }
    }
  }

  private void connect(CoordinatorNode from, CoordinatorNode to) {
    if (from.reachable.add(to.name)) {
      from.loop.execute(() -> from.onReachability(to.name, true));
    }
  }

  /** Both lose their connection. */
  public void part(int a, int b) {
    disconnect(node(a), node(b));
    disconnect(node(b), node(a));
  }

  public void join(int a, int b) {
    connect(node(a), node(b));
    connect(node(b), node(a));
  }

  public Later<Result<byte[]>> write(int entry, String key, Kind kind, String update) {
    return write(entry, List.of(key), kind, update, VersionVector.EMPTY, 0);
  }

  public Later<Result<byte[]>> write(
      int entry, List<String> keys, Kind kind, String update, VersionVector past, int w) {
    trace("write " + update + " at n" + entry);
    Later<Result<byte[]>> later = new Later<>();
    CoordinatorNode node = node(entry);
    List<Key> named = keys.stream().map(TestUpdates::key).toList();
    WriteRequest<byte[]> request = new WriteRequest<>(named, kind, TestUpdates.of(update), past, w);
    node.loop.execute(() -> node.coordinator.write(request, later::set));
    return later;
  }

  public Later<Result<byte[]>> set(int entry, String key, String value) {
    return write(entry, key, Kind.PLAIN, "SET " + value);
  }

  public Later<Result<byte[]>> incr(int entry, String key) {
    return write(entry, key, Kind.READ_MODIFY_WRITE, "INCR");
  }

  public Later<Result<Reading>> get(int entry, String key) {
    return get(entry, key, 0);
  }

  public Later<Result<Reading>> get(int entry, String key, int r) {
    Later<Result<Reading>> later = new Later<>();
    CoordinatorNode node = node(entry);
    GetRequest request = new GetRequest(TestUpdates.key(key), r);
    node.loop.execute(() -> node.coordinator.get(request, later::set));
    return later;
  }

  /** Lets time pass until the result is there. */
  public <T> T await(Later<T> later) {
    if (!time.runUntil(later::isDone, LONG_MILLIS)) {
      throw new AssertionError("no answer");
    }
    return later.value;
  }

  public String awaitReply(Later<Result<byte[]>> later) {
    Result<byte[]> result = await(later);
    if (result.failure() != null) {
      throw new AssertionError("failed: " + result.failure());
    }
    return new String(result.value(), UTF_8);
  }

  /** The live values, in order. */
  public List<String> values(Result<Reading> result) {
    if (result.failure() != null) {
      throw new AssertionError("failed: " + result.failure());
    }
    return result.value().live().stream().map(s -> new String(s.value(), UTF_8)).sorted().toList();
  }

  public List<String> read(int entry, String key) {
    return values(await(get(entry, key)));
  }

  /** What one replica holds alive, by itself. */
  public List<String> held(int number, String key) {
    List<String> held = new ArrayList<>();
    for (Sibling s : row(number, key).row().siblings()) {
      if (s.isLive(node(number).hybrid.nowMillis())) {
        held.add(new String(s.value(), UTF_8));
      }
    }
    return held;
  }

  public StoredRow row(int number, String key) {
    return disks
        .get(names.get(number - 1))
        .getOrDefault(new Key(key.getBytes(UTF_8)), StoredRow.ABSENT);
  }

  public long sentCount(Predicate<Sent> which) {
    return sent.stream().filter(which).count();
  }

  /** Lets all that is under way come to its end. */
  public void settle() {
    time.advanceMillis(LONG_MILLIS);
  }

  /** Runs {@code action} once, when the first message for which it holds is sent. */
  public void onFirst(Predicate<Sent> which, Consumer<Sent> action) {
    boolean[] seen = {false};
    Predicate<Sent> before = lost;
    lost =
        one -> {
          if (!seen[0] && which.test(one)) {
            seen[0] = true;
            action.accept(one);
          }
          return before.test(one);
        };
  }

  /** Loses the first message for which it holds. */
  public void loseFirst(Predicate<Sent> which) {
    boolean[] seen = {false};
    lost =
        one -> {
          boolean first = !seen[0] && which.test(one);
          seen[0] |= first;
          return first;
        };
  }

  /** Nothing is left in any shard. */
  public Map<NodeName, Integer> inFlight() {
    Map<NodeName, Integer> left = new LinkedHashMap<>();
    nodes.forEach((name, node) -> {
      if (node.isUp && node.shard.inFlight() > 0) {
        left.put(name, node.shard.inFlight());
      }
    });
    return left;
  }
}
