package io.cartwheel.resp.command.list;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.cluster.collection.Rewrite;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.Listing;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** The commands that find items by their indexes, of which a negative one counts from the tail. */
final class IndexActions {
  /** The ranks from one up to another, exclusive; if there are none, both are the list's length. */
  private record Range(long from, long to) {
    static Range of(long start, long stop, long size) {
      long from = Math.max(0, rank(start, size));
      long to = Math.min(size - 1, rank(stop, size)) + 1;
      return from < to ? new Range(from, to) : new Range(size, size);
    }
  }

  private IndexActions() {}

  static Action get(byte[][] argv) {
    return step -> {
      Elements items = step.elements(0, ElementKind.ITEM);
      Element item = items.size() == 0 ? null : find(items, argv[2]);
      return item == null ? Reply.NULL : Reply.bulk(item.value());
    };
  }

  static Action set(byte[][] argv) {
    return step -> {
      Elements items = step.elements(0, ElementKind.ITEM);
      if (items.size() == 0) {
        return Reply.err("no such key");
      }
      Element item = find(items, argv[2]);
      if (item == null) {
        return Reply.err("index out of range");
      }
      items.put(new Element(item.name(), argv[3]));
      RewriteNote.onItemWritten(step.key(0));
      step.tell(0, KeyEvent.LSET);
      return Reply.OK;
    };
  }

  static Action range(byte[][] argv) throws ReplyException {
    long start = Arguments.integer(argv[2]);
    long stop = Arguments.integer(argv[3]);
    return step -> {
      Ranking items = step.elements(0, ElementKind.ITEM).byName();
      Range range = Range.of(start, stop, items.size());
      return step.list(
          new Listing(
              items,
              range.from,
              range.to,
              false,
              Listing.Shape.ARRAY,
              1,
              (item, replies) -> replies.add(Reply.bulk(item.value()))));
    };
  }

  /**
   * Without locks, items go one by one even where none is kept: DEL might take some that were not
   * counted.
   */
  static Action.Removal trim(byte[][] argv) throws ReplyException {
    long start = Arguments.integer(argv[2]);
    long stop = Arguments.integer(argv[3]);
    return step -> {
      if (step.hasLostCollection(ElementKind.ITEM)) {
        return Reply.OK;
      }
      Elements items = step.elements(0, ElementKind.ITEM);
      if (items.size() == 0) {
        return Reply.OK;
      }
      Range kept = Range.of(start, stop, items.size());
      if (step.isPart()) {
        return ListSweep.trim(step, argv, kept.from, kept.to);
      } else if (step.isWhole()) {
        keepOnly(step, items, kept);
        return Reply.OK;
      }
      ListPortion portion = ListPortion.of(step, 0);
      ListPortion perEnd = new ListPortion(portion.items(), portion.bytes() / 2);
      List<Element> head = perEnd.at(End.LEFT, items, kept.from);
      List<Element> tail =
          perEnd.at(
              End.RIGHT, items, Math.min(items.size() - kept.to, portion.items() - head.size()));
      head.forEach(item -> items.remove(item.name()));
      tail.forEach(item -> items.remove(item.name()));
      step.tell(0, KeyEvent.LTRIM);
      if (items.size() == kept.to - kept.from) {
        return Reply.OK;
      }
      // Each index goes on counting from its own end, whatever is pushed at the other meanwhile.
      LongUnaryOperator shifted = index -> index < 0 ? index + tail.size() : index - head.size();
      boolean keepsNone = kept.from == kept.to;
      long nextStart = keepsNone ? 1 : shifted.applyAsLong(start);
      long nextStop = keepsNone ? 0 : shifted.applyAsLong(stop);
      return step.goOn(
          Reply.OK, new byte[][] {argv[0], argv[1], Args.of(nextStart), Args.of(nextStop)});
    };
  }

  private static void keepOnly(Step step, Elements items, Range kept) {
    Ranking all = items.byName();
    OptionalLong latestKeptTime =
        step.key(0).tryKeepOnly(all, List.of(new Rewrite.Range(kept.from, kept.to)));
    if (latestKeptTime.isPresent()) {
      RewriteNote.onRewritten(step.key(0), latestKeptTime.getAsLong());
    } else {
      step.execution().expectRows(all.size() - (kept.to - kept.from));
      // Unlike a list of names, a range at an end also fetches the items that the next trim needs.
      List<Element> going = new ArrayList<>(all.range(0, kept.from));
      going.addAll(all.range(kept.to, all.size()));
      going.forEach(item -> items.remove(item.name()));
    }
    step.tell(0, KeyEvent.LTRIM);
  }

  private static @Nullable Element find(Elements items, byte[] index) throws ReplyException {
    long rank = rank(Arguments.integer(index), items.size());
    return rank < 0 || rank >= items.size() ? null : items.byName().at(rank);
  }

  private static long rank(long index, long size) {
    return index < 0 ? size + index : index;
  }
}
