package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.request.Failure;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.Plans;
import io.cartwheel.resp.protocol.Reply;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** How a call runs that stays out of batches: as usual, not at all, as a retry, or again. */
final class SoloRun {
  /** The call runs by its own plan. */
  static final SoloRun USUAL = new SoloRun(null, null, null);

  private final @Nullable Plan retry;
  private final @Nullable Plan repetition;
  private boolean isRetrySent;

  /** The client's reply: an error until a retry succeeds. */
  private @Nullable Reply outcome;

  private SoloRun(@Nullable Plan retry, @Nullable Plan repetition, @Nullable Reply outcome) {
    this.retry = retry;
    this.repetition = repetition;
    this.outcome = outcome;
  }

  /** The call gets this error when its turn comes. */
  static SoloRun refusal(Reply error) {
    return new SoloRun(null, null, error);
  }

  /** The call runs again by this plan if its reply does not fit the clients' memory. */
  static SoloRun repetition(Plan plan) {
    return new SoloRun(null, plan, null);
  }

  /**
   * Repeats an overwrite whose batch has ended in doubt. Several calls may share the retry: the
   * first sends it, and the others repeat its reply.
   */
  static SoloRun retry(Plan plan, Failure.NoQuorum doubt) {
    return new SoloRun(
        Plans.mapWrites(plan, write -> write.asRetryOf(doubt.executedTime())),
        null,
        Failures.reply(doubt));
  }

  /** The calls keep the error of their batch, unless the retry has been sent. */
  void cancelRetry() {
    if (retry != null) {
      isRetrySent = true;
    }
  }

  boolean isRefusal() {
    return retry == null && outcome != null;
  }

  boolean isRepetition() {
    return repetition != null;
  }

  /** Null if the call makes its own plan. */
  @Nullable Plan nextPlan() {
    if (retry != null && !isRetrySent) {
      isRetrySent = true;
      return retry;
    }
    return outcome == null ? repetition : new Plan.Local(() -> Objects.requireNonNull(outcome));
  }

  /** Returns the client's reply. After any error of a retry, the batch may still take effect. */
  Reply onReply(Reply reply) {
    if (retry != null && !(reply instanceof Reply.Error)) {
      outcome = reply;
    }
    return outcome == null ? reply : outcome;
  }
}
