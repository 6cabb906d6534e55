package io.cartwheel.cluster.simulate;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/** What can go wrong, or is rarely reached. */
enum Fault {
  /** A message is lost. */
  LOST,
  /** A message arrives twice. */
  DOUBLED,
  /** A message arrives long after it was sent. */
  LATE,
  /** A message overtakes earlier ones. */
  OVERTAKEN,
  /** Two groups of nodes lose their connections. */
  SPLIT,
  /** One node loses its connections to some others. */
  CUT,
  /** What goes one way between two nodes is lost without a word. */
  ONE_WAY,
  /** What goes one way between two nodes takes about as long as a timeout. */
  SLOW_LINK,
  /** Rows that go one way between two nodes to be merged are lost; all else arrives. */
  UNMERGED,
  /** Nothing reaches or leaves a node any more, but its connections stand. */
  SILENCED,
  /** A disk answers slowly. */
  SLOW_DISK,
  /** A disk answers no more for a while. */
  STALLED_DISK,
  /** A storage engine takes no writes for a while from who does not want to wait. */
  STALLED_ENGINE,
  /** A disk is low on space for a while. */
  LOW_DISK,
  /** A commit has been put off because the engine took no writes. */
  REFUSED_COMMIT,
  /** A row has to be read from the disk. */
  COLD_READ,
  /** A disk fails, and the node stops itself. */
  FAILED_DISK,
  /** A process is killed. */
  KILL,
  /** A machine stops; nobody is told. */
  CRASH,
  /** A crash has cost rows that were not synced. */
  LOST_TAIL,
  /** A node comes back with an empty disk. */
  LOST_DISK,
  /** A range of a table becomes unreadable; once that is noticed, the node is salvaged. */
  DAMAGED_FILE,

  /** A node comes back with an older copy of its disk. */
  OLD_COPY,
  /** A node stops as it should. */
  CLEAN_STOP,
  /** A process gets no time for a while. */
  PAUSE,
  /** Several processes are paused, too briefly to count as failed. */
  BRIEF_STALLS,
  /** Several processes are paused for up to two seconds. */
  LONG_STALLS,
  /** A process is held up after its messages have left, before its commit. */
  HELD_TURN,
  /** A wall clock jumps. */
  CLOCK_JUMP,
  /** A node starts with a clock that is wrong or runs at a rate of its own. */
  CLOCK_SKEW,
  /**
   * An administrator changes who is in the ring, and partitions move. Clients are to notice
   * nothing.
   */
  MOVED,
  /** A newcomer is made a member. */
  JOINED,
  /** A member hands on all it has, and goes. */
  LEFT,
  /** The others are told to do without a dead node, whose disk is lost. */
  REMOVED,
  /** A fault is aimed at the sender or the receiver of a stream's page. */
  STREAM_HIT,
  /** A fault of one node stays, in the last phase. */
  LASTING,

  /** A write is decided more than once. */
  RETRIED,
  /** A write that overwrites elements takes effect more than once. */
  ELEMENTS_RETRIED,
  /** An attempt is executed after its request was answered. */
  EXECUTED_LATE,
  /** A read finds several values. */
  SIBLINGS,
  /** A write is acknowledged that a node holds which is no owner. */
  SLOPPY,
  /** A row is kept for another node. */
  HINTED,
  /** What was kept for another node is let go. */
  HANDED_ON,
  /** A write's outcome is not known to its client. */
  UNCERTAIN,
  /** A collection with a record for each row becomes one record. */
  REPACKED,
  /** A packed collection gets a record for each row. */
  UNPACKED,
  /** A node replaces the record of a pack. */
  SWAPPED,
  /** An edit of a string is sent as a patch. */
  PATCHED,
  /** A node lacks the base of a patch. */
  PATCH_REFUSED,
  /** A string is stored as a header and blocks. */
  STORED_IN_BLOCKS,
  /** A value that has expired loses its bytes. */
  STRIPPED,
  /** A dead row that hides nothing goes. */
  DROPPED,
  /** A dead row that hides something goes. */
  REAPED,
  /** Several machines lose their power at once. */
  CRASH_MANY,
  /** All machines lose their power at once. */
  CRASH_ALL,
  /** A gateway is killed, or loses its power. */
  GATEWAY_DIED,
  /** A gateway has acknowledged a request. */
  GATEWAY_SERVED,
  /** A node gets the new build. */
  UPGRADED,
  /** A node gets the old build again. */
  ROLLED_BACK,
  /** The old build refuses a directory. */
  REFUSED_ROLLBACK,
  /** The new cluster version has become active before the faults ended. */
  FINALIZED;

  /** Whether only runs with {@link Change#UPGRADES} reach it. */
  boolean isOfUpgrades() {
    return compareTo(UPGRADED) >= 0;
  }

  /** Whether only runs with {@link Change#GATEWAYS} draw or reach it. */
  boolean isOfGateways() {
    return compareTo(CRASH_MANY) >= 0 && !isOfUpgrades();
  }

  /** How long after its end it still has effects: until what it has held up or lost has come. */
  int feltMillis() {
    return switch (this) {
      // A node that was cut off too briefly to be missed hears of what it has missed when that is
      // sent again.
      case ONE_WAY, SILENCED -> 500;
      // A node that wakes has a backlog of messages.
      case BRIEF_STALLS, LONG_STALLS -> 50;
      case LOST,
          UNMERGED,
          LATE,
          DOUBLED,
          SLOW_LINK,
          SLOW_DISK,
          STALLED_DISK,
          STALLED_ENGINE,
          LOW_DISK ->
          1_500;
      default -> 0;
    };
  }

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** How often each was reached. */
  static final class Counts {
    private final Map<Fault, Long> counts = new EnumMap<>(Fault.class);

    void add(Fault fault) {
      counts.merge(fault, 1L, Long::sum);
    }

    void addAll(Counts other) {
      other.counts.forEach((fault, count) -> counts.merge(fault, count, Long::sum));
    }

    long of(Fault fault) {
      return counts.getOrDefault(fault, 0L);
    }

    @Override
    public String toString() {
      StringBuilder text = new StringBuilder();
      counts.forEach((fault, count) ->
          text.append(text.length() == 0 ? "" : " ")
              .append(fault.label())
              .append('=')
              .append(count));
      return text.toString();
    }
  }
}
