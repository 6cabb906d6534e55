package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.command.update.ReplyBytes;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs a query again on a snapshot, for one page of its {@link Listing}. It may be repeated.
 *
 * @param from how many replies come before the page; {@link #END} drops the snapshot
 */
record PageUpdate(CollectionUpdate query, Snapshot snapshot, long from)
    implements CommandUpdate.OfElements {
  static final Opcode OPCODE =
      new Opcode(
          70,
          in ->
              new PageUpdate(
                  (CollectionUpdate) in.update(), Snapshot.decode(in.bytes()), in.i64()));

  private static final long END = -1;

  private static final Reply GONE =
      Reply.err(
          "the snapshot is gone: the reply was taken too slowly, or the key has moved or changed too much meanwhile");

  /** What fetches the pages that a query has announced. */
  static Plan.Pages plan(List<Key> keys, CollectionUpdate query, Unfinished.Listed listed) {
    LongFunction<Plan.Single> page =
        from -> new Plan.Write(keys, new PageUpdate(query, listed.snapshot(), from), null, 0);
    return new Plan.Pages(listed.empty(), listed.count(), page, page.apply(END));
  }

  @Override
  public byte[] run(List<Draft> keys, @Nullable List<Event> events) {
    if (from == END) {
      snapshot.drop(keys);
      return ReplyBytes.encode(Reply.OK);
    }
    List<Draft> kept = snapshot.open(keys);
    try {
      return ReplyBytes.encode(
          kept == null
              ? GONE
              : query.action().run(new Step(query.invocation(), kept, null).forPage(from)));
    } catch (ReplyException refused) {
      return ReplyBytes.encode(refused.reply());
    }
  }

  @Override
  public boolean isQuery() {
    return true;
  }

  @Override
  public int place() {
    return snapshot.place();
  }

  @Override
  public byte[] encode() {
    return OPCODE
        .begin(query.valueBytes())
        .bytes(query.encode())
        .bytes(snapshot.encode())
        .i64(from)
        .toBytes();
  }
}
