package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Occasion;
import io.cartwheel.cluster.collection.tree.NotAtHand;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.command.update.ReplyBytes;
import io.cartwheel.resp.lua.Meter;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs a script at the coordinator of its keys, and answers as {@link Interpreter#run} does. */
record ScriptUpdate(Engine engine, ScriptCall call, boolean isInTransaction)
    implements CommandUpdate.OfElements {
  private static final int CODE = 51;
  private static final Reply UNDECLARED =
      Reply.err(
          "a script in a transaction can use only the keys that it declares; nothing was written");

  static Opcode opcode(Engine engine) {
    return new Opcode(CODE, in -> new ScriptUpdate(engine, ScriptCall.read(in), in.u8() != 0));
  }

  /** A script without keys needs no coordinator. */
  Reply runWithoutKeys(long nowMillis) {
    try (Meter meter = new Meter(0)) {
      return new Interpreter(engine, call, new ScriptKeys(List.of(), null, nowMillis), meter).run();
    }
  }

  @Override
  public byte[] run(List<Draft> drafts, @Nullable List<Event> events) {
    Occasion occasion = drafts.get(0).occasion();
    ScriptKeys keys =
        new ScriptKeys(
            isInTransaction && call.keyCount() == 0 ? List.of() : drafts,
            events,
            occasion.nowMillis());
    Meter meter = new Meter(occasion.instructions());
    Reply outcome;
    occasion.mayAssume(true);
    try (meter) {
      outcome = new Interpreter(engine, call, keys, meter).run();
    } finally {
      occasion.mayAssume(false);
      occasion.onInstructions(meter.instructions());
    }
    if (!(outcome instanceof Reply.Array)) {
      occasion.abandon();
    } else if (occasion.hasAssumed()) {
      throw new NotAtHand();
    }
    return ReplyBytes.encode(
        isInTransaction && outcome instanceof Reply.Set ? UNDECLARED : outcome);
  }

  @Override
  public boolean isQuery() {
    return call.isReadOnly();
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
    return call.write(opcode(engine).begin(valueBytes())).u8(isInTransaction ? 1 : 0).toBytes();
  }
}
