package io.cartwheel.cluster.handoff;

import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.LargeTransfers;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowNews;
import io.cartwheel.cluster.version.StoredRow;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the rows that a shard keeps for one node, in passes over the index of hints. A window of
 * rows is under way at a time; those not acknowledged wait for the next pass. After a failure
 * delivery pauses, longer after each one in a row. Large rows are found here like any others, and
 * then left to {@link LargeTransfers}, so that nothing waits behind them. On the shard's loop only.
 */
final class HintDispatcher {
  /** Hints are also made for owners that are merely slow; this gives them time to answer. */
  static final long SOON_MILLIS = 1_000;

  /** Enough to hide a sync of the target's disk, few enough to leave room for other work. */
  static final int WINDOW = 256;

  /** No more rows are sent while about this many bytes are under way. */
  static final long WINDOW_BYTES = 4L << 20;

  /** A row larger than this travels outside the window. */
  static final long LARGE_BYTES = WINDOW_BYTES / 4;

  /** A shorter value is offered even to a full disk, in case the target has it already. */
  private static final long OFFERED_BYTES = 4 << 10;

  /** How many rows are sent in one turn. */
  private static final int PER_TURN = 64;

  /** How long to wait for an answer. */
  private static final long ANSWER_MILLIS = 3_000;

  private static final long MOVING_REST_MILLIS = 10;
  private static final long FIRST_REST_MILLIS = 200;
  private static final long LONGEST_REST_MILLIS = 5_000;
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final HandoffPorts ports;
  private final NodeName target;
  private final RowSender sender;
  private final LargeTransfers large;
  private final Set<RowSender.Sent> underWay = new LinkedHashSet<>();
  private long bytesUnderWay;

  /** What this pass has read and not sent, because the target has no space for it. */
  private long withheldBytes;

  /** How many rows are being read. */
  private int reading;

  /** The entry that this pass reached last; null before the first. */
  private @Nullable EntryId last;

  /** Ends the current pause, in which nothing is sent; null if there is none. */
  private EventLoop.@Nullable Timer resting;

  private long restingUntilNanos;
  private final Backoff backoff = new Backoff(FIRST_REST_MILLIS, LONGEST_REST_MILLIS);
  private EventLoop.@Nullable Timer answerTimer;
  private boolean fillComes;

  /**
   * @param isPaused whether delivery is paused
   */
  HintDispatcher(HandoffPorts ports, NodeName target, BooleanSupplier isPaused) {
    this.ports = ports;
    this.target = target;
    this.sender = new RowSender(ports, target, isPaused);
    this.large =
        new LargeTransfers(
            ports.loop(), new Backoff(FIRST_REST_MILLIS, LONGEST_REST_MILLIS), Long.MAX_VALUE);
  }

  /** There may be something to deliver: looks after this delay, if not before. */
  void wake(long delayMillis) {
    if (delayMillis == 0) {
      stopResting();
      comeToFill();
    } else if (resting == null && underWay.isEmpty() && !fillComes) {
      rest(delayMillis);
    }
  }

  /** Starts over: rows under way may or may not have arrived, so they are sent again. */
  void onUnreachable() {
    stopResting();
    underWay.forEach(sender::close);
    underWay.clear();
    bytesUnderWay = 0;
    large.clear();
    rewind();
    backoff.reset();
  }

  private void rewind() {
    last = null;
    withheldBytes = 0;
  }

  private void stopResting() {
    if (resting != null) {
      resting.cancel();
      resting = null;
    }
  }

  private void rest(long millis) {
    long until = ports.shard().clock().monotonicNanos() + millis * NANOS_PER_MILLI;
    if (resting != null && restingUntilNanos - until <= 0) {
      return;
    }
    stopResting();
    restingUntilNanos = until;
    resting =
        ports
            .loop()
            .schedule(
                millis,
                () -> {
                  resting = null;
                  comeToFill();
                });
  }

  /** Something went wrong: begins a new pass after a pause. */
  private void restLonger() {
    if (resting == null) {
      rewind();
      // A partition moves in many small steps, and who is to take it may learn of each a bit later.
      boolean isMoving = ports.hints().isDepartingTo(target);
      long restMillis = backoff.nextMillis();
      rest(isMoving ? Math.min(restMillis, MOVING_REST_MILLIS) : restMillis);
    }
  }

  private void comeToFill() {
    if (!fillComes) {
      fillComes = true;
      ports.loop().execute(this::fill);
    }
  }

  private boolean mayDeliver() {
    return resting == null && sender.mayGo();
  }

  /** Stops delivering the row to the target; see {@link RowSender#giveUp}. */
  void giveUp(EntryId entry, @Nullable NodeName besides) {
    sender.giveUp(entry, besides);
  }

  /** The target is no owner any more; see {@link RowSender#passOn}. */
  void passOn(EntryId entry) {
    sender.passOn(entry);
  }

  private void fill() {
    fillComes = false;
    for (int i = 0; i < PER_TURN && hasCapacity() && mayDeliver(); i++) {
      // A pass reads no more for a full disk than it would have under way.
      EntryId entry = withheldBytes < WINDOW_BYTES ? ports.hintTable().next(target, last) : null;
      if (entry == null) {
        endPass();
        return;
      }
      last = entry;
      if (!large.contains(entry)) {
        reading++;
        long addition = sender.addition(entry);
        read(entry, row -> onRead(entry, row, addition));
      }
    }
    if (hasCapacity() && mayDeliver()) {
      comeToFill();
    }
  }

  private boolean hasCapacity() {
    return reading + underWay.size() < WINDOW && bytesUnderWay < WINDOW_BYTES;
  }

  private void endPass() {
    if (reading > 0 || !underWay.isEmpty()) {
      return;
    }
    last = null;
    if (withheldBytes > 0) {
      restLonger();
    } else if (ports.hintTable().next(target, null) != null) {
      rest(ports.hints().isDepartingTo(target) ? 1 : SOON_MILLIS);
    }
  }

  private void onRead(EntryId entry, StoredRow stored, long addition) {
    reading--;
    if (!mayDeliver()) {
      return;
    }
    if (sender.mustGo(entry, stored)) {
      if (KeyedRow.sizeOf(entry, stored.row()) > LARGE_BYTES) {
        large.add(entry, this::readLarge);
        large.run(() -> {});
      } else if (lacksSpaceFor(stored.row())) {
        withheldBytes += stored.row().sizeBytes();
      } else {
        RowSender.Sent sent = sender.send(entry, stored.row(), addition, this::onReply);
        if (sent == null) {
          restLonger();
        } else {
          underWay.add(sent);
          bytesUnderWay += sent.bytes;
          awaitAnswers();
        }
      }
    }
    comeToFill();
  }

  private boolean lacksSpaceFor(Row row) {
    return ports.health().isDiskLow(target)
        && row.sizeBytes() > OFFERED_BYTES
        && RowNews.hasValueBeside(row, Row.EMPTY);
  }

  /** Reads the row again for each attempt, so that no queued row stays on the heap. */
  private void readLarge(LargeTransfers.Attempt attempt) {
    long addition = sender.addition(attempt.entry());
    read(attempt.entry(), stored -> sendLarge(attempt, stored, addition));
  }

  /**
   * A row can be newer than its hint, and come from a record that is not stored yet. The staged
   * rows of eventual keys must still leave a node whose engine has stalled.
   */
  private void read(EntryId entry, Consumer<StoredRow> reader) {
    RowStore rows = ports.rows();
    rows.read(
        entry,
        row -> {
          if (ports.shard().ring().keyspaces().of(entry).isStrict()) {
            rows.whenCommitted(entry, () -> reader.accept(row));
          } else {
            rows.whenCommitted(id -> Key.of(id).equals(Key.of(entry)), () -> reader.accept(row));
          }
        });
  }

  private void sendLarge(LargeTransfers.Attempt attempt, StoredRow stored, long addition) {
    EntryId entry = attempt.entry();
    if (!attempt.isCurrent()
        || !sender.mayGo()
        || !ports.hintTable().contains(target, entry)
        || !sender.mustGo(entry, stored)) {
      attempt.drop();
      return;
    }
    if (lacksSpaceFor(stored.row())) {
      attempt.fail();
      return;
    }
    RowSender.Sent sent =
        sender.send(
            entry,
            stored.row(),
            addition,
            (answered, reply) -> {
              if (sender.isTaken(answered, reply)) {
                attempt.succeed();
              } else {
                attempt.fail();
              }
            });
    if (sent == null) {
      attempt.fail();
    } else {
      attempt.failAfter(
          ANSWER_MILLIS + LargeTransfers.travelMillis(sent.bytes), () -> sender.close(sent));
    }
  }

  private void awaitAnswers() {
    if (answerTimer == null) {
      answerTimer = ports.loop().schedule(ANSWER_MILLIS, this::onAnswerTimer);
    }
  }

  private void onAnswerTimer() {
    answerTimer = null;
    long since = ports.shard().clock().monotonicNanos() - ANSWER_MILLIS * NANOS_PER_MILLI;
    Iterator<RowSender.Sent> all = underWay.iterator();
    while (all.hasNext()) {
      RowSender.Sent sent = all.next();
      if (sent.atNanos - since <= 0) {
        all.remove();
        sender.close(sent);
        bytesUnderWay -= sent.bytes;
        restLonger();
      }
    }
    if (!underWay.isEmpty()) {
      awaitAnswers();
    }
  }

  private void onReply(RowSender.Sent sent, Message.Reply reply) {
    underWay.remove(sent);
    bytesUnderWay -= sent.bytes;
    if (sender.isTaken(sent, reply)) {
      // A collection's head is resent while its elements are refused, so its ack is no progress.
      if (!sender.awaitsElements(sent.entry)) {
        backoff.reset();
      }
      comeToFill();
    } else {
      restLonger();
    }
  }
}
