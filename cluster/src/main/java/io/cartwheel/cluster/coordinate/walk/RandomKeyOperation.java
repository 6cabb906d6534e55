package io.cartwheel.cluster.coordinate.walk;

import io.cartwheel.cluster.coordinate.operation.Deadline;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ScanMessages;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.GetRequest;
import io.cartwheel.cluster.request.Coordinator.ScanPage;
import io.cartwheel.cluster.request.Coordinator.ScanRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.version.Reading;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds some live key. Asks the owners in random order, this node first, and reads the keys that
 * they name, because a single replica does not know whether a key lives.
 *
 * <p>A node's search is bounded, and its replicas may be stale. So before the answer is "none", the
 * partitions that may still have a live key are scanned, page by page, each with a deadline of its
 * own.
 */
public final class RandomKeyOperation extends Operation implements Calls.Answer {
  /** How often a node that names dead keys is asked. */
  private static final int TRIES_PER_NODE = 3;

  /** After this long a node is asked again that was searching for too many others. */
  private static final int BUSY_MILLIS = 5;

  /** The scan picks one of about this many keys. */
  private static final int PAGE_KEYS = 16;

  private record Question(long id, NodeName node) {}

  private final Coordinator coordinator;
  private final int database;
  private final List<Integer> partitions;
  private final Consumer<Result<byte @Nullable []>> done;
  private final Deadline deadline;

  private final Deque<NodeName> toAsk = new ArrayDeque<>();
  private final Set<NodeName> answered = new HashSet<>();

  /** The partitions in which some node has said that it may hold live keys. */
  private final Set<Integer> occupied = new HashSet<>();

  private @Nullable Question awaited;

  public RandomKeyOperation(
      RequestShard shard,
      Coordinator coordinator,
      int database,
      PartitionSet wanted,
      Consumer<Result<byte @Nullable []>> done) {
    super(shard);
    this.partitions = wanted.list(shard.ring().requireTable().partitions());
    this.coordinator = coordinator;
    this.database = database;
    this.done = done;
    this.deadline = shard.time().deadline();
  }

  public void start() {
    TreeSet<NodeName> owners = new TreeSet<>();
    partitions.forEach(p -> owners.addAll(shard.ring().owners(p).committed()));
    boolean isOwner = owners.remove(shard.self());
    List<NodeName> others = new ArrayList<>(owners);
    for (int i = others.size() - 1; i > 0; i--) {
      Collections.swap(others, i, shard.random().nextInt(i + 1));
    }
    if (isOwner) {
      others.addFirst(shard.self());
    }
    for (NodeName node : others) {
      toAsk.addAll(Collections.nCopies(TRIES_PER_NODE, node));
    }
    next();
  }

  /** Only its reads do, and each is an operation of its own. */
  @Override
  protected boolean dependsOnKeyspaces() {
    return false;
  }

  private void next() {
    NodeName node = toAsk.poll();
    if (node == null) {
      end();
      scanFrom(0, inDoubt());
    } else if (deadline.hasPassed()) {
      giveUp();
    } else if (!shard.health().isReachable(node)
        || shard.health().isStalled(node)
        || !tryAsk(node)) {
      skip(node);
    } else {
      awaitAnswer();
    }
  }

  private boolean tryAsk(NodeName node) {
    long id = call(node, this, callId -> new ScanMessages.RandomKey(callId, database, partitions));
    awaited = id == 0 ? null : new Question(id, node);
    return id != 0;
  }

  /** The partitions that are occupied, or of which too few owners have answered. */
  private PartitionSet inDoubt() {
    for (int partition : partitions) {
      if (Collections.disjoint(answered, shard.ring().owners(partition).committed())
          || !shard.areStrictQuorums(partition, answered::contains)) {
        occupied.add(partition);
      }
    }
    return PartitionSet.of(shard.ring().requireTable().partitions(), occupied::contains);
  }

  private void scanFrom(long position, PartitionSet wanted) {
    coordinator.scan(
        new ScanRequest(database, position, 0, PAGE_KEYS, Long.SIZE, true, wanted),
        page -> shard.loop().execute(() -> onPage(page, wanted)));
  }

  private void onPage(Result<ScanPage> page, PartitionSet wanted) {
    if (page.failure() != null) {
      done.accept(new Result<>(null, page.failure()));
      return;
    }
    List<Key> keys = page.value().keys();
    if (!keys.isEmpty()) {
      done.accept(new Result<>(keys.get(shard.random().nextInt(keys.size())).bytes(), null));
    } else if (page.value().next() == 0) {
      done.accept(new Result<>(null, null));
    } else {
      scanFrom(page.value().next(), wanted);
    }
  }

  private void awaitAnswer() {
    setTimer(Math.min(shard.settings().replicaTimeoutNanos(), deadline.leftNanos()));
  }

  private void skip(NodeName node) {
    toAsk.removeIf(node::equals);
    next();
  }

  private void onNamed(NodeName node, byte @Nullable [] key) {
    if (key == null) {
      skip(node);
      return;
    }
    coordinator.get(
        new GetRequest(new Key(database, key), 0, List.of()),
        result -> shard.loop().execute(() -> onRead(key, result)));
  }

  private void onRead(byte[] key, Result<Reading> result) {
    if (isEnded()) {
      return;
    }
    if (result.failure() != null) {
      finish(new Result<>(null, result.failure()));
    } else if (result.value().exists()) {
      finish(new Result<>(key, null));
    } else {
      next();
    }
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    awaited = null;
    if (reply instanceof ScanMessages.RandomKeyFound found) {
      answered.add(from);
      occupied.addAll(found.occupied());
      onNamed(from, found.key());
    } else {
      // It has not looked, which says nothing of its keys.
      toAsk.add(from);
      shard.loop().schedule(BUSY_MILLIS, this::nextUnlessEnded);
    }
  }

  private void nextUnlessEnded() {
    if (!isEnded()) {
      next();
    }
  }

  @Override
  public void onDisconnected(long id, NodeName peer) {
    closeCall(id);
    skip(peer);
  }

  @Override
  protected void onTimer() {
    // The node, or the read of the key that it named, is slow; the read has a deadline of its own.
    if (deadline.hasPassed()) {
      giveUp();
    } else if (awaited != null
        && !awaited.node.equals(shard.self())
        && !shard.time().isBusy(awaited.node)) {
      // The failure detector's verdict on a silent node can come after the deadline.
      onDisconnected(awaited.id, awaited.node);
    } else {
      awaitAnswer();
    }
  }

  private void giveUp() {

    finish(new Result<>(null, new Failure.NoQuorum(0, 1, deadline.waitedMillis(), false)));
  }

  private void finish(Result<byte @Nullable []> result) {
    end();
    done.accept(result);
  }
}
