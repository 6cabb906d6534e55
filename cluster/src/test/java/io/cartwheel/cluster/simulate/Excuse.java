package io.cartwheel.cluster.simulate;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/**
 * Why a promise may be broken all the same. There are no others, and docs/reference/failures.md
 * admits each in the sentence given here, or links to it in docs/internals/design.md.
 */
enum Excuse {
  /** A disk is gone, or an older copy of it has been put back, and with it what it held. */
  LOST_DISK(
      "An acknowledged write is lost if all the disks that hold it are lost before another"
          + " node has fetched it."),

  /** A machine has lost power, and the last writes that were not synced. */
  LOST_TAIL(
      "A machine that loses power loses about a second of its writes with `everysec`,"
          + " nothing with `always`, and more with `no`; the other owners still have their copies."),

  /** A copy of a disk is put back that is older than the tombstone that has gone since. */
  OLD_COPY(
      "A copy of a data directory that is older than `tombstone.grace` can bring deleted keys back,"
          + " unless a peer recognizes it first."),

  /** A context has lost an entry, and with it the knowledge of what that covered. */
  CUT_CONTEXT(
      "A key's version vector is pruned to `version.vector-limit` entries, but keeps those"
          + " younger than `tombstone.grace` unless it has ten times as many. A replica that was"
          + " away for longer can bring back an overwritten or deleted value as a sibling."),

  /** Fallbacks have answered in the place of owners. */
  FALLBACKS(
      "With more than N nodes, `R + W > N` holds only while the owners themselves answer. A"
          + " read or a write can miss a value that fallbacks have stored until they have handed"
          + " it to the owners."),

  /** Nodes have not reached each other. */
  APART(
      "`SET NX`, `SETNX` and `MSETNX` can succeed on both sides, so they are not locks"
          + " during a partition."),

  /** A plain write met another one of whose overwriting nobody could be sure. */
  SIBLINGS(
      "While nodes fail, are suspended or lose contact, plain writes of one key can become"
          + " siblings, because they may not all pass through one coordinator."),

  /** A series of brief cuts has kept a write from its key's first owner. */
  LATE_HINT(
      "If further brief cuts swallow the repetition, it learns of them from their hints, which can"
          + " take some seconds."),

  /** Links are slow, and a plain write cannot hear of another one, or not in time. */
  SLOW_LINKS(
      "With W of at least 2, one slow link does not turn two writes into siblings if the"
          + " second begins after everything that the first sent over the other links has arrived."
          + " Two slow links can"),

  /** So many links are slow that the first owner of a key cannot read enough replicas in time. */
  SLOW_LOCK(
      "Several slow links at once can break a lock: if a key's first owner does not hear"
          + " from R replicas within `attempt-timeout`, another node takes its place, and each can"
          + " grant the lock to a client."),

  /** A process was stopped, or its disk kept it waiting, while a request was under way. */
  HELD_UP(
      "A node that was itself suspended, or had to wait for its disk, answers that much"
          + " later."),

  /** Nobody is missing, and who is silent is waited for. */
  BUSY(
      "While a node can reach all others, it assumes that a silent one is busy, and a"
          + " request can take up to twelve times `request-timeout` before it fails."),

  /** Fallbacks could have answered, and a silent owner had not failed yet. */
  SLOW_OWNERS("The wait for a slow owner does not count toward `request-timeout`."),
  /** The node had just started, and held the request until its peers told it the time. */
  AWAITED_TIME(
      "A command's timeout starts when the node begins to work on it, not when it arrives."),
  /** A hint has become too old for its holder. */
  HINT_GIVEN_UP(
      "A hint older than `hints.max-age` is dropped, and anti-entropy delivers its data"
          + " instead.");

  private final String sentence;

  Excuse(String sentence) {
    this.sentence = sentence;
  }

  /** As it stands in the manual, but for the ends of its lines. */
  String sentence() {
    return sentence;
  }

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** How often each was needed. */
  static final class Counts {
    private final Map<Excuse, Long> counts = new EnumMap<>(Excuse.class);

    /** Excuses, and says so. */
    boolean excuse(Excuse excuse) {
      counts.merge(excuse, 1L, Long::sum);
      return true;
    }

    void addAll(Counts other) {
      other.counts.forEach((excuse, count) -> counts.merge(excuse, count, Long::sum));
    }

    long of(Excuse excuse) {
      return counts.getOrDefault(excuse, 0L);
    }

    @Override
    public String toString() {
      StringBuilder text = new StringBuilder();
      counts.forEach((excuse, count) ->
          text.append(text.length() == 0 ? "" : " ")
              .append(excuse.label())
              .append('=')
              .append(count));
      return text.toString();
    }
  }
}
