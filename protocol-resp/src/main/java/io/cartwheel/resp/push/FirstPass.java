package io.cartwheel.resp.push;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * A blocking command's way through its keys before it waits. It skips the keys that a read has
 * found empty, and those whose places other clients of the node hold.
 */
@NullMarked
public final class FirstPass {
  /** Among more clients than these, a newcomer awaits another's request rather than peek. */
  private static final int CROWD = 8;

  /** The lock for all waiters and queues of the node. */
  private final WaitTable<?> table;

  private final List<? extends WaitQueue<?>> queues;

  /** How many keys the first pass has behind it. */
  private int cursor;

  /** The last key at which it has awaited another client's reply. */
  private int followedAt = -1;

  /** The keys that a peek has found empty, which the first pass need not ask for. */
  private final BitSet seenEmpty = new BitSet(0);

  private boolean hasSkipped;

  FirstPass(WaitTable<?> table, List<? extends WaitQueue<?>> queues) {
    this.table = table;
    this.queues = queues;
  }

  /**
   * Whether the first pass pauses because another client is asking for its next key, which is
   * probably empty. Else workers whose timeouts end together would each ask for every key.
   *
   * @param resume run when that request has ended; must only hand a task to a loop
   */
  public boolean follows(Runnable resume) {
    synchronized (table) {
      skipUpTo(queues.size());
      if (queues.size() == 1 || cursor == queues.size() || !mayFollow(cursor)) {
        return false;
      }
      followedAt = cursor;
      queues.get(followedAt).followers.add(resume);
      return true;
    }
  }

  private void skipUpTo(int end) {
    long nowMicros = table.nowMicros();
    while (cursor < end && skips(cursor, nowMicros)) {
      cursor++;
    }
  }

  private boolean mayFollow(int key) {
    WaitQueue<?> queue = queues.get(key);
    return key != followedAt && queue.requests > 0 && !queue.hasServed && !queue.isCalled;
  }

  /**
   * The next keys that the first pass has yet to ask for, if it pays to peek at them together: they
   * are in several slots, and the first is not known to have elements. Otherwise none.
   *
   * @param from the key after those of earlier peeks; none is returned until those are passed
   */
  public List<Integer> keysToPeek(int from, int maxKeys) {
    synchronized (table) {
      skipUpTo(from);
      if (cursor < from) {
        return List.of();
      }
      long nowMicros = table.nowMicros();
      List<Integer> keys =
          IntStream.range(cursor, queues.size())
              .filter(key -> !maySkip(queues.get(key), nowMicros))
              .limit(maxKeys)
              .boxed()
              .toList();
      if (keys.stream().allMatch(key -> slotOf(key) == slotOf(keys.get(0)))) {
        return List.of();
      }
      WaitQueue<?> first = queues.get(keys.get(0));
      boolean follows = first.members > CROWD && mayFollow(keys.get(0));
      return follows || first.isOpen || first.isCalled ? List.of() : keys;
    }
  }

  public void onSeenEmpty(int key) {
    synchronized (table) {
      seenEmpty.set(key);
    }
  }

  BitSet seenEmpty() {
    return (BitSet) seenEmpty.clone();
  }

  /**
   * The next keys that the client must ask for itself, as many as are in one slot; none at the end.
   *
   * @param isAllOrNone whether to return all keys if it must ask for any
   */
  List<Integer> next(boolean isAllOrNone) {
    skipUpTo(queues.size());
    if (cursor < queues.size() && isAllOrNone) {
      cursor = queues.size();
      return IntStream.range(0, cursor).boxed().toList();
    }
    long nowMicros = table.nowMicros();
    List<Integer> keys = new ArrayList<>(1);
    for (; cursor < queues.size(); cursor++) {
      if (skips(cursor, nowMicros)) {
        continue;
      }
      if (!keys.isEmpty() && slotOf(cursor) != slotOf(keys.get(0))) {
        break;
      }
      keys.add(cursor);
    }
    return keys;
  }

  boolean isAtEnd() {
    return cursor == queues.size();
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
  private boolean maySkip(WaitQueue<?> queue, long nowMicros) {
    return queues.size() > 1 && queue.isFresh(nowMicros) && !queue.isOpen && !queue.isCalled;
  }

  /** Whether it has relied on a place that others had taken. */
  public boolean hasSkipped() {
    return hasSkipped;
  }

  private int slotOf(int key) {
    return queues.get(key).line.key().slot();
  }
}
