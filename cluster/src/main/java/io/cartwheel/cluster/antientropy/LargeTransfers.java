package io.cartwheel.cluster.antientropy;

import io.cartwheel.cluster.message.Message.KeyedRow;
import io.cartwheel.cluster.message.Message.Merge;
import io.cartwheel.cluster.message.Message.Merged;
import io.cartwheel.cluster.message.Message.ReadRow;
import io.cartwheel.cluster.message.Message.RowRead;
import io.cartwheel.cluster.replica.RowComparison;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.Row;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;

/**
 * Sends the large rows of one partition of an exchange, in both directions, one at a time and after
 * all others. A row that finds no room, here or at the peer, is retried a few times and then left
 * to the next exchange, so that it does not hold up the others. On the shard's loop only.
 */
final class LargeTransfers {
  /** By the last of these tries, most of what may fill a peer's memory has moved on. */
  private static final int TRIES = 5;

  /** How many keys may wait here; the rest are left to the next exchange. */
  private static final int MAX_WAITING = 4_096;

  private static final long FIRST_PAUSE_MILLIS = 100;

  /** A row that travels more slowly than this, 8 Mbit/s, is taken for lost. */
  private static final long LEAST_BYTES_PER_MILLI = 1_000;

  /** A row to send to the peer, if it is ours, or to fetch from it. */
  private record Transfer(EntryId entry, boolean isOurs, long bytes) {}

  private final Conversation conversation;
  private final RepairPorts ports;
  private final SharedRows shared;
  private final Queue<Transfer> waiting = new ArrayDeque<>();
  private final Set<EntryId> taken = new LinkedHashSet<>();
  private boolean someLeft;
  private int tries;
  private Runnable done = () -> {};

  LargeTransfers(Conversation conversation, SharedRows shared) {
    this.conversation = conversation;
    this.ports = conversation.ports();
    this.shared = shared;
  }

  /** Whether a row is so large that it has to travel this way. */
  static boolean isLarge(EntryId entry, Row row) {
    return KeyedRow.sizeOf(entry, row) > RowComparison.LARGE_BYTES;
  }

  /** The peer wants a row of ours. */
  void give(EntryId entry) {
    add(new Transfer(entry, true, 0));
  }

  private void add(Transfer transfer) {
    if (waiting.size() < MAX_WAITING) {
      waiting.add(transfer);
    } else {
      someLeft = true;
    }
  }

  /**
   * The peer has a row for us.
   *
   * @param bytes its approximate size, 0 if unknown
   */
  void take(EntryId entry, long bytes) {
    if (entry.partition(shared.partitions()) == shared.partition() && taken.add(entry)) {
      add(new Transfer(entry, false, bytes));
    }
  }

  /** Whether no row has been left to the next exchange. */
  boolean areAllThrough() {
    return !someLeft;
  }

  /** Starts the transfers; called once. */
  void run(Runnable afterAll) {
    done = afterAll;
    next();
  }

  private void next() {
    if (conversation.isEnded()) {
      return;
    }
    conversation.onProgress();
    tries = 0;
    Transfer transfer = waiting.poll();
    if (transfer == null) {
      done.run();
    } else {
      attempt(transfer);
    }
  }

  private void attempt(Transfer transfer) {
    if (conversation.isEnded()) {
      return;
    }
    if (transfer.isOurs) {
      RowStore store = ports.replica().rows(ports.index());
      EntryId entry = transfer.entry;
      store.read(entry, stored -> store.whenCommitted(entry, () -> give(transfer, stored.row())));
    } else {
      take(transfer);
    }
  }

  private void give(Transfer transfer, Row row) {
    if (conversation.isEnded()) {
      return;
    }
    if (row.isEmpty()) {
      next();
      return;
    }
    EntryId entry = transfer.entry;
    long patienceMillis = patienceMillis(KeyedRow.sizeOf(entry, row));
    long readTime = ports.hybrid().now();
    boolean leaves =
        conversation.tryAsk(
            id ->
                new Merge(
                    id,
                    shared.partition(),
                    shared.epoch(),
                    entry,
                    row,
                    readTime,
                    false,
                    null,
                    false),
            reply -> {
              conversation.addPatience(-patienceMillis);
              if (reply instanceof Merged merged) {
                conversation.onGiven(entry, row);
                onMerged(entry, merged);
              } else {
                retry(transfer);
              }
            });
    onAsked(transfer, leaves, patienceMillis);
  }

  private void onMerged(EntryId entry, Merged merged) {
    if (merged.held().isEmpty()) {
      next();
    } else if (merged.held().isWhole()) {
      store(entry, merged.held());
    } else {
      take(entry, 0);
      next();
    }
  }

  private void take(Transfer transfer) {
    EntryId entry = transfer.entry;
    long patienceMillis = patienceMillis(transfer.bytes);
    long askedMillis = ports.hybrid().nowMillis();
    boolean leaves =
        conversation.tryAsk(
            id -> new ReadRow(id, shared.partition(), shared.epoch(), entry, false, true),
            reply -> {
              conversation.addPatience(-patienceMillis);
              if (!(reply instanceof RowRead read)) {
                retry(transfer);
              } else if (isFit(entry, read.row(), askedMillis)) {
                store(entry, read.row());
              } else {
                someLeft = true;
                next();
              }
            });
    onAsked(transfer, leaves, patienceMillis);
  }

  /** Whether the row belongs here, and was read recently enough to be stored. */
  private boolean isFit(EntryId entry, Row row, long askedMillis) {
    return shared.include(new KeyedRow(entry, row), ports) && conversation.isRecent(askedMillis);
  }

  private void store(EntryId entry, Row row) {
    conversation.store(List.of(entry), List.of(row), this::next);
  }

  private static long patienceMillis(long bytes) {
    return bytes / LEAST_BYTES_PER_MILLI;
  }

  private void onAsked(Transfer transfer, boolean leaves, long patienceMillis) {
    if (leaves) {
      conversation.addPatience(patienceMillis);
    } else {
      retry(transfer);
    }
  }

  private void retry(Transfer transfer) {
    if (conversation.isEnded()) {
      return;
    }
    conversation.onProgress();
    if (tries == TRIES) {
      someLeft = true;
      next();
      return;
    }
    long pauseMillis = FIRST_PAUSE_MILLIS << tries;
    tries++;
    ports.loop().schedule(pauseMillis, () -> attempt(transfer));
  }
}
