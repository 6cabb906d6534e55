package io.cartwheel.cluster.handoff;

import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the large rows for one target, one at a time and independently of the others, however
 * long that takes. A row for which the target or the transport has no room goes to the back of the
 * queue, and all wait for a while, longer after each failure in a row. On the shard's loop only.
 */
final class LargeRows {
  /** How many keys may wait here; the next pass finds the rest again. */
  static final int MAX_WAITING = 1_024;

  /** How long to wait for an answer, on top of the time that the row itself takes. */
  private static final long ANSWER_MILLIS = 3_000;

  /** A row that travels more slowly than this, 8 Mbit/s, is taken for lost. */
  private static final long LEAST_BYTES_PER_MILLI = 1_000;

  private static final long FIRST_REST_MILLIS = 200;
  private static final long LONGEST_REST_MILLIS = 5_000;

  private final RowSender sender;
  private final HandoffPorts ports;
  private final NodeName target;
  private final Queue<EntryId> waiting = new ArrayDeque<>();
  private final Set<EntryId> known = new LinkedHashSet<>();

  /** The row under way, or null. */
  private RowSender.@Nullable Sent underWay;

  /** The row last taken for lost, or null; its answer may still come. */
  private RowSender.@Nullable Sent late;

  /** Whether a row is being read. */
  private boolean reading;

  /** Ends the current pause, or the wait for an answer; null if there is neither. */
  private EventLoop.@Nullable Timer timer;

  private final Backoff backoff = new Backoff(FIRST_REST_MILLIS, LONGEST_REST_MILLIS);

  LargeRows(RowSender sender, HandoffPorts ports, NodeName target) {
    this.sender = sender;
    this.ports = ports;
    this.target = target;
  }

  /** Whether this row waits here, or is under way. */
  boolean isKnown(EntryId entry) {
    return known.contains(entry);
  }

  /** The current pass has found a large row. */
  void add(EntryId entry) {
    if (known.size() < MAX_WAITING && known.add(entry)) {
      waiting.add(entry);
      next();
    }
  }

  /**
   * Starts over: rows under way may or may not have arrived, and the next pass finds them all
   * again.
   */
  void clear() {
    stopTimer();
    waiting.clear();
    known.clear();
    close(underWay);
    underWay = null;
    close(late);
    late = null;
    backoff.reset();
  }

  private void close(RowSender.@Nullable Sent sent) {
    if (sent != null) {
      sender.close(sent);
    }
  }

  private void stopTimer() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }

  private void next() {
    if (reading || timer != null || underWay != null) {
      return;
    }
    EntryId entry = waiting.poll();
    if (entry == null) {
      return;
    }
    reading = true;
    long addition = sender.addition(entry);
    ports.rows().read(entry, row -> onRead(entry, row, addition));
  }

  private void onRead(EntryId entry, StoredRow stored, long addition) {
    reading = false;
    if (!known.contains(entry)) {
      next();
    } else if (!sender.mayGo()
        || !ports.hintTable().contains(target, entry)
        || !sender.mustGo(entry, stored)) {
      forget(entry);
    } else {
      RowSender.Sent sent = sender.send(entry, stored.row(), addition, this::onReply);
      underWay = sent;
      if (sent == null) {
        restWith(entry);
      } else {
        long patienceMillis = ANSWER_MILLIS + sent.bytes / LEAST_BYTES_PER_MILLI;
        timer = ports.loop().schedule(patienceMillis, () -> onSilence(sent));
      }
    }
  }

  private void forget(EntryId entry) {
    known.remove(entry);
    ports.loop().execute(this::next);
  }

  private void restWith(EntryId entry) {
    waiting.add(entry);
    timer =
        ports
            .loop()
            .schedule(
                backoff.nextMillis(),
                () -> {
                  timer = null;
                  next();
                });
  }

  private void onSilence(RowSender.Sent sent) {
    timer = null;
    close(late);
    late = sent;
    underWay = null;
    restWith(sent.entry);
  }

  private void onReply(RowSender.Sent sent, Message.Reply reply) {
    boolean isTaken = sender.isTaken(sent, reply);
    if (sent == late) {
      late = null;
      if (isTaken) {
        forget(sent.entry);
      }
      return;
    }
    underWay = null;
    stopTimer();
    if (isTaken) {
      backoff.reset();
      forget(sent.entry);
    } else {
      restWith(sent.entry);
    }
  }
}
