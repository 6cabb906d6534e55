package io.cartwheel.resp.command.bloom;

import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.resp.bloom.ItemHash;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adds items to a filter, or looks them up. Many items take several steps. */
final class ItemAction implements Action {
  private final byte[][] argv;

  /** Null for a look-up. */
  private final @Nullable FilterOptions options;

  private final boolean answersArray;

  private ItemAction(byte[][] argv, @Nullable FilterOptions options, boolean answersArray) {
    this.argv = argv;
    this.options = options;
    this.answersArray = answersArray;
  }

  static Action add(byte[][] argv) {
    return new ItemAction(argv, FilterOptions.DEFAULT, false);
  }

  static Action addAll(byte[][] argv) {
    return new ItemAction(argv, FilterOptions.DEFAULT, true);
  }

  static Action insert(byte[][] argv) throws ReplyException {
    return new ItemAction(argv, FilterOptions.ofInsert(argv), true);
  }

  static Action lookUp(byte[][] argv) {
    return new ItemAction(argv, null, false);
  }

  static Action lookUpAll(byte[][] argv) {
    return new ItemAction(argv, null, true);
  }

  @Override
  public int firstItem() {
    return options == null ? 2 : options.firstItem();
  }

  @Override
  public Reply run(Step step) throws ReplyException {
    List<byte[]> items = Arrays.asList(argv).subList(firstItem(), argv.length);
    if (options == null && StoredFilter.hasOtherType(step)) {
      return replyOf(Collections.nCopies(items.size(), Reply.FALSE));
    }
    StoredFilter filter = StoredFilter.of(step);
    if (options != null && !filter.exists()) {
      if (!options.creates()) {
        return StoredFilter.NOT_FOUND;
      }
      filter.create(options.emptyFilter());
    }
    List<Reply> replies = answer(filter, items, StoredFilter.blocksPerStep(step));
    if (options != null && replies.contains(Reply.TRUE)) {
      filter.flush();
      step.tell(0, KeyEvent.BLOOM_ADD);
    }
    boolean isDone =
        replies.size() == items.size() || replies.get(replies.size() - 1) instanceof Reply.Error;
    return isDone ? replyOf(replies) : step.goOn(replyOf(replies), without(replies.size()));
  }

  /** The replies for as many items as one step takes. They end with the first error. */
  private List<Reply> answer(StoredFilter filter, List<byte[]> items, long maxBlocks) {
    List<Reply> replies = new ArrayList<>();
    try {
      // Each probe reads or writes one block at most, and a step has room for two slices.
      while (replies.size() < items.size() && filter.probes() / 2 < maxBlocks) {
        ItemHash item = ItemHash.of(items.get(replies.size()));
        boolean answer = options == null ? filter.contains(item) : filter.add(item);
        replies.add(answer ? Reply.TRUE : Reply.FALSE);
      }
    } catch (ReplyException full) {
      replies.add(full.reply());
    } catch (CacheMiss miss) {
      // Otherwise the command would start again for each block that is on the disk only.
      filter.prefetch(items.subList(replies.size(), items.size()), maxBlocks);
      throw miss;
    }
    return replies;
  }

  private Reply replyOf(List<Reply> replies) {
    return answersArray ? new Reply.Array(replies) : replies.get(0);
  }

  /** The command's words without its first items. */
  private byte[][] without(int count) {
    byte[][] rest = Arrays.copyOf(argv, argv.length - count);
    System.arraycopy(argv, firstItem() + count, rest, firstItem(), rest.length - firstItem());
    return rest;
  }
}
