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
  private final List<byte[]> names = new ArrayList<>();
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
    } else if (policy == ReferencePolicy.ACKED) {
      // Each removal between living entries also writes a gap.
      isComplete = chooseAcked(options.candidates(stream), surplus.size(), portion.dividedBy(3));
    } else {
      int changesEach = policy == ReferencePolicy.DELREF ? 1 + references().groupCount() : 1;
      names.addAll(portion.dividedBy(changesEach).of(surplus).names());
      isComplete = names.size() == surplus.size();
    }
  }

  /** Returns whether it has found as many as are wanted, or all that there are. */
  private boolean chooseAcked(Ranks candidates, long wanted, Portion portion) {
    References references = references();
    Interval delivered = new Interval(StreamId.MIN, references.deliveredUpTo());
    Ranks rest = candidates.first(stream.within(delivered).size());
    long bytes = 0;
    for (long size = FIRST_CHUNK; rest.size() > 0 && names.size() < wanted; size *= 2) {
      List<byte[]> chunk = rest.first(size).names();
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
      rest = rest.withoutFirst(size);
    }
    return true;
  }

  private References references() {
    return new References(stream);
  }

  int size() {
    return names.size();
  }

  /** False if more must be removed in a later step. */
  boolean isComplete() {
    return isComplete;
  }

  /** Removes them; returns how many they are. */
  int apply() {
    if (names.isEmpty()) {
      return 0;
    }
    if (policy == ReferencePolicy.ACKED) {
      stream.trim(names);
    } else {
      stream.trim(names.size());
    }
    if (policy == ReferencePolicy.DELREF) {
      references().remove(names.stream().map(StreamId::of).toList());
    }
    step.tell(0, KeyEvent.XTRIM);
    return names.size();
  }
}
