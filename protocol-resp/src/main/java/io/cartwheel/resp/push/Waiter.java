package io.cartwheel.resp.push;

import io.cartwheel.cluster.collection.BlockingQueues;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One command in the queues of its keys. It makes a {@linkplain #nextOfFirstPass first pass} over
 * them, and is then {@linkplain #park idle} between attempts. It has one attempt at a time.
 */
public final class Waiter {
  /** The weight of a client that waits for one key; every number up to 16 divides it. */
  private static final long WHOLE_CLIENT = 720_720;

  /** Among more clients than these, a newcomer awaits another's request rather than peek. */
  private static final int CROWD = 8;

  /**
   * A request that a client is to send.
   *
   * @param keys indexes into the lines that it has joined, ascending; all of one slot
   * @param claims one for each of the keys
   * @param isAdmitted whether the coordinator has already said that it is the client's turn
   */
  public record Attempt(
      List<Integer> keys, List<BlockingQueues.Claim> claims, boolean isAdmitted) {}

  /** How a command relates to others that wait for the same keys. */
  public enum Sharing {
    /** It needs places of its own. */
    NONE,
    /** It shares places, and prefers its earlier keys. */
    IN_ORDER,
    /**
     * It shares places, and any key will do. Among other clients it asks for one key at a time,
     * because requests for overlapping sets of keys exclude each other at the coordinator.
     */
    ANY_KEY
  }

  /** The lock for all waiters and queues of the node. */
  private final WaitTable<Waiter> table;

  private final List<WaitQueue<Waiter>> queues;
  final long count;
  final long arrivalMicros;
  private final Consumer<Attempt> wake;

  private final boolean takesAnyKey;

  /** Whether its first pass asks for single keys; then each member begins at another. */
  private final boolean asksSingly;

  /** How many keys the first pass has behind it. */
  private int cursor;

  /** The last key at which it has awaited another client's reply. */
  private int followedAt = -1;

  /** The keys that a peek has found empty, which the first pass need not ask for. */
  private final BitSet seenEmpty = new BitSet(0);

  /** Set from when a wave admits the client until it has had that turn. */
  private @Nullable Admission<Waiter> admission;

  private boolean isAdmissionUsed;
  private boolean isIdle;
  private boolean isScout;
  private boolean hasSkipped;
  private @Nullable Attempt attempt;

  Waiter(
      WaitTable<Waiter> table,
      List<WaitQueue<Waiter>> queues,
      Sharing sharing,
      long count,
      long arrivalMicros,
      Consumer<Attempt> wake) {
    this.table = table;
    this.queues = queues;
    this.count = count;
    this.arrivalMicros = arrivalMicros;
    this.wake = wake;
    this.takesAnyKey = sharing == Sharing.ANY_KEY;
    this.asksSingly =
        takesAnyKey && queues.stream().allMatch(queue -> queue.isFresh(arrivalMicros));
  }

  private int nextKey() {
    return asksSingly ? (int) ((arrivalMicros + cursor) % queues.size()) : cursor;
  }

  /**
   * Whether the first pass pauses because another client is asking for its next key, which is
   * probably empty. Else workers whose timeouts end together would each ask for every key.
   *
   * @param resume run when that request has ended; must only hand a task to a loop
   */
  public boolean follows(Runnable resume) {
    synchronized (table) {
      long nowMicros = table.nowMicros();
      while (cursor < queues.size() && skips(nextKey(), nowMicros)) {
        cursor++;
      }
      if (queues.size() == 1 || cursor == queues.size() || !mayFollow(nextKey())) {
        return false;
      }
      followedAt = nextKey();
      queues.get(followedAt).followers.add(resume);
      return true;
    }
  }

  private boolean mayFollow(int key) {
    WaitQueue<Waiter> queue = queues.get(key);
    return key != followedAt && queue.requests > 0 && !queue.hasServed && !queue.isCalled;
  }

  /**
   * The keys that the first pass has yet to ask for, if it pays to peek at them together: they are
   * in several slots, and the first is not known to have elements. Otherwise none.
   */
  public List<Integer> keysToPeek() {
    synchronized (table) {
      long nowMicros = table.nowMicros();
      List<Integer> keys =
          IntStream.range(cursor, queues.size())
              .filter(key -> !maySkip(queues.get(key), nowMicros))
              .boxed()
              .toList();
      if (keys.stream().allMatch(key -> slotOf(key) == slotOf(keys.get(0)))) {
        return List.of();
      }
      WaitQueue<Waiter> first = queues.get(keys.get(0));
      boolean follows = first.members > CROWD && mayFollow(keys.get(0));
      return follows || first.isOpen || first.isCalled ? List.of() : keys;
    }
  }

  public void onSeenEmpty(int key) {
    synchronized (table) {
      seenEmpty.set(key);
    }
  }

  /**
   * Takes the place at a key in parallel with the client's own attempts. The scout is a member with
   * that key alone. It only probes, and then leaves.
   *
   * @param isToBlock whether the client is about to wait; if not, only others would use the place
   * @return null if the place is not needed, or is held or being taken
   */
  public @Nullable Waiter scout(int key, boolean isToBlock) {
    synchronized (table) {
      WaitQueue<Waiter> queue = queues.get(key);
      boolean isNeeded = isToBlock ? seenEmpty.get(key) : queue.members > 1 && !queue.hasServed;
      if (!isNeeded || queue.isCovered(table.nowMicros())) {
        return null;
      }
      Waiter scout =
          new Waiter(table, List.of(queue), Sharing.IN_ORDER, 0, arrivalMicros, never -> {});
      scout.isScout = true;
      queue.members++;
      queue.isScouted = true;
      scout.begin(List.of(0), false);
      return scout;
    }
  }

  /** The claim of a scout's only attempt. */
  public BlockingQueues.Claim claim() {
    synchronized (table) {
      return Objects.requireNonNull(attempt).claims.get(0);
    }
  }

  /** The next keys that it must ask for itself, as many as are in one slot; null at the end. */
  public @Nullable Attempt nextOfFirstPass() {
    synchronized (table) {
      long nowMicros = table.nowMicros();
      List<Integer> keys = new ArrayList<>(1);
      for (; cursor < queues.size(); cursor++) {
        if (skips(nextKey(), nowMicros)) {
          continue;
        }
        if (!keys.isEmpty() && (asksSingly || slotOf(cursor) != slotOf(keys.get(0)))) {
          break;
        }
        keys.add(nextKey());
      }
      return keys.isEmpty() ? null : begin(keys, false);
    }
  }

  private boolean skips(int key, long nowMicros) {
    if (seenEmpty.get(key) && !queues.get(key).isCalled) {
      return true;
    }
    boolean skips = maySkip(queues.get(key), nowMicros);
    hasSkipped |= skips;
    return skips;
  }

  /**
   * The key is empty, or has a few elements for which this client would have to queue anyway. A
   * command on one key always asks: that is cheap, and reports a wrong type at once.
   */
  private boolean maySkip(WaitQueue<Waiter> queue, long nowMicros) {
    return queues.size() > 1 && queue.isFresh(nowMicros) && !queue.isOpen && !queue.isCalled;
  }

  /** Whether its first pass has relied on a place that others had taken. */
  public boolean hasSkipped() {
    return hasSkipped;
  }

  /**
   * The coordinator has answered the attempt.
   *
   * @param waits whether the client has got nothing
   * @param open which of the attempt's keys newcomers should ask for themselves
   */
  public void onAnswered(boolean waits, BitSet open) {
    synchronized (table) {
      Attempt ended = Objects.requireNonNull(attempt);
      attempt = null;
      for (int i = 0; i < ended.keys.size(); i++) {
        WaitQueue<Waiter> queue = queues.get(ended.keys.get(i));
        BlockingQueues.Claim claim = ended.claims.get(i);
        queue.isOpen = open.get(i);
        queue.hasServed = !waits;
        queue.onRequestEnded();
        if (waits || (claim.isCalled() && claim.nextMicros() != BlockingQueues.Claim.NOBODY)) {
          queue.mayHavePlace = true;
          queue.confirmedMicros = table.nowMicros();
          table.offer(queue);
        } else if (claim.isCalled()) {
          queue.mayHavePlace = false;
        }
      }
    }
  }

  /** An attempt ahead of the first pass, which still asks for this key if it finds nothing. */
  public Attempt tryAhead(int key) {
    synchronized (table) {
      return begin(List.of(key), false);
    }
  }

  /**
   * Replaces the attempt by one on a key that the client prefers. The keys of the old attempt have
   * elements, so they count as called.
   */
  public Attempt turnTo(int preferred) {
    synchronized (table) {
      List<WaitQueue<Waiter>> left =
          Objects.requireNonNull(attempt).keys.stream().map(queues::get).toList();
      left.forEach(WaitQueue::onRequestEnded);
      callQueues(left);
      return begin(List.of(preferred), false);
    }
  }

  /** The client waits for a call. A key that it has only peeked at is called if it has no place. */
  public void park() {
    synchronized (table) {
      long nowMicros = table.nowMicros();
      seenEmpty.stream()
          .mapToObj(queues::get)
          .forEach(queue -> queue.isCalled |= !queue.isCovered(nowMicros));
      seenEmpty.clear();
      setIdle(true);
      if (isAdmissionUsed) {
        endAdmission();
      } else if (admission != null) {
        wakeAdmitted(admission.queue);
      }
      queues.forEach(Waiter::dispatch);
    }
  }

  private void setIdle(boolean idle) {
    isIdle = idle;
    for (WaitQueue<Waiter> queue : queues) {
      if (idle) {
        queue.setIdle(arrivalMicros, this, weight());
      } else {
        queue.setBusy(arrivalMicros, weight());
      }
    }
  }

  /** A client that is busy has its turn when it parks; one wave at a time. */
  void admit(Admission<Waiter> wave) {
    if (admission == null) {
      admission = wave;
      wave.onAdmitted(arrivalMicros, isIdle || isAnsweringCallTo(wave.queue));
      if (isIdle) {
        wakeAdmitted(wave.queue);
      }
    }
  }

  /**
   * As the client does that has started a wave, until it learns that it has to step back. One in
   * its first pass does not count: it may yet follow a pop that would be waiting for it.
   */
  private boolean isAnsweringCallTo(WaitQueue<Waiter> queue) {
    return attempt != null
        && cursor == queues.size()
        && attempt.claims.stream()
            .anyMatch(claim -> claim.isCalled() && claim.place().equals(queue.place));
  }

  private void wakeAdmitted(WaitQueue<Waiter> queue) {
    isAdmissionUsed = true;
    setIdle(false);
    wake.accept(begin(List.of(queues.indexOf(queue)), true));
  }

  /** Has the request of an admitted attempt sent, after those of the node's older clients. */
  public void sendInOrder(PreparedPop pop) {
    synchronized (table) {
      Objects.requireNonNull(admission).onPrepared(arrivalMicros, pop);
    }
  }

  private void endAdmission() {
    if (admission != null) {
      admission.onTurnEnded(arrivalMicros);
    }
    admission = null;
    isAdmissionUsed = false;
  }

  /** Has its places renewed, unless they were lately: a coordinator may have forgotten them. */
  public void renew() {
    synchronized (table) {
      long nowMicros = table.nowMicros();
      callQueues(queues.stream().filter(queue -> !queue.isFresh(nowMicros)).toList());
    }
  }

  /** Makes the client try all its keys again, as if they had changed. */
  public void retry() {
    synchronized (table) {
      callQueues(queues);
    }
  }

  /**
   * The command ends. If its attempt has failed or was never sent, its calls go to others.
   *
   * @return the places that are to be released, by the indexes of their keys
   */
  public Map<Integer, BlockingQueues.Place> leave() {
    synchronized (table) {
      for (int i = 0; attempt != null && i < attempt.keys.size(); i++) {
        WaitQueue<Waiter> queue = queues.get(attempt.keys.get(i));
        queue.mayHavePlace = true;
        queue.isCalled |= attempt.claims.get(i).isCalled();
        queue.onRequestEnded();
      }
      Map<Integer, BlockingQueues.Place> released = new LinkedHashMap<>(0);
      for (int key = 0; key < queues.size(); key++) {
        WaitQueue<Waiter> queue = queues.get(key);
        if (isScout) {
          queue.onScouted(table.nowMicros());
        } else {
          queue.setBusy(arrivalMicros, weight());
          queue.clients.remove(arrivalMicros);
        }
        if (--queue.members == 0) {
          table.remove(queue);
          if (queue.mayHavePlace) {
            released.put(key, queue.place);
          }
        }
      }
      endAdmission();
      queues.forEach(Waiter::dispatch);
      return released;
    }
  }

  /** A client that prefers some keys gets all called keys of the slot, and chooses among them. */
  private void wakeFor(WaitQueue<Waiter> called) {
    int slot = called.line.key().slot();
    setIdle(false);
    wake.accept(
        begin(
            IntStream.range(0, queues.size())
                .filter(key -> queues.get(key).isCalled || queues.get(key).awaitsWave)
                .filter(key -> slotOf(key) == slot)
                .filter(key -> !takesAnyKey || queues.get(key) == called)
                .boxed()
                .toList(),
            false));
  }

  private Attempt begin(List<Integer> keys, boolean isAdmitted) {
    attempt =
        new Attempt(keys, keys.stream().map(key -> claimAt(queues.get(key))).toList(), isAdmitted);
    return attempt;
  }

  private BlockingQueues.Claim claimAt(WaitQueue<Waiter> queue) {
    boolean isCalled = queue.isCalled;
    queue.isCalled = false;
    queue.awaitsWave &= !isCalled;
    queue.requests++;
    long nextMicros = queue.idle.isEmpty() ? table.nowMicros() : queue.idle.firstKey();
    if (isCalled && queue.members == 1) {
      // The request gives the place up if it is served, so nobody may join meanwhile.
      nextMicros = BlockingQueues.Claim.NOBODY;
      table.withdraw(queue);
    }
    int others = (int) (queue.idleWeight / WHOLE_CLIENT);
    return new BlockingQueues.Claim(queue.place, arrivalMicros, isCalled, nextMicros, others);
  }

  /** A client needs one element from all its keys together, not one from each. */
  private long weight() {
    return WHOLE_CLIENT / queues.size();
  }

  private int slotOf(int key) {
    return queues.get(key).line.key().slot();
  }

  /** Gives each queue's call to its oldest idle client, now or when one parks. */
  static void callQueues(List<WaitQueue<Waiter>> queues) {
    queues.forEach(queue -> queue.isCalled = true);
    queues.forEach(Waiter::dispatch);
  }

  private static void dispatch(WaitQueue<Waiter> queue) {
    if (queue.isCalled && !queue.idle.isEmpty()) {
      queue.idle.firstEntry().getValue().wakeFor(queue);
    }
  }
}
