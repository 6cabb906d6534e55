package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;

/**
 * Reads how many elements a blocking pop would find in one key, at any owner and without taking a
 * place in the key's line. A key of another type counts as one, so that the pop reports it.
 *
 * @param isList whether the pop wants a list; else a sorted set
 * @param place as for a query; of no use to the node that executes it
 */
record PeekUpdate(boolean isList, int place) implements CommandUpdate {
  static final UpdateCode OPCODE =
      new UpdateCode(235, in -> new PeekUpdate(in.readBoolean(), QueryRequest.ANY_OWNER));

  @Override
  public UpdateResult execute(WorkingSet keys) {
    Draft key = keys.drafts().get(0);
    ElementKind kind = isList ? ElementKind.ITEM : ElementKind.SCORE;
    long others = key.type() == Draft.NONE ? 0 : 1;
    return new UpdateResult.Done(
        Reply.integer(key.type() == kind.type() ? key.elements(kind).size() : others));
  }

  @Override
  public Traits traits() {
    return Traits.QUERY.with(Trait.USES_ELEMENTS);
  }

  @Override
  public byte[] encode() {
    return OPCODE.begin(1).writeBoolean(isList).finish();
  }
}
