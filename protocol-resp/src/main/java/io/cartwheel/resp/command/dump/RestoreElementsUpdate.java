package io.cartwheel.resp.command.dump;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.StepTooLarge;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.command.collection.StepSize;
import io.cartwheel.resp.command.hash.Hashes;
import io.cartwheel.resp.command.list.Lists;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.set.Sets;
import io.cartwheel.resp.command.sortedset.SortedSets;
import io.cartwheel.resp.command.stream.Streams;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.FieldWriter;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.command.update.ReplyBytes;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A step of RESTORE of a collection. All but the last answer {@link Draft#bornMillis}.
 *
 * @param body a type and its value: the whole, or a slice; empty in a transaction that it is too
 *     large for
 * @param bornMillis of the collection that it adds to; 0 if it founds one
 */
record RestoreElementsUpdate(Terms terms, byte[] body, long bornMillis, boolean isLast)
    implements CommandUpdate.OfElements {
  static final Opcode OPCODE =
      new Opcode(
          72,
          in ->
              new RestoreElementsUpdate(
                  new Terms(
                      in.u8() != 0, in.i64(), in.i32(), EncodingLimits.of(setting -> in.i64())),
                  in.bytes(),
                  in.i64(),
                  in.u8() != 0));

  private static final StepSize ALL = new StepSize(Integer.MAX_VALUE, Long.MAX_VALUE);
  private static final Reply GONE =
      Reply.err("the key was deleted or replaced while it was restored");

  /** What is the same in all steps; as in {@link RestoreUpdate}. */
  record Terms(boolean replaces, long expiryMillis, int maxValueBytes, EncodingLimits limits) {}

  @Override
  public byte[] run(List<Draft> keys, @Nullable List<Event> events) {
    try {
      return ReplyBytes.encode(restore(keys.get(0), events == null ? new ArrayList<>() : events));
    } catch (ReplyException refused) {
      return ReplyBytes.encode(refused.reply());
    }
  }

  private Reply restore(Draft key, List<Event> events) throws ReplyException {
    boolean isInTheWay = bornMillis == 0 && key.type() != Draft.NONE;
    if (isInTheWay && !terms.replaces) {
      return RestoreUpdate.BUSY_KEY;
    } else if (body.length == 0) {
      throw new StepTooLarge();
    }
    ElementReader reader = new ElementReader(ByteBuffer.wrap(body), terms.maxValueBytes);
    List<Element> elements = reader.take(ALL);
    if (bornMillis != 0 && (key.bornMillis() != bornMillis || key.type() != reader.kind().type())) {
      return GONE;
    }
    if (isInTheWay) {
      key.delete();
    }
    boolean isOver = hasPassed(terms.expiryMillis, key);
    elements.removeIf(element -> isOver || hasPassed(element.expiryMillis(), key));
    if (!elements.isEmpty()) {
      add(key, reader.kind(), elements);
    }
    boolean exists = key.type() != Draft.NONE;
    if (exists && bornMillis == 0) {
      key.expireAt(terms.expiryMillis);
      events.add(KeyEvent.NEW.of(0));
    }
    if (exists ? isLast : isInTheWay) {
      events.add((exists ? KeyEvent.RESTORE : KeyEvent.DEL).of(0));
    }
    return isLast || isOver ? Reply.OK : Reply.integer(key.bornMillis());
  }

  private static boolean hasPassed(long expiryMillis, Draft key) {
    return expiryMillis != Sibling.NO_EXPIRY && expiryMillis <= key.occasion().nowMillis();
  }

  private void add(Draft key, ElementKind kind, List<Element> elements) throws ReplyException {
    switch (kind) {
      case ENTRY -> Streams.add(key, elements, terms.limits);
      case ITEM -> Lists.append(key, elements.stream().map(Element::value).toList());
      case MEMBER -> Sets.add(key, elements.stream().map(Element::name).toList(), terms.limits);
      case SCORE -> SortedSets.add(key, elements, terms.limits);
      default -> Hashes.add(key, elements, terms.limits);
    }
  }

  @Override
  public int valueBytes() {
    return body.length;
  }

  @Override
  public byte[] encode() {
    FieldWriter out = OPCODE.begin(26 + Long.BYTES * EncodingLimits.NAMES.size() + body.length);
    out.u8(terms.replaces ? 1 : 0).i64(terms.expiryMillis).i32(terms.maxValueBytes);
    terms.limits.values().forEach(out::i64);
    return out.bytes(body).i64(bornMillis).u8(isLast ? 1 : 0).toBytes();
  }
}
