package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.request.Access;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs an {@link Action}. */
record CollectionUpdate(Invocation invocation, Action action, boolean isQuery)
    implements CommandUpdate {
  private static final int CODE = 60;
  private static final UpdateCode WRITTEN = opcode(name -> null);

  /**
   * @param parsers by the full names of commands; null for an unknown one
   */
  static UpdateCode opcode(Function<String, Action.@Nullable Parser> parsers) {
    return new UpdateCode(CODE, in -> read(in, parsers));
  }

  static CollectionUpdate read(ByteReader in, Function<String, Action.@Nullable Parser> parsers) {
    Invocation invocation = Invocation.read(in);
    return new CollectionUpdate(
        invocation, actionOf(invocation, parsers.apply(invocation.name())), in.readBoolean());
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
  public UpdateResult execute(WorkingSet keys) {
    return run(new Step(invocation, keys), keys);
  }

  @Override
  public UpdateResult executeUnlessPaged(WorkingSet keys) {
    return run(new Step(invocation, keys).forOnePage(), keys);
  }

  private UpdateResult run(Step step, WorkingSet keys) {
    UpdateResult result = action.runIn(step);
    return isQuery && !(result instanceof UpdateResult.Unmet)
        ? new UpdateResult.WithKeys(result, missing(keys.drafts()))
        : result;
  }

  @Override
  public Traits traits() {
    Access ofWrite = action.isOverwrite() ? Access.ELEMENT_OVERWRITE : Access.READ_MODIFY_WRITE;
    return Traits.of(isQuery ? Access.QUERY : ofWrite)
        .with(Trait.USES_ELEMENTS)
        .with(Trait.USES_UNDECLARED_KEYS, action.usesUndeclaredKeys());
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

  /** The same command on the same keys, with other words. */
  CollectionUpdate withWords(byte[][] argv, Action.Parser parser) {
    return with(invocation.withWords(argv), parser);
  }

  CollectionUpdate with(Invocation next, Action.Parser parser) {
    return new CollectionUpdate(next, actionOf(next, parser), isQuery);
  }

  @Override
  public int valueBytes() {
    return invocation.sizeBytes();
  }

  @Override
  public byte[] encode() {
    return write(WRITTEN.begin(invocation.sizeBytes())).finish();
  }

  ByteWriter write(ByteWriter out) {
    return invocation.write(out).writeBoolean(isQuery);
  }

  @Override
  public int place() {
    return QueryRequest.ANY_OWNER;
  }
}
