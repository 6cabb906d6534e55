package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.lua.Meter;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.Objects;

/** Runs a script at the coordinator of its keys, and yields what {@link Interpreter#run} does. */
record ScriptUpdate(Engine engine, ScriptCall call, boolean isInTransaction)
    implements CommandUpdate.OfElements {
  private static final int CODE = 51;
  private static final Reply UNDECLARED =
      Reply.err(
          "a script in a transaction can use only the keys that it declares; nothing was written");

  static Opcode opcode(Engine engine) {
    return new Opcode(CODE, in -> new ScriptUpdate(engine, ScriptCall.read(in), in.readBoolean()));
  }

  /** A script without keys needs no coordinator. */
  UpdateResult runWithoutKeys(long nowMillis) {
    try (Meter meter = new Meter(0)) {
      return new Interpreter(engine, call, new ScriptKeys(List.of(), nowMillis, false), meter)
          .run();
    }
  }

  @Override
  public UpdateResult execute(WorkingSet keys) {
    ExecutionContext execution = keys.drafts().get(0).execution();
    List<Event> events = keys.events();
    ScriptKeys own =
        new ScriptKeys(
            isInTransaction && call.keyCount() == 0 ? List.of() : keys.drafts(),
            keys.nowMillis(),
            events != null);
    Meter meter = new Meter(execution.instructions());
    UpdateResult result;
    execution.mayAssume(true);
    try (meter) {
      result = new Interpreter(engine, call, own, meter).run();
    } finally {
      execution.mayAssume(false);
      execution.onInstructions(meter.instructions());
    }
    if (!(result instanceof UpdateResult.Evaluated)) {
      execution.abandon();
    } else if (execution.hasAssumed()) {
      throw new CacheMiss();
    } else if (events != null) {
      events.addAll(Objects.requireNonNull(own.events()));
    }
    return isInTransaction && result instanceof UpdateResult.Undeclared
        ? new UpdateResult.Aborted(UNDECLARED)
        : result;
  }

  @Override
  public Access access() {
    return call.isReadOnly() ? Access.QUERY : Access.READ_MODIFY_WRITE;
  }

  @Override
  public CommandUpdate inTransaction() {
    return new ScriptUpdate(engine, call, true);
  }

  @Override
  public int valueBytes() {
    return (int) Math.min(call.sizeBytes(), Integer.MAX_VALUE);
  }

  @Override
  public byte[] encode() {
    return call.write(opcode(engine).begin(valueBytes())).writeBoolean(isInTransaction).finish();
  }
}
