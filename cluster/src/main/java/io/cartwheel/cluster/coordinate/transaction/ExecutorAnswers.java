package io.cartwheel.cluster.coordinate.transaction;

import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorShard;
import io.cartwheel.cluster.message.TransactionMessages.Inquire;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.message.TransactionMessages.Wound;
import io.cartwheel.cluster.message.VoteMessages;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Handlers;
import io.cartwheel.cluster.shard.ShardService;
import org.jspecify.annotations.NullMarked;

/** Takes what owners and witnesses ask of one shard's attempts. On its loop only. */
@NullMarked
record ExecutorAnswers(ExecutorShard executor) implements ShardService {
  @Override
  public void register(Handlers handlers) {
    handlers.on(Inquire.class, this::onInquire);
    handlers.on(
        Wound.class, (_, told) -> executor.active().getOrDefault(told.attemptId(), () -> {}).run());
  }

  private void onInquire(NodeName from, Inquire asked) {
    if (asked.attempt().isStrict() && !executor.strict().vouchesFor(asked.attemptId())) {
      executor.shard().send(from, new VoteMessages.Abstention(asked.id()));
    } else {
      executor
          .shard()
          .send(from, new Verdict(asked.id(), executor.active().containsKey(asked.attemptId())));
    }
  }
}
