package io.cartwheel.cluster.coordinate.transaction.lock;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Excerpt;
import io.cartwheel.cluster.collection.ExcerptReader;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.SharedSnapshot;
import io.cartwheel.cluster.collection.StoredKey;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.read.CollectionReadCheck;
import io.cartwheel.cluster.coordinate.read.PinnedKeys;
import io.cartwheel.cluster.coordinate.read.ReadCheck;
import io.cartwheel.cluster.coordinate.write.execute.FailbackGuard;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.Fetch;
import io.cartwheel.cluster.message.TransactionMessages.Fetched;
import io.cartwheel.cluster.message.TransactionMessages.Granted;
import io.cartwheel.cluster.message.TransactionMessages.GrantedAndAwaited;
import io.cartwheel.cluster.message.TransactionMessages.Lock;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.LocalElements;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A lock at its key's coordinator. It locks a quorum of replicas with the key's read-check, then
 * takes a snapshot, and lends the key's actor to the transaction. For an optimistic transaction any
 * owner does the same without the read-check. On the shard's loop only.
 */
final class Grant {
  /** What a grant takes with the key's open index and its snapshot, besides the head. */
  static final int PINNED_BYTES = 2_048;

  /** The same without index and snapshot. */
  private static final int UNPINNED_BYTES = 320;

  /** A first excerpt is longer only if it has long elements. */
  private static final int SMALL_EXCERPT_BYTES = 32 << 10;

  /** In place of the arrivals, for a snapshot that its attempt validates later. */
  private static final long UNCHECKED = -1;

  private final RequestShard shard;
  private final Key key;
  private final LongConsumer onResized;

  /** Null while the key need not stay open. */
  private LocalElements.@Nullable Held held;

  /**
   * The reply for a key without elements. Nothing is left to fetch, so it replaces the snapshot.
   */
  private @Nullable Granted whole;

  /** The request that awaits the read-check under way; null if none is. */
  private @Nullable Lock checking;

  /** Null until the snapshot is taken. */
  private @Nullable ActorLoan loan;

  /** The key's {@link LocalElements.Held#arrivals} at the end of the read-check. */
  private long checkedArrivals = UNCHECKED;

  private long maxValueBytes = Long.MAX_VALUE;
  private long snapshot;

  private boolean isClosed;

  /**
   * @param onResized told how many bytes the grant takes, once that is known
   */
  Grant(RequestShard shard, Key key, LongConsumer onResized) {
    this.shard = shard;
    this.key = key;
    this.onResized = onResized;
  }

  private LocalElements.Held pin() {
    if (held == null) {
      held = shard.elements().hold(key);
    }
    return held;
  }

  private void unpin() {
    dropSnapshot();
    if (held != null) {
      held.release();
      held = null;
    }
  }

  /** A longer value is neither sent nor kept. */
  void omitValueOver(long bytes) {
    maxValueBytes = bytes;
  }

  /** The executor asks for the lock, for the first time or again. */
  void onLock(NodeName from, Lock asked) {
    boolean isChecking = checking != null;
    checking = asked;
    if (isChecking) {
      return;
    }
    pin();
    List<KeyReplicas> replicas = List.of(KeyReplicas.of(shard.ring(), key));
    PinnedKeys pinned = new PinnedKeys(shard.elements(), replicas);
    boolean isReturning = FailbackGuard.isReturning(shard, asked.partition());
    CollectionReadCheck[] check = new CollectionReadCheck[1];
    check[0] =
        new CollectionReadCheck(
            shard,
            pinned,
            isReturning ? ReadCheck.Purpose.READ_ALL_OWNERS : ReadCheck.Purpose.READ,
            shard.time().nanos() + shard.settings().requestTimeoutNanos(),
            asked,
            refusal -> {
              pinned.release();
              boolean missesStandIn = isReturning && !check[0].hasHeardAllOwners();
              onChecked(
                  from, replicas, refusal == null && missesStandIn ? AttemptResult.BUSY : refusal);
            });
    check[0].start();
  }

  private void onChecked(
      NodeName from, List<KeyReplicas> replicas, @Nullable AttemptResult unchecked) {
    Lock asked = Objects.requireNonNull(checking);
    checking = null;
    if (isClosed) {
      return;
    }
    if (replicas.get(0).owners().epoch() != shard.ring().epochOf(asked.partition())) {
      // Also if the replicas have refused for that reason: any other refusal would make the
      // executor pass over this node, which still coordinates the key's other writes.
      shard.send(from, AttemptResult.BUSY.toRefusal(asked.id()));
    } else if (unchecked != null) {
      shard.send(from, unchecked.toRefusal(asked.id()));
    } else {
      checkedArrivals = pin().arrivals();
      grant(
          asked,
          replicas,
          false,
          reply ->
              shard.send(
                  from, reply instanceof Granted granted ? withBlockedClients(granted) : reply));
    }
  }

  /** The executor asks for a snapshot of this replica alone, for the first time or again. */
  void onOpen(NodeName from, Lock asked) {
    grant(
        asked,
        List.of(KeyReplicas.of(shard.ring(), key)),
        from.equals(shard.self()),
        reply -> shard.send(from, reply));
  }

  /** The same for a snapshot that travels to another node in the reply to a claim. */
  void open(Lock asked, Consumer<Message.Reply> send) {
    grant(asked, List.of(KeyReplicas.of(shard.ring(), key)), false, send);
  }

  private void grant(
      Lock asked, List<KeyReplicas> replicas, boolean isShared, Consumer<Message.Reply> send) {
    // The snapshot may show staged rows, and nobody may see what a crash could still undo.
    answer(
        asked.id(),
        () -> granted(asked, replicas.get(0), isShared),
        reply -> {
          pin()
              .whenStored(List.of(key), KeyReplicas.durability(replicas), () -> send.accept(reply));
          if (whole != null) {
            unpin();
          }
        });
  }

  private Message.Reply granted(Lock asked, KeyReplicas replicas, boolean isShared) {
    if (whole != null) {
      return new Granted(
          asked.id(), whole.head(), whole.dot(), whole.spent(), whole.index(), whole.excerpt());
    }
    if (loan == null
        && replicas.keyspace().isStrict()
        && checkedArrivals != UNCHECKED
        && pin().arrivals() != checkedArrivals) {
      // While the disk was read, repair may have brought an element that the replica has removed.
      return AttemptResult.BUSY.toRefusal(asked.id());
    }
    if (loan == null) {
      takeSnapshot(asked, replicas);
    }
    StoredKey kept = pin().snapshot(snapshot);
    if (kept == null) {
      return AttemptResult.NOT_SERVING.toRefusal(asked.id());
    }
    Excerpt excerpt = Excerpt.EMPTY;
    if (!isShared) {
      excerpt = ExcerptReader.first(kept, shard.thresholds());
      if (excerpt.sizeBytes() > Math.max(maxValueBytes, SMALL_EXCERPT_BYTES)) {
        excerpt = new Excerpt(excerpt.pages(), List.of(), Excerpt.NO_RANGE);
      }
    } else if (kept.index().live() > 0 && kept instanceof SharedSnapshot shared) {
      Objects.requireNonNull(shard.locks().get(key)).share(shared);
    }
    ByteWriter index = new ByteWriter();
    kept.index().write(index);
    Row head = Objects.requireNonNull(kept.find(key, StoredKey.Use.READ)).row();
    Granted reply =
        new Granted(
            asked.id(),
            head,
            Objects.requireNonNull(loan).first(),
            pin().spent(),
            index.finish(),
            excerpt);
    if (kept.index().tree().size() == 0) {
      reply = reply.omittingValueOver(maxValueBytes);
      // With linked sites, the removal of a missing field fetches its tombstone.
      boolean mayFetch = kept.index().dead() > 0 && shard.ring().sites().isLinked();
      whole = mayFetch ? null : reply;
    }
    onResized.accept(
        whole == null
            ? head.sizeBytes() + PINNED_BYTES
            : whole.head().sizeBytes() + UNPINNED_BYTES);
    return reply;
  }

  private void takeSnapshot(Lock asked, KeyReplicas replicas) {
    ExecutionContext context =
        new ExecutionContext(
            new ExecutionContext.Coordinator(
                shard.dots(), shard.hybrid(), 0, Long.MAX_VALUE, shard.ring().clusterVersion()),
            asked.attempt().id(),
            shard.hybrid().expiry().nowMillis());
    StoredRow.Mint mint = new Draft(pin(), replicas.keyspace(), context).mint();
    StoredRow head = pin().find(key, StoredKey.Use.READ);
    if (head == null) {
      throw new CacheMiss();
    }
    snapshot = pin().snapshot(head);
    loan = new ActorLoan(shard, key, new Dot(mint.actor(), mint.counter()));
  }

  @Nullable ActorLoan loan() {
    return loan;
  }

  /** The executor asks for more of the snapshot. */
  void onFetch(NodeName from, Fetch asked) {
    pin().ageFetched();
    answer(
        asked.id(),
        () -> {
          StoredKey kept = pin().snapshot(snapshot);
          return kept == null
              ? AttemptResult.NOT_SERVING.toRefusal(asked.id())
              : new Fetched(
                  asked.id(), ExcerptReader.read(kept, asked.wanted(), shard.thresholds()));
        },
        reply -> shard.send(from, reply));
  }

  /** Makes a reply, again after each cache miss. */
  private void answer(long id, Supplier<Message.Reply> make, Consumer<Message.Reply> send) {
    if (isClosed) {
      return;
    }
    Message.Reply reply;
    try {
      reply = make.get();
    } catch (CacheMiss miss) {
      if (!pin().isCrowded()) {
        pin().whenResident(() -> answer(id, make, send));
        return;
      }
      pin().ageFetched();
      reply = AttemptResult.BUSY.toRefusal(id);
    }
    send.accept(reply);
  }

  /** The transaction has committed: its rows need not be kept apart from the snapshot. */
  void dropSnapshot() {
    if (held != null) {
      held.dropSnapshot(snapshot);
    }
  }

  /** The lock ends: all of the transaction's rows are here, or it has none. */
  void release() {
    if (!isClosed && loan != null) {
      loan.onReturned(this::pin);
    }
    close();
  }

  void close() {
    if (!isClosed) {
      isClosed = true;
      unpin();
    }
  }

  private Message.Reply withBlockedClients(Granted granted) {
    long sinceMicros = shard.awaitedSinceMicros(key);
    return sinceMicros == Long.MAX_VALUE ? granted : new GrantedAndAwaited(granted, sinceMicros);
  }
}
