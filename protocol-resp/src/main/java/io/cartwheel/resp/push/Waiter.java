package io.cartwheel.resp.push;

import io.cartwheel.cluster.collection.BlockingQueues;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One command in the queues of its keys. It makes a {@link FirstPass} over them, and is then
 * {@linkplain #park idle} between attempts. It has one attempt at a time, whose cost depends only
 * on the keys of that attempt.
 */
public final class Waiter {
  /** The weight of a client that waits for one key; every number up to 16 divides it. */
  private static final long WHOLE_CLIENT = 720_720;

  /**
   * A request that a client is to send.
   *
   * @param keys indexes into the lines that it has joined, ascending; all of one slot
   * @param claims one for each of the keys
   * @param isAdmitted whether the coordinator has already said that it is the client's turn
   */
  public record Attempt(
      List<Integer> keys, List<BlockingQueues.Claim> claims, boolean isAdmitted) {}

  /**
   * How a command uses its keys.
   *
   * @param sharesPlaces whether a key that has nothing for another client has nothing for this one
   * @param asksForAllKeys whether each attempt has all keys, which are then of one slot
   * @param count how many elements it takes at most
   */
  public record Needs(boolean sharesPlaces, boolean asksForAllKeys, long count) {}

  /** The lock for all waiters and queues of the node. */
  private final WaitTable<Waiter> table;

  private final List<WaitQueue<Waiter>> queues;
  final Needs needs;
  final long arrivalMicros;
  private final Consumer<Attempt> wake;
  private final FirstPass firstPass;

  /** The keys in whose queues it is not listed as idle. */
  private final BitSet unlisted = new BitSet();

  /** Its keys in each slot; null until it is first woken. */
  private @Nullable Map<Integer, List<Integer>> keysBySlot;

  /** Set from when a wave admits the client until it has had that turn. */
  private @Nullable Admission<Waiter> admission;

  private boolean isAdmissionUsed;
  private boolean isIdle;

  /** Whether its first pass is over, so that it relies on being called. */
  private boolean awaitsCalls;

  private boolean isScout;
  private @Nullable Attempt attempt;

  Waiter(
      WaitTable<Waiter> table,
      List<WaitQueue<Waiter>> queues,
      Needs needs,
      long arrivalMicros,
      Consumer<Attempt> wake) {
    this.table = table;
    this.queues = queues;
    this.needs = needs;
    this.arrivalMicros = arrivalMicros;
    this.wake = wake;
    this.firstPass = new FirstPass(table, queues);
    unlisted.set(0, queues.size());
  }

  public FirstPass firstPass() {
    return firstPass;
  }

  /** Ends the first pass; returns the keys that it has seen empty without taking their places. */
  public BitSet endFirstPass() {
    synchronized (table) {
      awaitsCalls = true;
      return firstPass.seenEmpty();
    }
  }

  /** The keys whose calls may be waiting for this client. */
  public BitSet keysThatMayBeCalled() {
    synchronized (table) {
      return (BitSet) unlisted.clone();
    }
  }

  /**
   * Takes or renews the place at a key in parallel with the client's own attempts. The scout is a
   * member with that key alone. It only probes, and then leaves.
   *
   * @param answersCall whether to send one for a call that no client is free to answer
   * @return null if the place is held or being taken
   */
  public @Nullable Waiter scout(int key, boolean answersCall) {
    synchronized (table) {
      WaitQueue<Waiter> queue = queues.get(key);
      // A lone client's own request may give the place up, unaware of a scout that takes it again.
      boolean isAsked = queue.isScouted || (queue.members == 1 && queue.requests > 0);
      boolean isNeeded = queue.isCalled ? answersCall : !queue.isFresh(table.nowMicros());
      return isNeeded && !isAsked ? newScout(queue) : null;
    }
  }

  /** The same during the first pass, when only the node's other clients may need the place. */
  public @Nullable Waiter scoutForOthers(int key) {
    synchronized (table) {
      WaitQueue<Waiter> queue = queues.get(key);
      return queue.members > 1 && !queue.hasServed ? scout(key, false) : null;
    }
  }

  private Waiter newScout(WaitQueue<Waiter> queue) {
    Waiter scout = new Waiter(table, List.of(queue), needs, arrivalMicros, never -> {});
    scout.isScout = true;
    table.join(queue);
    queue.isScouted = true;
    scout.begin(List.of(0), false);
    return scout;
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
      List<Integer> keys = firstPass.next(needs.asksForAllKeys);
      return keys.isEmpty() ? null : begin(keys, false);
    }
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

  /** The client waits for a call. */
  public void park() {
    synchronized (table) {
      awaitsCalls = true;
      isIdle = true;
      if (isAdmissionUsed) {
        endAdmission();
      } else if (admission != null) {
        wakeAdmitted(admission.queue);
      }
      for (int key = unlisted.nextSetBit(0);
          key >= 0 && isIdle;
          key = unlisted.nextSetBit(key + 1)) {
        unlisted.clear(key);
        queues.get(key).setIdle(arrivalMicros, new WaitQueue.Seat<>(this, key), weight());
        dispatch(queues.get(key));
      }
    }
  }

  private void unlist(int key) {
    if (!unlisted.get(key)) {
      unlisted.set(key);
      queues.get(key).setBusy(arrivalMicros, weight());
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
        && firstPass.isAtEnd()
        && attempt.claims.stream()
            .anyMatch(claim -> claim.isCalled() && claim.place().equals(queue.place));
  }

  private void wakeAdmitted(WaitQueue<Waiter> queue) {
    isAdmissionUsed = true;
    isIdle = false;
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

  /** Makes the next renewal ask for every key, however lately it was confirmed. */
  public void distrustPlaces() {
    synchronized (table) {
      queues.forEach(queue -> queue.confirmedMicros = 0);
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
          onScouted(queue);
        } else {
          unlist(key);
          queue.clients.remove(arrivalMicros);
        }
        if (table.leave(queue) && queue.mayHavePlace) {
          released.put(key, queue.place);
        }
      }
      table.countMemory();
      endAdmission();
      queues.forEach(Waiter::dispatch);
      return released;
    }
  }

  /** If the scout has found elements or has failed, those who rely on it must ask themselves. */
  private void onScouted(WaitQueue<Waiter> queue) {
    queue.isScouted = false;
    queue.isCalled |=
        !queue.isFresh(table.nowMicros())
            && queue.clients.values().stream().anyMatch(client -> client.awaitsCalls);
  }

  /** A client that prefers some keys gets all called keys of the slot, and chooses among them. */
  private void wakeFor(WaitQueue<Waiter> called) {
    isIdle = false;
    List<Integer> keys =
        needs.asksForAllKeys
            ? allKeys()
            : keysIn(called.line.key().slot()).stream()
                .filter(key -> queues.get(key).isCalled || queues.get(key).awaitsWave)
                .toList();
    wake.accept(begin(keys, false));
  }

  private List<Integer> allKeys() {
    return IntStream.range(0, queues.size()).boxed().toList();
  }

  private List<Integer> keysIn(int slot) {
    if (keysBySlot == null) {
      keysBySlot = allKeys().stream().collect(Collectors.groupingBy(this::slotOf));
    }
    return Objects.requireNonNull(keysBySlot.get(slot));
  }

  private Attempt begin(List<Integer> keys, boolean isAdmitted) {
    keys.forEach(this::unlist);
    attempt =
        new Attempt(keys, keys.stream().map(key -> claimAt(queues.get(key))).toList(), isAdmitted);
    return attempt;
  }

  private BlockingQueues.Claim claimAt(WaitQueue<Waiter> queue) {
    boolean isCalled = queue.isCalled;
    queue.isCalled = false;
    queue.awaitsWave &= !isCalled;
    queue.requests++;
    Waiter next = oldestIdle(queue);
    long nextMicros = next == null ? table.nowMicros() : next.arrivalMicros;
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
    Waiter oldest = queue.isCalled ? oldestIdle(queue) : null;
    if (oldest != null) {
      oldest.wakeFor(queue);
    }
  }

  /** Unlists the older clients that are busy with other keys; they return when they park. */
  private static @Nullable Waiter oldestIdle(WaitQueue<Waiter> queue) {
    while (!queue.idle.isEmpty()) {
      WaitQueue.Seat<Waiter> seat = queue.idle.firstEntry().getValue();
      if (seat.client().isIdle) {
        return seat.client();
      }
      seat.client().unlist(seat.key());
    }
    return null;
  }
}
