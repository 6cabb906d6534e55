package io.cartwheel.cluster.coordinate.operation;

import io.cartwheel.cluster.ring.EntryId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the requests of each key in order. A run of requests on one key alone begins together, as
 * one group, and so shares a read-check and a replication. A request on several keys begins once it
 * is at the head of all its queues, and takes along those that could follow it at once. Pure.
 *
 * <p>A request on several keys enters all its queues at the same moment. So of any two requests
 * that share keys, one comes first in all of them, and there is no deadlock.
 *
 * @param <W> a request, compared by identity
 */
public final class KeyQueues<W> {
  /** A group is not widened beyond so many keys. */
  private static final int MAX_GROUP_KEYS = 128;

  /**
   * Requests that begin together, on these keys; each on all of them, unless the first has widened
   * the group.
   */
  public record Group<W>(List<? extends EntryId> keys, List<W> requests) {}

  /** A queued request; compared by identity. */
  private static final class Waiting<W> {
    final List<? extends EntryId> keys;
    final @Nullable W request;

    /** Set in place of a request. */
    final @Nullable Runnable task;

    Waiting(List<? extends EntryId> keys, @Nullable W request, @Nullable Runnable task) {
      this.keys = keys;
      this.request = request;
      this.task = task;
    }

    W request() {
      return Objects.requireNonNull(request);
    }
  }

  private static final class Queue<W> {
    private @Nullable Waiting<W> first;

    /** Those behind the first: seldom any. */
    private @Nullable ArrayDeque<Waiting<W>> others;

    boolean running;

    void add(Waiting<W> last) {
      if (first == null) {
        first = last;
      } else {
        others = others == null ? new ArrayDeque<>() : others;
        others.add(last);
      }
    }

    void removeFirst() {
      first = others == null ? null : others.poll();
    }

    int size() {
      return (first == null ? 0 : 1) + (others == null ? 0 : others.size());
    }
  }

  /** Looked up by key only, never iterated over. */
  private final Map<EntryId, Queue<W>> queues = new HashMap<>();

  /** Queues whose next group may be able to begin. */
  private final ArrayDeque<Queue<W>> ready = new ArrayDeque<>();

  private final int limitPerKey;
  private final BiPredicate<W, W> joins;
  private final BiPredicate<W, W> widens;
  private final Consumer<Group<W>> runner;
  private boolean isBeginning;

  /**
   * @param joins whether a request may be in the group of an earlier one
   * @param widens the same if that has several keys, which need not be its own
   * @param runner runs a group, and calls {@link #end} for it, at once or later
   */
  public KeyQueues(
      int limitPerKey,
      BiPredicate<W, W> joins,
      BiPredicate<W, W> widens,
      Consumer<Group<W>> runner) {
    this.limitPerKey = limitPerKey;
    this.joins = joins;
    this.widens = widens;
    this.runner = runner;
  }

  /**
   * Appends a request; {@link #beginReady} follows.
   *
   * @param keys without duplicates
   * @return false if one of the queues is full; the request is then in none of them
   */
  public boolean offer(List<? extends EntryId> keys, W request) {
    for (int k = 0; k < keys.size() && keys.size() > 1; k++) {
      Queue<W> queue = queues.get(keys.get(k));
      if (queue != null && queue.size() >= limitPerKey) {
        return false;
      }
    }
    Waiting<W> waiting = new Waiting<>(keys, request, null);
    for (int k = 0; k < keys.size(); k++) {
      Queue<W> queue = queues.computeIfAbsent(keys.get(k), key -> new Queue<>());
      if (queue.size() >= limitPerKey) {
        return false;
      }
      if (queue.first == null && !queue.running) {
        ready.add(queue);
      }
      queue.add(waiting);
    }
    return true;
  }

  /**
   * Runs a task between two groups of a key, after all that wait for it now; at once if none does.
   */
  public void runInTurn(EntryId key, Runnable task) {
    Queue<W> queue = queues.get(key);
    if (queue == null) {
      task.run();
    } else {
      queue.add(new Waiting<>(List.of(key), null, task));
    }
  }

  /** Begins all groups that may. One that ends at once does not deepen the stack. */
  public void beginReady() {
    if (isBeginning) {
      return;
    }
    isBeginning = true;
    for (Queue<W> queue = ready.poll(); queue != null; queue = ready.poll()) {
      Waiting<W> head = queue.running ? null : queue.first;
      if (head != null && head.task != null) {
        queue.removeFirst();
        onFree(head.keys.get(0), queue);
        head.task.run();
      } else if (head != null && head.keys.size() == 1) {
        runner.accept(takeRun(queue, head));
      } else if (head != null && tryTake(head, List.of())) {
        runner.accept(widen(head));
      }
    }
    isBeginning = false;
  }

  private Group<W> takeRun(Queue<W> queue, Waiting<W> head) {
    queue.running = true;
    queue.removeFirst();
    if (queue.first == null) {
      return new Group<>(head.keys, List.of(head.request()));
    }
    List<W> requests = new ArrayList<>(queue.size() + 1);
    requests.add(head.request());
    for (Waiting<W> next = queue.first;
        next != null
            && next.task == null
            && next.keys.size() == 1
            && joins.test(next.request(), head.request());
        next = queue.first) {
      requests.add(next.request());
      queue.removeFirst();
    }
    return new Group<>(head.keys, requests);
  }

  /**
   * @param own the keys that its group has taken already
   */
  private boolean tryTake(Waiting<W> head, Collection<EntryId> own) {
    for (EntryId key : head.keys) {
      if ((queueOf(key).running && !own.contains(key)) || queueOf(key).first != head) {
        return false;
      }
    }
    for (EntryId key : head.keys) {
      queueOf(key).removeFirst();
      queueOf(key).running = true;
    }
    return true;
  }

  /**
   * Adds the requests that wait for nothing but this group, in an order that all their queues agree
   * on.
   */
  private Group<W> widen(Waiting<W> head) {
    Set<EntryId> keys = new LinkedHashSet<>(head.keys);
    List<W> requests = new ArrayList<>(List.of(head.request()));
    ArrayDeque<EntryId> toVisit = new ArrayDeque<>(head.keys);
    while (!toVisit.isEmpty() && keys.size() < MAX_GROUP_KEYS) {
      Waiting<W> next = queueOf(toVisit.remove()).first;
      if (next != null
          && next.task == null
          && widens.test(next.request(), head.request())
          && tryTake(next, keys)) {
        requests.add(next.request());
        keys.addAll(next.keys);
        toVisit.addAll(next.keys);
      }
    }
    return new Group<>(requests.size() == 1 ? head.keys : List.copyOf(keys), requests);
  }

  /** The group is through with its keys: their next groups begin. */
  public void end(Group<W> group) {
    for (int k = 0; k < group.keys.size(); k++) {
      onFree(group.keys.get(k), queueOf(group.keys.get(k)));
    }
    beginReady();
  }

  private void onFree(EntryId key, Queue<W> queue) {
    queue.running = false;
    if (queue.first == null) {
      queues.remove(key);
    } else {
      ready.add(queue);
    }
  }

  private Queue<W> queueOf(EntryId key) {
    return Objects.requireNonNull(queues.get(key));
  }

  /** Keys with waiting or running requests. */
  public int size() {
    return queues.size();
  }

  /** Whether the key is one of those. */
  public boolean contains(EntryId key) {
    return queues.containsKey(key);
  }
}
