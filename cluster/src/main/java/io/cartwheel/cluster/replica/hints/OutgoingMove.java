package io.cartwheel.cluster.replica.hints;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A partition that this node is giving to another. Each of its rows that changes here gets a hint
 * for the taker.
 *
 * <p>At the end the departure <em>closes</em>: from then on this node acknowledges only what the
 * taker has on its disk. Once that is so of all that came before, whatever this node has ever
 * acknowledged is at the taker, and it makes no difference any more which of the two is the owner.
 * Then it is <em>sealed</em>, so that the two do not stamp writes side by side. On the shard's loop
 * only.
 */
public final class OutgoingMove {
  /**
   * What is to be brought to the taker yet, with a number for each row that grows whenever there is
   * more of it.
   */
  interface Pending {
    Map<EntryId, Long> all();

    /** Of one row; 0 if the taker has all of it. */
    long of(EntryId id);

    /** There is no departure any more. */
    void onEnded();
  }

  /**
   * An acknowledgement that waits until the taker has as much of a row as was asked for by then.
   */
  private record Waiting(long addition, Runnable task) {}

  private final Pending pending;
  private final NodeName taker;
  private final EventLoop loop;
  private boolean closing;
  private boolean sealed;
  private long changes;

  /** What came before it closed and is not at the taker yet. */
  private final Map<EntryId, Long> earlier = new LinkedHashMap<>();

  private final Map<EntryId, List<Waiting>> waiting = new LinkedHashMap<>();

  OutgoingMove(NodeName taker, EventLoop loop, Pending pending) {
    this.pending = pending;
    this.taker = taker;
    this.loop = loop;
  }

  public NodeName taker() {
    return taker;
  }

  /** How many changes of rows have got a hint for the taker. */
  public long changes() {
    return changes;
  }

  void onChanged() {
    changes++;
  }

  /** Whether acknowledgements wait for the taker. */
  public boolean isClosing() {
    return closing;
  }

  /** Whether the taker has all that was acknowledged before this closed. */
  public boolean isThrough() {
    return closing && earlier.isEmpty();
  }

  /** Whether no acknowledgement waits. */
  public boolean isQuiet() {
    return waiting.isEmpty();
  }

  /** From now on this node acknowledges rows of the partition once the taker has them. */
  public void close() {
    closing = true;
    earlier.putAll(pending.all());
  }

  /** Whether this node stamps nothing more in the partition. */
  public boolean isSealed() {
    return sealed;
  }

  /**
   * From now on this node also stamps nothing more in the partition. What was stamped before and is
   * not taken yet could else come to the taker when it stamps the next write already.
   */
  public void seal() {
    sealed = true;
    earlier.putAll(pending.all());
  }

  /** Nothing goes to the taker any more, and nothing waits for it. */
  public void end() {
    reopen();
    pending.onEnded();
  }

  /** The taker is not there: acknowledgements no longer wait. */
  public void reopen() {
    closing = false;
    sealed = false;
    earlier.clear();
    waiting.values().forEach(all -> all.forEach(one -> loop.execute(one.task)));
    waiting.clear();
  }

  /** Runs the task at once, or when the taker has these rows if acknowledgements wait for it. */
  void whenTaken(List<? extends EntryId> ids, Runnable task) {
    if (!closing) {
      task.run();
      return;
    }
    int[] left = {1};
    Runnable one =
        () -> {
          left[0]--;
          if (left[0] == 0) {
            task.run();
          }
        };
    for (EntryId id : ids) {
      long addition = pending.of(id);
      if (addition > 0) {
        left[0]++;
        waiting.computeIfAbsent(id, i -> new ArrayList<>(1)).add(new Waiting(addition, one));
      }
    }
    one.run();
  }

  /** The taker has what was asked for up to this number. */
  void onTaken(EntryId id, long addition) {
    earlier.computeIfPresent(id, (i, needed) -> needed <= addition ? null : needed);
    List<Waiting> all = waiting.get(id);
    if (all == null) {
      return;
    }
    Iterator<Waiting> each = all.iterator();
    while (each.hasNext()) {
      Waiting one = each.next();
      if (one.addition <= addition) {
        each.remove();
        // Not in the middle of the step that has noticed it.
        loop.execute(one.task);
      }
    }
    if (all.isEmpty()) {
      waiting.remove(id);
    }
  }
}
