package io.cartwheel.cluster.handoff;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.replica.RowRanges;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;

/**
 * Sends a partition row by row, in a cluster whose version has no streams. What does not arrive,
 * and what is large, gets a hint, and is delivered like any other row that a node has missed.
 *
 * <p>Clients come first, see {@link io.cartwheel.cluster.shard.BackgroundThrottle}: while they feel
 * it, fewer rows are sent in each step, but always some. On the shard's loop only.
 */
final class RowTransfer implements Transfer {
  private static final int MAX_ROWS = 256;
  private static final int FEW_ROWS = 128;

  private static final long ANSWER_NANOS = 3_000_000_000L;

  private final HandoffPorts ports;
  private final RowRanges ranges;
  private final NodeName taker;
  private final RowSender sender;
  private final StorageKey end;

  /** Where the next page begins. */
  private StorageKey next;

  private final Queue<EntryId> page = new ArrayDeque<>();
  private final Set<RowSender.Sent> underWay = new LinkedHashSet<>();

  /** How many pages and rows are being read. */
  private int reading;

  RowTransfer(HandoffPorts ports, RowRanges ranges, int partition, int partitions, NodeName taker) {
    this.ports = ports;
    this.ranges = ranges;
    this.taker = taker;
    this.sender = new RowSender(ports, taker, () -> false);
    this.next = StorageKey.startOf(partition, partitions);
    this.end = StorageKey.endOf(partition, partitions);
  }

  @Override
  public boolean step() {
    ports.shard().admission().onWork();
    int rowsPerStep = ports.shard().admission().pauseMillis() == 0 ? MAX_ROWS : FEW_ROWS;
    leaveTheSilentToHints();
    if (page.isEmpty() && reading == 0 && !next.equals(end)) {
      reading++;
      ranges.versions(next, end, key -> true, this::onPage);
    }
    for (int i = 0; i < rowsPerStep && reading + underWay.size() < MAX_ROWS; i++) {
      EntryId entry = page.poll();
      if (entry == null) {
        break;
      }
      reading++;
      ports.rows().read(entry, row -> onRead(entry, row));
    }
    return reading == 0 && page.isEmpty() && underWay.isEmpty() && next.equals(end);
  }

  @Override
  public void end() {
    underWay.forEach(sender::close);
    underWay.clear();
  }

  private void onPage(RowRanges.Page read) {
    reading--;
    next = read.until();
    for (KeyedRow row : read.rows()) {
      if (ports.ring().ownersOf(row.entry()).isToGet(taker)) {
        page.add(row.entry());
      }
    }
  }

  private void onRead(EntryId entry, StoredRow stored) {
    reading--;
    if (stored.isAbsent()) {
      return;
    }
    boolean isLarge = KeyedRow.sizeOf(entry, stored.row()) > HintDispatcher.LARGE_BYTES;
    RowSender.Sent sent =
        isLarge ? null : sender.send(entry, stored.row(), sender.addition(entry), this::onReply);
    if (sent != null) {
      underWay.add(sent);
    } else if (!ports.hints().add(taker, entry, stored.row())) {
      page.add(entry);
    }
  }

  private void onReply(RowSender.Sent sent, Message.Reply reply) {
    if (!underWay.remove(sent)) {
      return;
    }
    if (reply instanceof MergeMessages.Merged merged && merged.owner()) {
      sender.keepForOthers(sent.entry, sent.row, merged.keptFor());
    } else {
      leaveToHint(sent);
    }
  }

  private void leaveTheSilentToHints() {
    long since = ports.shard().clock().monotonicNanos() - ANSWER_NANOS;
    Iterator<RowSender.Sent> all = underWay.iterator();
    while (all.hasNext()) {
      RowSender.Sent sent = all.next();
      if (sent.atNanos - since > 0 && ports.health().isReachable(taker)) {
        return;
      }
      all.remove();
      sender.close(sent);
      leaveToHint(sent);
    }
  }

  private void leaveToHint(RowSender.Sent sent) {
    if (!ports.hints().add(taker, sent.entry, sent.row)) {
      page.add(sent.entry);
    }
  }
}
