package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.request.Coordinator.GetRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a connection's reads of transactional keys from going back in time. They run side by side,
 * so a later one can return an older state. Each reply is therefore held until it is known to be
 * right for a moment that is not before those of the earlier reads. Usually that needs no message,
 * because the earlier reads have found values that were already there when they began. Otherwise
 * the key's version is read again, and the read is repeated if that has changed. On the session's
 * loop.
 */
@NullMarked
final class ReadOrder {
  /** At most so many keys are validated ahead. */
  private static final int MAX_WINDOW = 128;

  /** The session's running calls. */
  interface Host {
    /** The held reply may leave. */
    void confirm(PendingCall call);

    /** The held reply is dropped, and the call runs again when it is the oldest. */
    void repeat(PendingCall call);

    void onReadsMoved();
  }

  private final ClientState client;
  private final Host host;

  /** Those that are not confirmed, the oldest first. */
  private final ArrayDeque<OrderedRead> reads = new ArrayDeque<>(0);

  /** The latest confirmed one, while others follow it. */
  private @Nullable OrderedRead last;

  private long ticks;

  /** All confirmed reads have taken effect by this moment. */
  private long floor;

  /** Shrinks on hot keys, where each repetition would outdate all the validations behind it. */
  private int window = MAX_WINDOW;

  ReadOrder(ClientState client, Host host) {
    this.client = client;
    this.host = host;
  }

  void onArrived(PendingCall call) {
    call.read = new OrderedRead(call, client.caller());
    reads.add(call.read);
  }

  /** Returns whether the read has to report its versions, and so cannot queue at its key. */
  boolean begin(OrderedRead read) {
    OrderedRead first = reads.element();
    OrderedRead previous = read.call.previous instanceof PendingCall call ? call.read : null;
    boolean mayQueue = read.begunAt == 0 && callOf(read).isPipelined();
    read.isQueued =
        mayQueue
            && (read == first
                ? read.call.next == null || read.call.next.keys().equals(read.call.keys())
                : previous != null
                    && previous.isQueued
                    && previous.call.keys().equals(read.call.keys()));
    boolean notesVersions =
        !read.isQueued && reads.size() > 1 && read.call.keys().size() <= MAX_WINDOW;
    read.begin(++ticks, notesVersions);
    return notesVersions;
  }

  /** Whether a reply would be confirmed as it is. */
  boolean isInOrder(OrderedRead read) {
    return read == reads.peek()
        && (read.validAt >= floor
            || read.hasFailed(callOf(read).reply)
            || (last != null
                && (read.hasVersionsOf(last)
                    || (read.isQueued && !read.isRepeated && last.isQueued && !last.isRepeated))));
  }

  /** The read has a reply, which is held. */
  void onAnswered(OrderedRead read) {
    read.endedAt = ++ticks;
    advance();
  }

  /** The read has ended without being held: in a batch, by pages, or with a defect. */
  void onEnded(OrderedRead read) {
    reads.remove(read);
    floor = ++ticks;
    last = null;
    advance();
  }

  /** Forgets the reads that will never begin. */
  void dropUnbegun() {
    reads.removeIf(read -> callOf(read).isToBegin());
    advance();
  }

  private void advance() {
    while (!reads.isEmpty() && isIdle(reads.element())) {
      OrderedRead read = reads.element();
      if (isInOrder(read)) {
        reads.remove();
        floor = Math.max(floor, read.validFrom());
        last = reads.isEmpty() ? null : read;
        window = Math.min(MAX_WINDOW, window + 1);
        host.confirm(callOf(read));
      } else if (read.needsRepetition()) {
        read.endedAt = 0;
        window = Math.max(1, window / 2);
        host.repeat(callOf(read));
      } else {
        break;
      }
    }
    validateAhead();
  }

  private static PendingCall callOf(OrderedRead read) {
    return (PendingCall) read.call;
  }

  private static boolean isIdle(OrderedRead read) {
    return read.endedAt != 0 && read.validations == 0;
  }

  /** Validates the reads that are too early, as far as all before them have their replies. */
  private void validateAhead() {
    long needed = floor;
    int keys = 0;
    for (OrderedRead read : reads) {
      if (read.endedAt == 0 || read.needsRepetition() || keys >= window) {
        return;
      }
      if (read.validations == 0 && read.validAt < needed) {
        validate(read);
      }
      needed = Math.max(needed, read.validFrom());
      keys += read.call.keys().size();
    }
  }

  private void validate(OrderedRead read) {
    long begunAt = ++ticks;
    read.validations = read.call.keys().size();
    for (Key key : read.call.keys()) {
      GetRequest version = new GetRequest(key, 0, List.of(), false, client.caller());
      client
          .services()
          .coordinator()
          .get(
              version,
              result -> client.blocking().execute(() -> onValidated(read, key, result, begunAt)));
    }
  }

  private void onValidated(OrderedRead read, Key key, Result<Reading> result, long begunAt) {
    read.check(key, result);
    if (--read.validations == 0) {
      read.validAt = read.needsRepetition() ? read.validAt : begunAt;
      advance();
      host.onReadsMoved();
    }
  }
}
