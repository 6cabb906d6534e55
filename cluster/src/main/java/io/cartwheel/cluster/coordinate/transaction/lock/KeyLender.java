package io.cartwheel.cluster.coordinate.transaction.lock;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackBase;
import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.message.FetchMessages.Content;
import io.cartwheel.cluster.message.FetchMessages.PackedRows;
import io.cartwheel.cluster.message.FetchMessages.PlainRow;
import io.cartwheel.cluster.message.FetchMessages.Snapshot;
import io.cartwheel.cluster.message.TransactionMessages.Granted;
import io.cartwheel.cluster.message.TransactionMessages.Lock;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Puts a locked key into the reply to its claim, and lends its actor. A small key in the row cache
 * stays closed; any other gets a {@link Grant}. A repeated claim gets the same loan, because the
 * executor may use either reply, and only one actor is retired if the lock breaks. On the shard's
 * loop only.
 *
 * @param maxValueBytes of a longer string, only the length is sent
 */
@NullMarked
record KeyLender(ClaimRequest.Ports ports, Lock asked, long maxValueBytes, ReplySpace space) {
  /**
   * @param head committed, with a mint only if the actor may go on
   */
  void lend(StoredRow head, Consumer<Content> done) {
    Holders holders = ports.holders();
    RequestId attempt = asked.attempt().id();
    if (!holders.holds(attempt, asked.partition(), asked.key())) {
      done.accept(Content.NONE);
      return;
    }
    if (holders.findGrant(attempt, asked.partition(), asked.key()) != null) {
      lendSnapshot(done);
      return;
    }
    ActorLoan earlier = holders.findLoan(attempt, asked.partition(), asked.key());
    PackBase small = ports.reads().peek(asked.key());
    if (small != null) {
      Dot dot = earlier != null ? earlier.first() : nextDot(head);
      holders.lend(attempt, asked.partition(), asked.key(), dot);
      done.accept(space.admit(contentOf(small, dot)));
    } else if (earlier == null) {
      lendSnapshot(done);
    } else {
      done.accept(Content.NONE);
    }
  }

  private Dot nextDot(StoredRow head) {
    StoredRow.Mint next = ports.shard().dots().next(head.mint(), head.row().context());
    return new Dot(next.actor(), next.counter());
  }

  private Content contentOf(PackBase small, Dot dot) {
    Pack pack = small.pack();
    if (!PackRecord.isOfPack(small.fingerprint())) {
      Row row = pack.head().row();
      return new PlainRow(
          dot, row.sizeBytes() > maxValueBytes ? row.omittingValueOver(maxValueBytes) : row);
    }
    StoredRow withoutMint = new StoredRow(pack.head().row(), null);
    return new PackedRows(dot, PackRecord.of(new Pack(withoutMint, pack.entries())).bytes());
  }

  private void lendSnapshot(Consumer<Content> done) {
    // Counting the open key limits how many one message can open.
    if (!space.tryTake(Grant.PINNED_BYTES)) {
      done.accept(Content.NONE);
      return;
    }
    Grant grant = ports.holders().grant(asked.attempt().id(), asked.partition(), asked.key());
    grant.omitValueOver(maxValueBytes);
    grant.open(
        asked,
        reply ->
            done.accept(
                reply instanceof Granted granted
                    ? space.admit(new Snapshot(granted))
                    : Content.NONE));
  }
}
