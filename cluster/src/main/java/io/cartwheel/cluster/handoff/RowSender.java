package io.cartwheel.cluster.handoff;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.MergeMessages.Merged;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Hands rows over to one node, one by one, and lets go of those that it has taken. On the shard's
 * loop only.
 */
final class RowSender {
  /** A row under way; compared by identity. */
  static final class Sent {
    final EntryId entry;
    final Row row;
    final long bytes;
    final long atNanos;

    /** Of the partition's entry when it was sent. */
    private final long epoch;

    /** The id of the call that offers it to the target. */
    private long call;

    /** As {@link #addition} before the row was read. */
    private final long addition;

    private Sent(EntryId entry, Row row, long epoch, long addition, long atNanos) {
      this.entry = entry;
      this.epoch = epoch;
      this.row = row;
      this.addition = addition;
      this.bytes = KeyedRow.sizeOf(entry, row);
      this.atNanos = atNanos;
    }
  }

  private final HandoffPorts ports;
  private final NodeName target;
  private final BooleanSupplier isPaused;

  /**
   * @param isPaused whether delivery is paused
   */
  RowSender(HandoffPorts ports, NodeName target, BooleanSupplier isPaused) {
    this.ports = ports;
    this.target = target;
    this.isPaused = isPaused;
  }

  /** Whether rows may be sent now. */
  boolean mayGo() {
    return !isPaused.getAsBoolean()
        && ports.ring().table() != null
        && !ports.ring().isSelfRemoved()
        && ports.health().isReachable(target);
  }

  /** Whether the target should still get this row; if not, gives it up. */
  boolean mustGo(EntryId entry, StoredRow stored) {
    if (stored.isAbsent()) {
      giveUp(entry, null);
    } else if (!ports.ring().ownersOf(entry).isKeeper(target)) {
      passOn(entry);
    } else {
      return true;
    }
    return false;
  }

  /**
   * The target is no owner any more; see {@link io.cartwheel.cluster.replica.hints.Hints#passOn}.
   */
  void passOn(EntryId entry) {
    drop(
        entry,
        row ->
            ports.ring().ownersOf(entry).isKeeper(target)
                ? row
                : ports.hints().passOn(target, entry, row));
  }

  /** To be asked for before a row is read that is to be {@linkplain #send sent}. */
  long addition(EntryId entry) {
    return ports.hintTable().addition(target, entry);
  }

  /**
   * Sends a row.
   *
   * @param addition as {@link #addition} was before the row was read
   * @param answered told the target's reply
   * @return null if the row was certainly not sent
   */
  @Nullable Sent send(
      EntryId entry, Row row, long addition, BiConsumer<Sent, Message.Reply> answered) {
    Owners owners = ports.ring().ownersOf(entry);
    long readTime = ports.shard().hybrid().now();
    Sent sent =
        new Sent(entry, row, owners.epoch(), addition, ports.shard().clock().monotonicNanos());
    sent.call =
        ports
            .shard()
            .calls()
            .ask(
                target,
                id ->
                    new MergeMessages.Merge(
                        id,
                        owners.partition(),
                        owners.epoch(),
                        entry,
                        row,
                        readTime,
                        false,
                        null,
                        true),
                (from, reply) -> answered.accept(sent, reply));
    return sent.call == 0 ? null : sent;
  }

  /** Stops waiting for the answer. */
  void close(Sent sent) {
    ports.shard().calls().close(sent.call);
  }

  /**
   * Stops delivering the row to the target; see {@link
   * io.cartwheel.cluster.replica.hints.Hints#giveUp}.
   */
  void giveUp(EntryId entry, @Nullable NodeName besides) {
    drop(entry, row -> ports.hints().giveUp(target, entry, row, besides));
  }

  private void drop(EntryId entry, UnaryOperator<StoredRow> step) {
    ports
        .rows()
        .update(
            List.of(entry),
            rows ->
                ports.hintTable().contains(target, entry) ? List.of(step.apply(rows.get(0))) : rows,
            Durability.BUFFERED,
            () -> {});
  }

  /** Whether the target has the row now; if so, its hint is removed. */
  boolean isTaken(Sent sent, Message.Reply reply) {
    if (reply instanceof Merged merged && merged.owner()) {
      if (ports.ring().ownersOf(sent.entry).epoch() != sent.epoch) {
        // The target may have owned the partition, given it away with the row, and own it again.
        return false;
      }
      letGo(sent, merged.keptFor());
      return true;
    }

    return false;
  }

  /**
   * The target has the row on its disk: removes the hint, and with the last hint a row that only
   * others own, unless the row has changed since it was sent, or {@link #awaitsElements}.
   */
  private void letGo(Sent sent, List<NodeName> keptThereFor) {
    EntryId entry = sent.entry;
    ports
        .rows()
        .update(
            List.of(entry),
            rows -> {
              StoredRow stored = rows.get(0);
              if (!isSame(sent.row, stored.row())
                  || !ports.hintTable().contains(target, entry)
                  || awaitsElements(entry)) {
                ports.hints().onBrought(target, entry, sent.addition);
                return rows;
              }
              ports.hints().drop(target, entry);
              ports.budget().onDelivered();
              keepForOthers(entry, stored.row(), keptThereFor);
              return ports.ring().isForeign(entry) && !ports.hintTable().isHeld(entry)
                  ? List.of(StoredRow.ABSENT)
                  : rows;
            },
            Durability.BUFFERED,
            () -> {});
  }

  /**
   * Whether the entry is the head of a cached collection whose elements this node still holds as a
   * fallback. A target with a full disk takes the head and refuses the elements. Without their head
   * they would count toward the cache's limit here, and eviction could not find them.
   */
  boolean awaitsElements(EntryId entry) {
    if (!(entry instanceof Key)
        || !ports.ring().isCached(entry)
        || !ports.ring().isForeign(entry)) {
      return false;
    }
    EntryId next = ports.hintTable().next(target, entry);
    return next != null && Key.of(next).equals(entry);
  }

  /**
   * Where this node is to let go of a row that the target keeps for others as well, it keeps its
   * own for them: else one copy would count for several nodes.
   *
   * @param keptThereFor as {@link Merged#keptFor}
   */
  void keepForOthers(EntryId entry, Row row, List<NodeName> keptThereFor) {
    for (NodeName owner : keptThereFor) {
      boolean isLettingGo = ports.ring().isForeign(entry) || ports.hints().isDeparting(entry);
      if (isLettingGo && ports.ring().ownersOf(entry).isKeeper(owner)) {
        ports.hints().keep(owner, entry, row);
      }
    }
  }

  private static boolean isSame(Row sent, Row stored) {
    return sent.sameDots(stored) && sent.context().equals(stored.context());
  }
}
