package io.cartwheel.cluster.coordinate.transaction;

import io.cartwheel.cluster.coordinate.transaction.commit.Fences;
import io.cartwheel.cluster.coordinate.transaction.commit.Witness;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorShard;
import io.cartwheel.cluster.coordinate.transaction.lock.LockManager;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.AskOutcome;
import io.cartwheel.cluster.message.TransactionMessages.ForgetRecord;
import io.cartwheel.cluster.message.TransactionMessages.Inquire;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.message.TransactionMessages.Wound;
import io.cartwheel.cluster.message.VoteMessages;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.ShardService;

/**
 * Hands the messages of transactions to one shard's executor, lock manager or witness. On its loop
 * only.
 */
record TransactionShard(ExecutorShard executor, LockManager locks, Witness witness, Fences fences)
    implements ShardService {
  @Override
  public boolean onMessage(NodeName from, Message message) {
    if (message instanceof Message.TransactionRequest request) {
      locks.onRequest(from, request);
    } else if (message instanceof ForgetRecord told) {
      witness.onForget(told.attemptId());
    } else if (message instanceof AskOutcome asked) {
      witness.onAskOutcome(from, asked);
    } else if (message instanceof Inquire asked && asked.fences()) {
      witness.onInquire(from, asked);
    } else if (message instanceof Inquire asked
        && asked.attempt().isStrict()
        && !executor.strict().vouchesFor(asked.attemptId())) {
      executor.shard().send(from, new VoteMessages.Abstention(asked.id()));
    } else if (message instanceof Inquire asked) {
      executor
          .shard()
          .send(from, new Verdict(asked.id(), executor.active().containsKey(asked.attemptId())));
    } else if (message instanceof Wound told) {
      executor.active().getOrDefault(told.attemptId(), () -> {}).run();
    } else {
      return false;
    }
    return true;
  }
}
