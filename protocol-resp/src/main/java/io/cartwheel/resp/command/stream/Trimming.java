package io.cartwheel.resp.command.stream;

import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The entries that one step of XADD or XTRIM removes from a stream. */
final class Trimming {
  /** How many entries ACKED looks at first. The number doubles while they are pending. */
  private static final long FIRST_CHUNK = 64;

  private final Step step;
  private final StreamKey stream;
  private final ReferencePolicy policy;

  /** Only for ACKED; the other policies remove the first entries, which need no names. */
  private final List<byte[]> names = new ArrayList<>();

  private final long size;
  private final boolean isComplete;

  /**
   * Chooses the entries, and changes nothing.
   *
   * @param portion how much to remove at most
   */
  Trimming(Step step, StreamKey stream, TrimOptions options, Portion portion) {
    this.step = step;
    this.stream = stream;
    this.policy = options.policy();
    Ranks surplus = options.surplus(stream, step.limits());
    if (surplus.size() == 0) {
      isComplete = true;
      size = 0;
    } else if (policy == ReferencePolicy.ACKED) {
      // Each removal between living entries also writes a gap.
      isComplete = chooseAcked(options.candidates(stream), surplus.size(), portion.dividedBy(3));
      size = names.size();
    } else {
      int changesEach = policy == ReferencePolicy.DELREF ? 1 + references().groupCount() : 1;
      size = portion.dividedBy(changesEach).of(surplus).size();
      isComplete = size == surplus.size();
    }
  }

  /** Returns whether it has found as many as are wanted, or all that there are. */
  private boolean chooseAcked(Ranks candidates, long wanted, Portion portion) {
    References references = references();
    Interval delivered = new Interval(StreamId.MIN, references.deliveredUpTo());
    Ranks rest = candidates.first(stream.within(delivered).size());
    long bytes = 0;
    for (long most = FIRST_CHUNK; rest.size() > 0 && names.size() < wanted; most *= 2) {
      List<byte[]> chunk = rest.first(most).names();
      Set<StreamId> pending =
          references.pending(
              new Interval(StreamId.of(chunk.get(0)), StreamId.of(chunk.get(chunk.size() - 1))));
      for (int i = 0; i < chunk.size() && names.size() < wanted; i++) {
        if (!pending.contains(StreamId.of(chunk.get(i)))) {
          if (names.size() >= portion.entries() || bytes > portion.bytes()) {
            return false;
          }
          names.add(chunk.get(i));
          bytes += rest.order().bytesAt(rest.from() + i);
        }
      }
      rest = rest.withoutFirst(most);
    }
    return true;
  }

  private References references() {
    return new References(stream);
  }

  long size() {
    return size;
  }

  /** False if more must be removed in a later step. */
  boolean isComplete() {
    return isComplete;
  }

  /** Removes them; returns how many they are. */
  long apply() {
    if (size == 0) {
      return 0;
    }
    switch (policy) {
      case ACKED -> stream.trim(names);
      case KEEPREF -> stream.trim(size);
      case DELREF -> {
        step.execution().expectRows(size);
        List<StreamId> ids = stream.all().first(size).names().stream().map(StreamId::of).toList();
        stream.trim(size);
        references().remove(ids);
      }
    }
    step.tell(0, KeyEvent.XTRIM);
    return size;
  }
}
