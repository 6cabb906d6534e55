package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.plan.AtomicExecutor;
import io.cartwheel.resp.command.plan.AtomicStep;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Carries out the plan of one command that a script has called. */
final class ScriptExecutor extends AtomicExecutor {
  private static final Reply ALONE_ONLY =
      Reply.err("not possible in a script: CONTEXT with a token, R, W, and what needs more steps");

  private final ScriptKeys data;
  private final List<Key> keys = new ArrayList<>(2);

  private ScriptExecutor(ScriptKeys data) {
    this.data = data;
  }

  static Reply run(Plan plan, ScriptKeys data) {
    return new ScriptExecutor(data).add(plan).get();
  }

  @Override
  protected LongSupplier instant() {
    return data::nowMillis;
  }

  @Override
  protected int indexOf(Key key) {
    keys.add(key);
    return keys.size() - 1;
  }

  /** Its keys are those that were indexed since the step before. */
  @Override
  protected Supplier<UpdateResult> addStep(AtomicStep step) {
    UpdateResult result = data.execute(List.copyOf(keys), step.update());
    keys.clear();
    return () -> result;
  }

  @Override
  protected boolean accepts(Plan.Write write) {
    return write.w() == 0;
  }

  @Override
  protected Reply unsupported() {
    return ALONE_ONLY;
  }

  @Override
  protected Reply show(Plan.Read read, Reading reading) {
    Reply reply = read.view().of(read.key(), reading);
    // A script would take the array of concurrent values for a value, and cannot resolve them.
    return reading.isConflict() && reply instanceof Reply.Array
        ? KeyUpdate.conflict(reading.live().size())
        : reply;
  }
}
