package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.function.LongFunction;

/**
 * Runs a query again on a snapshot, for one page of its {@link Listing}. It may be repeated.
 *
 * @param from how many replies come before the page; {@link #END} drops the snapshot
 */
record PageUpdate(CollectionUpdate query, Snapshot snapshot, long from) implements CommandUpdate {
  static final UpdateCode OPCODE =
      new UpdateCode(
          70,
          (in, updates) ->
              new PageUpdate(
                  (CollectionUpdate) updates.decode(in.readBytes()),
                  Snapshot.decode(in.readBytes()),
                  in.readLong()));

  private static final long END = -1;

  private static final Reply GONE =
      Reply.err(
          "the snapshot is gone: the reply was taken too slowly, or the key has moved or changed too much meanwhile");

  /** What fetches the pages that a query has announced. */
  static Plan.Pages plan(List<Key> keys, CollectionUpdate query, UpdateResult.Paged listed) {
    Snapshot snapshot = Snapshot.decode(listed.snapshot());
    LongFunction<Plan.Single> page =
        from -> new Plan.Write(keys, new PageUpdate(query, snapshot, from), null, 0);
    return new Plan.Pages(listed.empty(), listed.count(), page, page.apply(END));
  }

  @Override
  public UpdateResult execute(WorkingSet keys) {
    if (from == END) {
      snapshot.drop(keys.drafts());
      return new UpdateResult.Done(Reply.OK);
    }
    List<Draft> kept = snapshot.open(keys.drafts());
    return kept == null
        ? new UpdateResult.Done(GONE)
        : query
            .action()
            .runIn(
                new Step(
                        query.invocation(),
                        WorkingSet.ofDrafts(kept, snapshot.takenMillis(), false))
                    .forPage(from));
  }

  @Override
  public Traits traits() {
    return Traits.QUERY.with(Trait.USES_ELEMENTS).with(Trait.READS_SNAPSHOT);
  }

  @Override
  public int place() {
    return snapshot.place();
  }

  @Override
  public byte[] encode() {
    return OPCODE
        .begin(query.valueBytes())
        .writeBytes(query.encode())
        .writeBytes(snapshot.encode())
        .writeLong(from)
        .finish();
  }
}
