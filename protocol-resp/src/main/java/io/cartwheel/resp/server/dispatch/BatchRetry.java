package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.request.Failure;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.protocol.Reply;

/** The retry of an overwrite whose batch has ended in doubt. Several commands may share it. */
final class BatchRetry {
  private final Plan plan;
  private final Failure.NoQuorum doubt;
  private boolean isSent;
  private Reply outcome;

  BatchRetry(Plan plan, Failure.NoQuorum doubt) {
    this.plan = plan;
    this.doubt = doubt;
    this.outcome = Failures.reply(doubt);
  }

  /** The first command that shares this retry sends it, and the others repeat its reply. */
  Plan nextPlan() {
    if (isSent) {
      return new Plan.Local(() -> outcome);
    }
    isSent = true;
    return plan.mapWrites(write -> write.asRetryOf(doubt.executedTime()));
  }

  /** Returns the client's reply: after any error, the first attempt may still take effect. */
  Reply onReply(Reply reply) {
    if (!(reply instanceof Reply.Error)) {
      outcome = reply;
    }
    return outcome;
  }
}
