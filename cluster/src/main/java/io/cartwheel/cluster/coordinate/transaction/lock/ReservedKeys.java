package io.cartwheel.cluster.coordinate.transaction.lock;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReservationMessages;
import io.cartwheel.cluster.message.ReservationMessages.HoldKey;
import io.cartwheel.cluster.message.ReservationMessages.ReserveKey;
import io.cartwheel.cluster.message.TransactionMessages.Lock;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.message.TransactionMessages.Wound;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.KeyLocks;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The reservations of one shard's keys. A reservation takes part in wound-wait like an attempt of
 * its age: it waits for an older holder, wounds a younger one, and makes younger attempts wait.
 * Unlike a lock it hides nothing from readers, and a timer at the owner ends it, so no safety
 * depends on it. On the shard's loop only.
 *
 * <p>The key's coordinator gives the reservations their turns, and tells the other owners. A writer
 * could otherwise lock those, and block the reads of the client whose turn it is.
 */
final class ReservedKeys {
  /** After a turn, writers get the key for so many times as long as they have waited for it. */
  private static final int PAUSE_FACTOR = 2;

  /** Further reservations are refused while those of a shard take so much memory. */
  private static final int MAX_BYTES = 1 << 20;

  private static final int ENTRY_BYTES = 512;

  private static final long NEVER = Long.MAX_VALUE;

  /** One reservation, from its arrival to its end. */
  private static final class Turn {
    final NodeName from;
    final long age;

    /** Null unless this node is the coordinator. */
    final @Nullable ReserveKey asked;

    boolean isGranted;
    EventLoop.@Nullable Timer timer;

    Turn(NodeName from, long age, @Nullable ReserveKey asked) {
      this.from = from;
      this.age = age;
      this.asked = asked;
    }
  }

  private static final Comparator<Turn> BY_AGE =
      Comparator.<Turn>comparingLong(turn -> turn.age).thenComparing(turn -> turn.from);

  private final RequestShard shard;

  /** Looked up by key only, never iterated over. */
  private final Map<Key, Line> lines = new HashMap<>();

  private long bytes;

  ReservedKeys(RequestShard shard) {
    this.shard = shard;
  }

  void onReserve(NodeName from, ReserveKey asked) {
    Message stale = shard.ring().refusal(from, asked);
    if (stale != null) {
      shard.send(from, stale);
    } else if (shard.isStopped() || !hasRoomFor(asked.key())) {
      shard.send(from, new Verdict(asked.id(), false));
    } else {
      lines.computeIfAbsent(asked.key(), Line::new).enqueue(new Turn(from, asked.age(), asked));
    }
  }

  void onHold(NodeName from, HoldKey told) {
    Turn turn = new Turn(from, told.age(), null);
    if (told.holdMillis() > 0 && hasRoomFor(told.key())) {
      lines.computeIfAbsent(told.key(), Line::new).follow(turn, told.holdMillis());
    } else if (told.holdMillis() == 0 && lines.containsKey(told.key())) {
      lines.get(told.key()).release(turn);
    }
  }

  /** Whether a reservation that is older than the attempt has the key. */
  boolean holdsOff(Lock asked) {
    Line line = lines.isEmpty() ? null : lines.get(asked.key());
    return line != null && line.current != null && line.current.age < asked.attempt().age();
  }

  /**
   * Lets a request wait that a reservation {@link #holdsOff}.
   *
   * @param retry run when that reservation ends, unless the request's poll has ended before
   */
  void defer(LockRequest request, Runnable retry) {
    Objects.requireNonNull(lines.get(request.asked.key())).defer(request, retry);
  }

  boolean isEmpty() {
    return lines.isEmpty();
  }

  private boolean hasRoomFor(Key key) {
    return bytes + 2 * bytesOf(key) <= MAX_BYTES;
  }

  private static long bytesOf(Key key) {
    return (long) ENTRY_BYTES + key.bytes().length;
  }

  /** The reservations of one key. It exists while there is one, and during the pause after one. */
  private final class Line {
    private final Key key;
    private final TreeSet<Turn> waiting = new TreeSet<>(BY_AGE);
    private final DeferredRequests deferred = new DeferredRequests(shard);
    private @Nullable Turn current;
    private boolean isPaused;

    /** When the current turn first made an attempt wait, by the machine's clock. */
    private long deferringSinceNanos = NEVER;

    private long countedBytes;

    Line(Key key) {
      this.key = key;
    }

    void enqueue(Turn turn) {
      boolean isDuplicate = isCurrent(turn) || !waiting.add(turn);
      if (!isDuplicate) {
        endAfter(turn, shard.settings().attemptTimeoutMillis());
        advance();
      }
    }

    /** The coordinator has granted this turn. Nodes can disagree on who that is. */
    void follow(Turn turn, int holdMillis) {
      if (current != null && (current.asked != null || isCurrent(turn))) {
        return;
      }
      if (current != null) {
        // The message that ends it was lost, or is late.
        endCurrent(current);
      }
      current = turn;
      woundYoungerHolder(turn);
      hold(turn, holdMillis);
      advance();
    }

    void release(Turn same) {
      Turn turn = isCurrent(same) ? current : waiting.ceiling(same);
      if (turn != null && BY_AGE.compare(turn, same) == 0) {
        end(turn);
      }
    }

    void defer(LockRequest request, Runnable retry) {
      deferringSinceNanos = Math.min(deferringSinceNanos, shard.time().machineNanos());
      deferred.add(request, retry);
    }

    private boolean isCurrent(Turn turn) {
      return current != null && BY_AGE.compare(current, turn) == 0;
    }

    private void advance() {
      if (current == null && !isPaused && !waiting.isEmpty()) {
        Turn next = Objects.requireNonNull(waiting.pollFirst());
        current = next;
        grantWhenUnlocked(next);
      }
      boolean isIdle = current == null && !isPaused;
      long nowBytes = isIdle ? 0 : (1 + waiting.size()) * bytesOf(key);
      bytes += nowBytes - countedBytes;
      countedBytes = nowBytes;
      if (isIdle) {
        lines.remove(key, this);
      }
    }

    /** The older attempts go first, because each would change what the client is about to read. */
    private void grantWhenUnlocked(Turn turn) {
      if (!turn.equals(current)) {
        return;
      }
      ReserveKey asked = Objects.requireNonNull(turn.asked);
      if (shard.locks().get(key) == null) {
        hold(turn, asked.holdMillis());
        tellOwners(asked, asked.holdMillis());
        shard.send(turn.from, new Verdict(asked.id(), true));
      } else {
        woundYoungerHolder(turn);
        Runnable again = () -> grantWhenUnlocked(turn);
        shard.locks().await(key, turn.age, shard.settings().lockPollMillis(), again, again);
      }
    }

    private void woundYoungerHolder(Turn turn) {
      KeyLocks.Lock lock = shard.locks().get(key);
      if (lock != null && lock.holder().age() > turn.age) {
        shard.calls().tell(lock.holder().executor(), id -> new Wound(id, lock.holder().id()));
      }
    }

    private void hold(Turn turn, int holdMillis) {
      turn.isGranted = true;
      endAfter(turn, Math.min(holdMillis, ReservationMessages.MAX_HOLD_MILLIS));
    }

    private void endAfter(Turn turn, long millis) {
      cancel(turn.timer);
      turn.timer = shard.loop().schedule(millis, () -> end(turn));
    }

    private void tellOwners(ReserveKey asked, int holdMillis) {
      for (NodeName owner : shard.ring().ownersOf(key).committed()) {
        if (!owner.equals(shard.self())) {
          shard
              .calls()
              .tell(
                  owner,
                  id ->
                      new HoldKey(
                          id, asked.partition(), asked.epoch(), key, asked.age(), holdMillis));
        }
      }
    }

    private void end(Turn turn) {
      if (turn.asked != null && !turn.isGranted) {
        shard.send(turn.from, new Verdict(turn.asked.id(), false));
      }
      if (turn.equals(current)) {
        endCurrent(turn);
      } else {
        cancel(turn.timer);
        waiting.remove(turn);
      }
      advance();
    }

    private void endCurrent(Turn turn) {
      cancel(turn.timer);
      current = null;
      if (turn.asked != null && turn.isGranted) {
        tellOwners(turn.asked, 0);
        pause();
      }
      deferringSinceNanos = NEVER;
      deferred.resume();
    }

    /** Turns that keep no writer waiting follow each other without a pause. */
    private void pause() {
      if (deferringSinceNanos != NEVER) {
        long waitedNanos = shard.time().machineNanos() - deferringSinceNanos;
        isPaused = true;
        shard
            .loop()
            .schedule(
                1 + NANOSECONDS.toMillis(PAUSE_FACTOR * waitedNanos),
                () -> {
                  isPaused = false;
                  advance();
                });
      }
    }
  }

  private static void cancel(EventLoop.@Nullable Timer timer) {
    if (timer != null) {
      timer.cancel();
    }
  }
}
