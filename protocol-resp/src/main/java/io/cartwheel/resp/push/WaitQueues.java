package io.cartwheel.resp.push;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The blocked clients of this node, in one queue for each line that they wait in. A queue holds one
 * place in its {@linkplain BlockingQueues line} at the key's coordinator, and gives each call to
 * its oldest idle client. So calls for different keys are served in parallel, and a client joins
 * and leaves without a message as long as others keep the place: what a job costs does not depend
 * on the number of keys that its worker waits for.
 *
 * <p>Safe for use by all threads.
 */
public final class WaitQueues {
  /**
   * A little less than the period of renewal, so that a lone client renews at each of its ticks.
   */
  private static final long FRESH_MICROS = BlockingQueues.RENEWAL_MILLIS * 900L;

  /** The weight of a client that waits for one key; every number up to 16 divides it. */
  private static final long WHOLE_CLIENT = 720_720;

  /**
   * A request that a client is to send.
   *
   * @param keys indexes into the lines that it has joined, ascending; all of one slot
   * @param claims one for each of the keys
   */
  public record Attempt(List<Integer> keys, List<BlockingQueues.Claim> claims) {}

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

  private static final class Queue {
    private final BlockingQueues.Line line;
    private final BlockingQueues.Place place;
    private final boolean isShared;
    private final NavigableSet<Member> idle =
        new TreeSet<>(Comparator.comparingLong(member -> member.arrivalMicros));

    /** The sum of their {@link Member#weight}s. */
    private long idleWeight;

    /** The idle ones, and those that have a request under way for any key. */
    private int members;

    /** Whether a call has come that no client has been given yet; then none is idle. */
    private boolean isCalled;

    /** Whether the coordinator may have the place, which must then be released in the end. */
    private boolean mayHavePlace;

    /** Whether the last reply said that newcomers should ask the coordinator themselves. */
    private boolean isOpen;

    /** When the coordinator last confirmed the place; 0 for never. */
    private long confirmedMicros;

    /** Whether the last reply served a client, so that the next is likely to be served, too. */
    private boolean hasServed;

    /** How many requests for this key are under way, and who awaits the first of their replies. */
    private int requests;

    private final List<Runnable> followers = new ArrayList<>(0);

    Queue(BlockingQueues.Line line, BlockingQueues.Place place, boolean isShared) {
      this.line = line;
      this.place = place;
      this.isShared = isShared;
    }

    boolean isFresh(long nowMicros) {
      return Math.abs(nowMicros - confirmedMicros) < FRESH_MICROS;
    }

    void setIdle(Member member, boolean isIdle) {
      if (isIdle ? idle.add(member) : idle.remove(member)) {
        idleWeight += isIdle ? member.weight() : -member.weight();
      }
    }

    void onRequestEnded() {
      requests--;
      followers.forEach(Runnable::run);
      followers.clear();
    }
  }

  private final LongSupplier wallMicros;
  private final Map<BlockingQueues.Line, Queue> joinable = new HashMap<>();
  private final Map<Long, Queue> byTicket = new LinkedHashMap<>();
  private long lastTicket;
  private long lastArrivalMicros;

  public WaitQueues(LongSupplier wallMicros) {
    this.wallMicros = wallMicros;
  }

  /**
   * A command that may block has arrived.
   *
   * @param lines of its keys, each once, the preferred one first
   * @param wake gets the attempt for a call while the member is idle; must only hand it to a loop
   */
  public synchronized Member join(
      NodeName self, List<BlockingQueues.Line> lines, Sharing sharing, Consumer<Attempt> wake) {
    boolean isShared = sharing != Sharing.NONE;
    List<Queue> queues = new ArrayList<>(lines.size());
    for (BlockingQueues.Line line : lines) {
      Queue queue = isShared ? joinable.get(line) : null;
      if (queue == null) {
        queue = new Queue(line, new BlockingQueues.Place(self, ++lastTicket), isShared);
        byTicket.put(lastTicket, queue);
        offer(queue);
      }
      queue.members++;
      queues.add(queue);
    }
    lastArrivalMicros = Math.max(lastArrivalMicros + 1, nowMicros());
    return new Member(queues, sharing, lastArrivalMicros, wake);
  }

  /** A coordinator calls these places. Those that have been released meanwhile are ignored. */
  synchronized void call(List<Long> tickets) {
    callQueues(tickets.stream().map(byTicket::get).filter(Objects::nonNull).toList());
  }

  /** Calls or places may have been lost. */
  synchronized void callAll() {
    callQueues(List.copyOf(byTicket.values()));
  }

  private void callQueues(List<Queue> queues) {
    queues.forEach(queue -> queue.isCalled = true);
    queues.forEach(this::dispatch);
  }

  private void dispatch(Queue queue) {
    if (queue.isCalled && !queue.idle.isEmpty()) {
      queue.idle.first().wakeFor(queue);
    }
  }

  private void offer(Queue queue) {
    if (queue.isShared) {
      joinable.putIfAbsent(queue.line, queue);
    }
  }

  private long nowMicros() {
    return wallMicros.getAsLong();
  }

  /**
   * One command in the queues of its keys. It makes a {@linkplain #nextOfFirstPass first pass} over
   * them, and is then {@linkplain #park idle} between attempts. It has one attempt at a time.
   */
  public final class Member {
    private final List<Queue> queues;
    private final long arrivalMicros;
    private final Consumer<Attempt> wake;

    private final boolean takesAnyKey;

    /** Whether its first pass asks for single keys; then each member begins at another. */
    private final boolean asksSingly;

    /** How many keys the first pass has behind it. */
    private int cursor;

    /** The last key at which it has awaited another client's reply. */
    private int followedAt = -1;

    private boolean hasSkipped;
    private @Nullable Attempt attempt;

    private Member(
        List<Queue> queues, Sharing sharing, long arrivalMicros, Consumer<Attempt> wake) {
      this.queues = queues;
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
      synchronized (WaitQueues.this) {
        long nowMicros = nowMicros();
        for (; cursor < queues.size() && maySkip(queues.get(nextKey()), nowMicros); cursor++) {
          hasSkipped = true;
        }
        if (queues.size() == 1 || cursor == queues.size() || cursor == followedAt) {
          return false;
        }
        Queue queue = queues.get(nextKey());
        if (queue.requests == 0 || queue.hasServed || queue.isCalled) {
          return false;
        }
        followedAt = cursor;
        queue.followers.add(resume);
        return true;
      }
    }

    /** The next keys that it must ask for itself, as many as are in one slot; null at the end. */
    public @Nullable Attempt nextOfFirstPass() {
      synchronized (WaitQueues.this) {
        long nowMicros = nowMicros();
        List<Integer> keys = new ArrayList<>(1);
        for (; cursor < queues.size(); cursor++) {
          if (maySkip(queues.get(nextKey()), nowMicros)) {
            hasSkipped = true;
          } else if (keys.isEmpty() || (!asksSingly && slotOf(cursor) == slotOf(keys.get(0)))) {
            keys.add(nextKey());
          } else {
            break;
          }
        }
        return keys.isEmpty() ? null : begin(keys);
      }
    }

    /**
     * The key is empty, or has a few elements for which this client would have to queue anyway. A
     * command on one key always asks: that is cheap, and reports a wrong type at once.
     */
    private boolean maySkip(Queue queue, long nowMicros) {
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
      synchronized (WaitQueues.this) {
        Attempt ended = Objects.requireNonNull(attempt);
        attempt = null;
        for (int i = 0; i < ended.keys.size(); i++) {
          Queue queue = queues.get(ended.keys.get(i));
          BlockingQueues.Claim claim = ended.claims.get(i);
          queue.isOpen = open.get(i);
          queue.hasServed = !waits;
          queue.onRequestEnded();
          if (waits || (claim.isCalled() && claim.nextMicros() != BlockingQueues.Claim.NOBODY)) {
            queue.mayHavePlace = true;
            queue.confirmedMicros = nowMicros();
            offer(queue);
          } else if (claim.isCalled()) {
            queue.mayHavePlace = false;
          }
        }
      }
    }

    /**
     * Replaces the attempt by one on a key that the client prefers. The keys of the old attempt
     * have elements, so they count as called.
     */
    public Attempt turnTo(int preferred) {
      synchronized (WaitQueues.this) {
        List<Queue> left = Objects.requireNonNull(attempt).keys.stream().map(queues::get).toList();
        left.forEach(Queue::onRequestEnded);
        callQueues(left);
        return begin(List.of(preferred));
      }
    }

    /** The client waits for a call. */
    public void park() {
      synchronized (WaitQueues.this) {
        queues.forEach(queue -> queue.setIdle(this, true));
        queues.forEach(WaitQueues.this::dispatch);
      }
    }

    /** Has its places renewed, unless they were lately: a coordinator may have forgotten them. */
    public void renew() {
      synchronized (WaitQueues.this) {
        long nowMicros = nowMicros();
        callQueues(queues.stream().filter(queue -> !queue.isFresh(nowMicros)).toList());
      }
    }

    /** Has it try all its keys again, as if they had changed. */
    public void retry() {
      synchronized (WaitQueues.this) {
        callQueues(queues);
      }
    }

    /**
     * The command ends. If its attempt has failed or was never sent, its calls go to others.
     *
     * @return the places that are to be released, by the indexes of their keys
     */
    public Map<Integer, BlockingQueues.Place> leave() {
      synchronized (WaitQueues.this) {
        for (int i = 0; attempt != null && i < attempt.keys.size(); i++) {
          Queue queue = queues.get(attempt.keys.get(i));
          queue.mayHavePlace = true;
          queue.isCalled |= attempt.claims.get(i).isCalled();
          queue.onRequestEnded();
        }
        Map<Integer, BlockingQueues.Place> released = new LinkedHashMap<>(0);
        for (int key = 0; key < queues.size(); key++) {
          Queue queue = queues.get(key);
          queue.setIdle(this, false);
          if (--queue.members == 0) {
            joinable.remove(queue.line, queue);
            byTicket.remove(queue.place.ticket());
            if (queue.mayHavePlace) {
              released.put(key, queue.place);
            }
          }
        }
        queues.forEach(WaitQueues.this::dispatch);
        return released;
      }
    }

    /** A client that prefers some keys gets all called keys of the slot, and chooses among them. */
    private void wakeFor(Queue called) {
      int slot = called.line.key().slot();
      queues.forEach(queue -> queue.setIdle(this, false));
      wake.accept(
          begin(
              IntStream.range(0, queues.size())
                  .filter(key -> queues.get(key).isCalled && slotOf(key) == slot)
                  .filter(key -> !takesAnyKey || queues.get(key) == called)
                  .boxed()
                  .toList()));
    }

    private Attempt begin(List<Integer> keys) {
      attempt = new Attempt(keys, keys.stream().map(key -> claim(queues.get(key))).toList());
      return attempt;
    }

    private BlockingQueues.Claim claim(Queue queue) {
      boolean isCalled = queue.isCalled;
      queue.isCalled = false;
      queue.requests++;
      long nextMicros = queue.idle.isEmpty() ? nowMicros() : queue.idle.first().arrivalMicros;
      if (isCalled && queue.members == 1) {
        // The request gives the place up if it is served, so nobody may join meanwhile.
        nextMicros = BlockingQueues.Claim.NOBODY;
        joinable.remove(queue.line, queue);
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
  }
}
