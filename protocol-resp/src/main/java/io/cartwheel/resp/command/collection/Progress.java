package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command at the client's node, from its first step to its reply. Most have only one. For one
 * thread at a time.
 */
final class Progress implements Plan.Sequel {
  /** Who has taken so much out of a collection gets no more: it is all held until the end. */
  private static final long MAX_ITEM_BYTES = 32 << 20;

  /** What an item takes on the heap besides its bytes. */
  private static final int ITEM_OVERHEAD_BYTES = 40;

  private final List<Key> keys;
  private final CollectionUpdate whole;
  private final Action.Parser parser;
  private final Iterator<byte[][]> slices;
  private final List<Reply> items = new ArrayList<>(0);

  /** What the latest step that was not the last has answered. */
  private @Nullable Reply latest;

  private long sum;
  private long itemBytes;

  /**
   * @param slices as {@link Slices#of}
   */
  Progress(List<Key> keys, CollectionUpdate whole, Action.Parser parser, List<byte[][]> slices) {
    this.keys = keys;
    this.whole = whole;
    this.parser = parser;
    this.slices = slices.iterator();
  }

  /** To be carried out once. */
  Plan.Steps plan() {
    Plan.Write atOnce = new Plan.Write(keys, whole, null, 0);
    return new Plan.Steps(slices.hasNext() ? stepOf(slices.next()) : atOnce, this, atOnce);
  }

  private Plan.Write stepOf(byte[][] argv) {
    return new Plan.Write(keys, whole.withWords(argv, parser), null, 0);
  }

  @Override
  public @Nullable Plan after(UpdateResult result) {
    if (result instanceof UpdateResult.Paged paged) {
      return PageUpdate.plan(keys, whole, paged);
    } else if (result instanceof UpdateResult.Partial partial) {
      return goOn(partial.soFar(), partial.argv());
    }
    Reply reply = result.reply();
    if (reply instanceof Reply.Error error) {
      boolean hasOnlySearched = whole.isQuery() || latest == Reply.NULL;
      return latest == null || hasOnlySearched ? null : Plan.answering(failed(error, result));
    } else if (slices.hasNext() && !endsWithError(reply)) {
      return goOn(reply, slices.next());
    } else if (latest == null) {
      return null;
    }
    add(reply);
    return Plan.answering(
        !items.isEmpty() ? allItems() : reply instanceof Reply.Int ? Reply.integer(sum) : reply);
  }

  /** Whether the reply is worthless unless it is complete; see {@link Action#firstItem}. */
  private boolean answersEachItem() {
    return whole.action().firstItem() > 0;
  }

  private static boolean endsWithError(Reply reply) {
    List<Reply> all = itemsOf(reply);
    return !all.isEmpty() && all.get(all.size() - 1) instanceof Reply.Error;
  }

  private Plan goOn(Reply soFar, byte[][] argv) {
    latest = soFar;
    add(soFar);
    return itemBytes > MAX_ITEM_BYTES && !answersEachItem()
        ? Plan.answering(whole.isQuery() ? Failures.reply(new Failure.TooLarge()) : allItems())
        : new Plan.Steps(stepOf(argv), this);
  }

  private void add(Reply reply) {
    if (reply instanceof Reply.Int number) {
      sum = number.value() + (Slices.answersLength(whole.invocation().name()) ? 0 : sum);
    }
    items.addAll(itemsOf(reply));
    itemBytes += bytesOf(reply);
  }

  /**
   * What has been taken out would be lost with an error; but who may have lost some must be told.
   */
  private Reply failed(Reply.Error error, UpdateResult result) {
    boolean mayTakeEffect =
        result instanceof UpdateResult.Failed failed
            && failed.failure() instanceof Failure.NoQuorum none
            && none.mayTakeEffect();
    return items.isEmpty() || mayTakeEffect || answersEachItem()
        ? Failures.afterSteps(error)
        : allItems();
  }

  private Reply allItems() {
    return latest instanceof Reply.Set ? new Reply.Set(items) : new Reply.Array(items);
  }

  private static List<Reply> itemsOf(Reply reply) {
    return reply instanceof Reply.Array array
        ? array.items()
        : reply instanceof Reply.Set set ? set.items() : List.of();
  }

  private static long bytesOf(Reply reply) {
    return ITEM_OVERHEAD_BYTES
        + (reply instanceof Reply.Bulk bulk
            ? bulk.bytes().length
            : itemsOf(reply).stream().mapToLong(Progress::bytesOf).sum());
  }
}
