package io.cartwheel.cluster.antientropy;

import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.MergeMessages.Merge;
import io.cartwheel.cluster.message.MergeMessages.Merged;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages.ReadRow;
import io.cartwheel.cluster.message.ReadMessages.RowRead;
import io.cartwheel.cluster.replica.RowComparison;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.shard.LargeTransfers;
import io.cartwheel.cluster.shard.LargeTransfers.Attempt;
import io.cartwheel.cluster.version.Row;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Exchanges the large rows of one partition, in both directions, after all other rows. A row for
 * which either side lacks the memory is retried a few times, and then left to the next exchange. On
 * the shard's loop only.
 */
final class LargeRowExchange {
  /** By the last of these, most of what may fill a peer's memory has moved on. */
  private static final int RETRIES = 5;

  private static final long FIRST_PAUSE_MILLIS = 100;
  private static final long MAX_PAUSE_MILLIS = 1_600;

  private final Conversation conversation;
  private final RepairPorts ports;
  private final SharedRows shared;

  // One queue for each direction, since a row may have to go both ways.
  private final LargeTransfers outgoing;
  private final LargeTransfers incoming;

  LargeRowExchange(Conversation conversation, SharedRows shared) {
    this.conversation = conversation;
    this.ports = conversation.ports();
    this.shared = shared;
    this.outgoing = newQueue(ports);
    this.incoming = newQueue(ports);
  }

  private static LargeTransfers newQueue(RepairPorts ports) {
    return new LargeTransfers(
        ports.loop(), new Backoff(FIRST_PAUSE_MILLIS, MAX_PAUSE_MILLIS), RETRIES);
  }

  /** Whether a row is so large that it has to travel this way. */
  static boolean isLarge(EntryId entry, Row row) {
    return KeyedRow.sizeOf(entry, row) > RowComparison.LARGE_BYTES;
  }

  /** The peer wants a row of ours. */
  void give(EntryId entry) {
    RowStore store = ports.replica().rows(ports.index());
    outgoing.add(
        entry, attempt -> store.readToCopy(shared.partition(), entry, row -> send(attempt, row)));
  }

  /**
   * The peer has a row for us.
   *
   * @param bytes its approximate size, 0 if unknown
   */
  void take(EntryId entry, long bytes) {
    if (entry.partition(shared.partitions()) == shared.partition()) {
      incoming.add(entry, attempt -> fetch(attempt, bytes));
    }
  }

  /** Whether no row has been left to the next exchange. */
  boolean areAllThrough() {
    return !outgoing.hasDropped() && !incoming.hasDropped();
  }

  /** Starts the transfers; called once. Ours go first, as their replies can name more to fetch. */
  void run(Runnable afterAll) {
    Runnable unlessEnded =
        () -> {
          if (!conversation.isEnded()) {
            conversation.onProgress();
            afterAll.run();
          }
        };
    outgoing.run(() -> incoming.run(unlessEnded));
  }

  private void send(Attempt attempt, Row row) {
    if (row.isEmpty()) {
      attempt.succeed();
      return;
    }
    EntryId entry = attempt.entry();
    long readTime = ports.hybrid().now();
    ask(
        attempt,
        KeyedRow.sizeOf(entry, row),
        id ->
            new Merge(
                id, shared.partition(), shared.epoch(), entry, row, readTime, false, null, false),
        reply -> {
          if (reply instanceof Merged merged) {
            conversation.onGiven(entry, row);
            onMerged(attempt, merged.held());
          } else {
            attempt.fail();
          }
        });
  }

  private void onMerged(Attempt attempt, Row held) {
    if (held.isEmpty()) {
      attempt.succeed();
    } else if (held.isWhole()) {
      store(attempt, held);
    } else {
      take(attempt.entry(), 0);
      attempt.succeed();
    }
  }

  private void fetch(Attempt attempt, long bytes) {
    EntryId entry = attempt.entry();
    long askedMillis = ports.hybrid().nowMillis();
    ask(
        attempt,
        bytes,
        id -> new ReadRow(id, shared.partition(), shared.epoch(), entry, false, true),
        reply -> {
          if (!(reply instanceof RowRead read)) {
            attempt.fail();
          } else if (shared.include(new KeyedRow(entry, read.row()), ports)
              && conversation.isRecent(askedMillis)) {
            store(attempt, read.row());
          } else {
            attempt.drop();
          }
        });
  }

  private void store(Attempt attempt, Row row) {
    conversation.store(List.of(attempt.entry()), List.of(row), attempt::succeed, attempt::drop);
  }

  /** A lost message needs no timeout here: silence ends the whole exchange. */
  private void ask(
      Attempt attempt, long bytes, LongFunction<Message> question, Consumer<Message.Reply> answer) {
    if (conversation.isEnded()) {
      return;
    }
    conversation.onProgress();
    long travelMillis = LargeTransfers.travelMillis(bytes);
    Consumer<Message.Reply> onReply =
        reply -> {
          conversation.addPatience(-travelMillis);
          answer.accept(reply);
        };
    if (conversation.tryAsk(question, onReply)) {
      conversation.addPatience(travelMillis);
    } else {
      attempt.fail();
    }
  }
}
