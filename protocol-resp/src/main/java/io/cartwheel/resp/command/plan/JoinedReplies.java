package io.cartwheel.resp.command.plan;

import io.cartwheel.cluster.threshold.Threshold;
import io.cartwheel.resp.command.plan.Plan.Join;
import io.cartwheel.resp.protocol.Reply;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Carries out the parts of a {@link Plan.Each}, some at a time, and makes one reply of theirs. */
final class JoinedReplies {
  /** An array begins with a few items: nobody knows yet how large they are. */
  private static final int FIRST_ITEMS = 4;

  private final BiConsumer<Plan.Single, Consumer<Reply>> runPart;
  private final Plan.Each each;
  private final Recipient to;
  private final Threshold maxGatheredBytes;
  private final Reply[] replies;
  private final AtomicLong gatheredBytes = new AtomicLong();

  /**
   * @param runPart begins a part, and hands over its reply
   * @param maxGatheredBytes the recipient takes the values of a larger array one after another
   */
  JoinedReplies(
      BiConsumer<Plan.Single, Consumer<Reply>> runPart,
      Plan.Each each,
      Recipient to,
      Threshold maxGatheredBytes) {
    this.runPart = runPart;
    this.each = each;
    this.to = to;
    this.maxGatheredBytes = maxGatheredBytes;
    this.replies = new Reply[each.parts().size()];
  }

  void run() {
    int all = replies.length;
    int first = each.join() == Join.ARRAY ? Math.min(FIRST_ITEMS, all) : all;
    run(0, first, () -> run(first, all, this::answer));
  }

  private void run(int from, int end, Runnable done) {
    Fanout.run(end - from, Plan.Each.AT_ONCE, (index, ended) -> begin(from + index, ended), done);
  }

  private void begin(int index, Runnable ended) {
    if (isTooLarge()) {
      ended.run();
      return;
    }
    runPart.accept(
        each.parts().get(index),
        reply -> {
          replies[index] = kept(reply);
          ended.run();
        });
  }

  private boolean isTooLarge() {
    return maxGatheredBytes.isExceededBy(gatheredBytes.get());
  }

  /** Large values that are not gathered after all must not pile up here. */
  private Reply kept(Reply reply) {
    boolean fits =
        each.join() != Join.ARRAY
            || !maxGatheredBytes.isExceededBy(gatheredBytes.addAndGet(valueBytes(reply)));
    return fits || reply instanceof Reply.Error ? reply : Reply.NULL;
  }

  private static long valueBytes(Reply reply) {
    if (reply instanceof Reply.Bulk bulk) {
      return bulk.bytes().length;
    }
    return reply instanceof Reply.Array array
        ? array.items().stream().mapToLong(JoinedReplies::valueBytes).sum()
        : 0;
  }

  private void answer() {
    Reply reply = each.join(replies);
    if (isTooLarge() && !(reply instanceof Reply.Error)) {
      to.acceptArray(each.parts());
    } else {
      to.accept(reply);
    }
  }
}
