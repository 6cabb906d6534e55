package io.cartwheel.cluster.coordinate.transaction;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.transaction.commit.Fences;
import io.cartwheel.cluster.coordinate.transaction.commit.Witness;
import io.cartwheel.cluster.coordinate.transaction.lock.LockManager;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.AskOutcome;
import io.cartwheel.cluster.message.TransactionMessages.ForgetRecord;
import io.cartwheel.cluster.message.TransactionMessages.Inquire;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Handlers;
import io.cartwheel.cluster.shard.ShardService;
import org.jspecify.annotations.NullMarked;

/** Hands the messages of transactions to one shard's lock manager or witness. On its loop only. */
@NullMarked
record ParticipantShard(RequestShard shard, LockManager locks, Witness witness, Fences fences)
    implements ShardService {
  @Override
  public void register(Handlers handlers) {
    handlers.on(Message.TransactionRequest.class, locks::onRequest);
    handlers.on(ForgetRecord.class, (_, told) -> witness.onForget(told.attemptId()));
    handlers.on(AskOutcome.class, witness::onAskOutcome);
    handlers.guard(Inquire.class, this::onInquire);
  }

  private void onInquire(NodeName from, Inquire asked, Handlers.Handler<Inquire> executor) {
    if (asked.fences()) {
      witness.onInquire(from, asked);
    } else {
      executor.onMessage(from, asked);
    }
  }
}
