package io.cartwheel.resp.command.list;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** An end of a list. */
enum End {
  LEFT(KeyEvent.LPUSH, KeyEvent.LPOP),
  RIGHT(KeyEvent.RPUSH, KeyEvent.RPOP);

  private final KeyEvent pushed;
  private final KeyEvent popped;

  End(KeyEvent pushed, KeyEvent popped) {
    this.pushed = pushed;
    this.popped = popped;
  }

  static End parse(byte[] word) throws ReplyException {
    End end = Args.constant(values(), word);
    if (end == null) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    return end;
  }

  /** Pushes values one after the other; returns the new length. */
  long push(Step step, int key, List<byte[]> values) throws ReplyException {
    Elements items = step.elements(key, ElementKind.ITEM);
    Lists.insert(
        step.key(key), this == LEFT ? 0 : items.size(), this == LEFT ? reversed(values) : values);
    step.tell(key, pushed);
    return items.size();
  }

  /** Removes items that have been {@linkplain #read read} here; returns their values. */
  List<Reply> pop(Step step, int key, List<Element> outermost) {
    Elements items = step.key(key).elements(ElementKind.ITEM);
    List<Reply> values = new ArrayList<>(outermost.size());
    for (Element item : outermost) {
      items.remove(item.name());
      values.add(Reply.bulk(item.value()));
    }
    step.tell(key, popped);
    return values;
  }

  /**
   * Items from this end inwards.
   *
   * @param skipped so many lie before the first
   * @param maxBytes the item that goes beyond it is the last
   */
  List<Element> read(Elements items, long skipped, long most, long maxBytes) {
    Ranking all = items.byName();
    long count = Math.min(most, all.size() - skipped);
    long from = this == LEFT ? skipped : all.size() - skipped - count;
    long to = from + count;
    long fitting = count > 1 ? all.fitting(from, to, this == RIGHT, maxBytes) : count;
    return this == LEFT ? all.range(from, from + fitting) : reversed(all.range(to - fitting, to));
  }

  private static <T> List<T> reversed(List<T> list) {
    List<T> reversed = new ArrayList<>(list);
    Collections.reverse(reversed);
    return reversed;
  }
}
