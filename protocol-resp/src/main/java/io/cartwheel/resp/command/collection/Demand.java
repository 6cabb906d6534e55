package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.push.Waiter;

/**
 * What a blocking command waits for.
 *
 * @param keyList where its keys are among its words
 * @param group the consumer group; empty unless the mode is of a group
 * @param count how many elements it takes at most from a list or a sorted set
 * @param timeoutMillis 0 for none
 * @param pollMillis how often to try again although no key has changed; 0 for never
 */
public record Demand(
    Mode mode,
    ElementKind kind,
    KeyList keyList,
    String group,
    long count,
    long timeoutMillis,
    long pollMillis) {
  /** How the command uses its keys. */
  public enum Mode {
    /** It takes from the first key that has elements. */
    POP,
    /** It takes from its first key, and writes to the other. */
    MOVE,
    /** It takes the entries that its group has not been given yet. */
    GROUP,
    /**
     * It reads for a group, but names IDs or an idle time of its own, which the coordinator must
     * always see.
     */
    GROUP_WITH_IDS,
    /** It reads entries after IDs of its own, and takes nothing from other readers. */
    READ
  }

  /** For lists and sorted sets, if the keys follow the command's name. */
  public Demand(Mode mode, ElementKind kind, long timeoutMillis) {
    this(mode, kind, KeyList.AFTER_NAME, "", 1, timeoutMillis, 0);
  }

  /** For BLMPOP and BZMPOP, whose other words have been checked. */
  public static Demand ofCountedKeys(ElementKind kind, byte[][] argv) throws ReplyException {
    boolean hasCount = argv.length > 4 + Arguments.integer(argv[2]);
    long count = hasCount ? Arguments.integer(argv[argv.length - 1]) : 1;
    return new Demand(
        Mode.POP, kind, KeyList.afterCount(2), "", count, Timeouts.ofSeconds(argv[1]), 0);
  }

  boolean isOfGroup() {
    return mode == Mode.GROUP || mode == Mode.GROUP_WITH_IDS;
  }

  /** Whether the reply has something of each key that has anything, as with streams. */
  boolean readsAllKeys() {
    return mode != Mode.POP && mode != Mode.MOVE;
  }

  Waiter.Needs needs(boolean isAcrossSlots) {
    boolean sharesPlaces = mode != Mode.GROUP_WITH_IDS && mode != Mode.READ;
    return new Waiter.Needs(sharesPlaces, readsAllKeys() && !isAcrossSlots, count);
  }

  /** A group is called for every change, since it must also learn that its stream is gone. */
  BlockingQueues.Line line(Key key) {
    return new BlockingQueues.Line(key, isOfGroup() ? Draft.NONE : kind.type(), group);
  }
}
