package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.FieldReader;
import io.cartwheel.resp.command.update.FieldWriter;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.command.update.ReplyBytes;
import io.cartwheel.resp.protocol.Reply;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs an {@link Action}. */
record CollectionUpdate(Invocation invocation, Action action, boolean isQuery)
    implements CommandUpdate.OfElements {
  private static final int CODE = 60;
  private static final Opcode WRITTEN = opcode(name -> null);

  /**
   * @param parsers by the full names of commands; null for an unknown one
   */
  static Opcode opcode(Function<String, Action.@Nullable Parser> parsers) {
    return new Opcode(CODE, in -> read(in, parsers));
  }

  static CollectionUpdate read(FieldReader in, Function<String, Action.@Nullable Parser> parsers) {
    Invocation invocation = Invocation.read(in);
    return new CollectionUpdate(
        invocation, actionOf(invocation, parsers.apply(invocation.name())), in.u8() != 0);
  }

  private static Action actionOf(Invocation invocation, Action.@Nullable Parser parser) {
    try {
      return parser != null
          ? parser.parse(invocation.argv())
          : step ->
              Reply.err(
                  "the coordinator of this key does not know "
                      + invocation.name()
                      + "; upgrade its node");
    } catch (ReplyException wrong) {
      return step -> wrong.reply();
    }
  }

  @Override
  public byte[] run(List<Draft> keys, @Nullable List<Event> events) {
    byte[] encoded = ReplyBytes.encode(reply(new Step(invocation, keys, events)));
    return isQuery ? ReplyBytes.withMissed(missing(keys), encoded) : encoded;
  }

  Reply reply(Step step) {
    Reply reply;
    try {
      reply = action.run(step);
    } catch (ReplyException refused) {
      reply = refused.reply();
    }
    step.end();
    return reply;
  }

  private static BitSet missing(List<Draft> keys) {
    BitSet missing = new BitSet(0);
    for (int k = 0; k < keys.size(); k++) {
      missing.set(k, keys.get(k).type() == Draft.NONE);
    }
    return missing;
  }

  @Override
  public CommandUpdate inTransaction() {
    return new CollectionUpdate(invocation.inTransaction(), action, isQuery);
  }

  /** As {@link Invocation#onKeys}. */
  CollectionUpdate onKeys(List<Integer> kept) {
    return new CollectionUpdate(invocation.onKeys(kept), action, isQuery);
  }

  /** The same command on the same keys, with other words. */
  CollectionUpdate withWords(byte[][] argv, Action.Parser parser) {
    Invocation next = invocation.withWords(argv);
    return new CollectionUpdate(next, actionOf(next, parser), isQuery);
  }

  @Override
  public int valueBytes() {
    return invocation.sizeBytes();
  }

  @Override
  public byte[] encode() {
    return write(WRITTEN.begin(invocation.sizeBytes())).toBytes();
  }

  FieldWriter write(FieldWriter out) {
    return invocation.write(out).u8(isQuery ? 1 : 0);
  }

  @Override
  public int place() {
    return QueryRequest.ANY_OWNER;
  }
}
