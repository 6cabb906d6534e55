package io.cartwheel.resp.server.dispatch;

import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.Plans;
import io.cartwheel.resp.command.transaction.BatchBuilder;
import io.cartwheel.resp.server.dispatch.Authorization.Stage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command of a {@link ConnectionBatch}.
 *
 * @param plans its own plan, or those of the commands of an EXEC
 * @param supply as {@link Plan.Waiting#supply}; null unless the command may block
 */
record BatchMember(PendingCall call, List<Plan> plans, Plan.@Nullable Write supply) {
  /** Null if the command has to run alone. */
  static @Nullable BatchMember of(PendingCall call) {
    List<Plan> plans = new ArrayList<>(1);
    for (ParsedCommand command : call.isExec() ? call.queued() : List.<ParsedCommand>of(call)) {
      Plan plan = command.preparePlan(call.isExec() ? Stage.EXECUTING : Stage.ALONE);
      if (plan == null || !Plans.fitsBatch(plan, !command.keys().isEmpty())) {
        return null;
      }
      plans.add(plan);
    }
    if (call.mayBlock() && plans.get(0) instanceof Plan.Waiting waiting) {
      return waiting.supply() == null ? null : new BatchMember(call, plans, waiting.supply());
    }
    return new BatchMember(call, plans, null);
  }

  /** Null unless the command is a script that is known to need a transaction. */
  Plan.@Nullable Script longScript() {
    return !call.isExec() && plans.get(0) instanceof Plan.Script script && script.asStep() == null
        ? script
        : null;
  }

  /** Adds the command's steps. */
  BatchBuilder.Part addTo(BatchBuilder builder) {
    if (call.isExec()) {
      return builder.addTransaction(plans);
    }
    return call.isRead() ? builder.addRead(plans.get(0)) : builder.addPlain(plans.get(0));
  }
}
