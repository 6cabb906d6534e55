package io.cartwheel.resp.command.hash;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.command.collection.ElementScan;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes the fields of a hash, and keeps its note: a byte for the encoding that Redis would have
 * and, while that is compact, the {@link FieldOrder}. The caller has checked the key's type.
 */
public final class Hashes {
  private static final byte LISTPACK = 0;
  private static final byte HASHTABLE = 1;
  private static final byte LISTPACK_WITH_EXPIRY = 2;

  /** Whatever the settings say: the note is a part of every write. */
  private static final int MAX_ORDERED = 512;

  private Hashes() {}

  /** For OBJECT ENCODING. */
  public static String encoding(Draft key) {
    return switch (form(key)) {
      case LISTPACK -> "listpack";
      case LISTPACK_WITH_EXPIRY -> "listpackex";
      default -> "hashtable";
    };
  }

  /** Sets fields; returns how many are new. */
  public static long add(Draft key, List<Element> fields, EncodingLimits limits) {
    Elements elements = key.elements(ElementKind.FIELD);
    if (fields.size() > 1) {
      List<byte[]> names = fields.stream().map(Element::name).toList();
      if (form(key) == HASHTABLE) {
        elements.expectPuts(names);
      } else {
        elements.expect(names);
      }
    }
    long before = elements.size();
    for (Element field : fields) {
      note(key, field, limits);
      elements.put(field);
    }
    return elements.size() - before;
  }

  /** All fields in the order in which they were added; null if the hash is not compact. */
  public static @Nullable List<Element> compact(Draft key) {
    Elements fields = key.elements(ElementKind.FIELD);
    return form(key) != HASHTABLE && ElementScan.isOnePage(fields)
        ? FieldOrder.sorted(key.note(), fields.byName().range(0, fields.size()))
        : null;
  }

  /**
   * Those of a command's key.
   *
   * @throws ReplyException if it is no hash
   */
  static Elements fields(Step step) throws ReplyException {
    return step.elements(0, ElementKind.FIELD);
  }

  /** Makes fields of names and values by turns. */
  static List<Element> pairs(List<byte[]> words) {
    List<Element> fields = new ArrayList<>(words.size() / 2);
    for (int i = 0; i < words.size(); i += 2) {
      fields.add(new Element(words.get(i), words.get(i + 1)));
    }
    return fields;
  }

  /** One of a command's values; it may name a long one any number of times. */
  static Reply shown(Step step, @Nullable Element field) {
    if (field == null) {
      return Reply.NULL;
    }
    step.execution().onShown(field.valueBytes());
    return Reply.bulk(field.value());
  }

  /** As {@link Elements#increment}. */
  static void increment(Draft key, Element sum, EncodingLimits limits) {
    note(key, sum, limits);
    key.elements(ElementKind.FIELD).increment(sum);
  }

  /** As {@link Elements#expireAt}. */
  static void expireAt(Draft key, Element field, long millis, EncodingLimits limits) {
    note(key, field.expiringAt(millis), limits);
    key.elements(ElementKind.FIELD).expireAt(field, millis);
  }

  /** Returns what was there, or null. */
  static @Nullable Element remove(Draft key, byte[] name) {
    Element removed = key.elements(ElementKind.FIELD).remove(name);
    if (removed != null && form(key) != HASHTABLE) {
      key.note(FieldOrder.without(key.note(), name));
    }
    return removed;
  }

  private static byte form(Draft key) {
    long size = key.elements(ElementKind.FIELD).size();
    byte noted = size == 0 || key.note().length == 0 ? LISTPACK : key.note()[0];
    return size <= MAX_ORDERED && (noted == LISTPACK || noted == LISTPACK_WITH_EXPIRY)
        ? noted
        : HASHTABLE;
  }

  /** The field is about to be written. */
  private static void note(Draft key, Element field, EncodingLimits limits) {
    Elements fields = key.elements(ElementKind.FIELD);
    byte form = form(key);
    boolean isNew = form != HASHTABLE && fields.get(field.name()) == null;
    if (form == HASHTABLE
        || fields.size() + (isNew ? 1 : 0) > Math.min(limits.hashEntries(), MAX_ORDERED)
        || Math.max(field.name().length, field.valueBytes()) > limits.hashValueBytes()) {
      key.note(new byte[] {HASHTABLE});
      return;
    }
    byte[] note = Arrays.copyOf(key.note(), Math.max(1, key.note().length));
    note[0] = field.expiryMillis() == Sibling.NO_EXPIRY ? form : LISTPACK_WITH_EXPIRY;
    if (isNew && FieldOrder.count(note) != fields.size()) {
      // Fields have expired, or were changed concurrently.
      List<byte[]> names = fields.byName().names(0, fields.size());
      note =
          FieldOrder.mended(
              note, names.stream().map(name -> new Element(name, Element.NO_VALUE)).toList());
    }
    key.note(isNew ? FieldOrder.with(note, field.name()) : note);
  }
}
