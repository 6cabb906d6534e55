package io.cartwheel.resp.json;

import io.cartwheel.cluster.version.ByteWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects changes to the values of one document, and applies them in one copy. All refer to the
 * original text. A change inside a value that is replaced or removed has no effect.
 */
public final class Splices {
  private static final byte[] NOTHING = {};
  private static final Comparator<Splice> OUTER_FIRST =
      Comparator.comparingInt(Splice::start).thenComparingInt(splice -> -splice.end);

  /** Replaces a range of the text. One without bytes removes entries, and a comma beside them. */
  private record Splice(int start, int end, byte[] bytes) {}

  private final JsonValue root;
  private final long maxBytes;
  private final List<Splice> splices = new ArrayList<>();
  private long addedBytes;

  /**
   * @param root the document, or a value in it that contains all changes
   */
  public Splices(JsonValue root, long maxBytes) {
    this.root = root;
    this.maxBytes = maxBytes;
  }

  /** Those of the values that are not inside another of them, in the order of the document. */
  public static List<JsonValue> outermost(List<JsonValue> values) {
    if (values.size() < 2) {
      return values;
    }
    List<JsonValue> outer = new ArrayList<>();
    int end = 0;
    for (JsonValue value :
        values.stream().sorted(Comparator.comparingInt(JsonValue::start)).toList()) {
      if (value.start() >= end) {
        outer.add(value);
        end = value.end();
      }
    }
    return outer;
  }

  public void replace(JsonValue old, JsonValue value) {
    checkDepth(old.depth(), value);
    replace(old, value.bytes());
  }

  /**
   * @param text canonical, and no deeper than the old value
   */
  public void replace(JsonValue old, byte[] text) {
    add(old.start(), old.end(), text);
  }

  /** Removes a run of elements or members of one parent; both ends are included. */
  public void remove(JsonValue first, JsonValue last) {
    add(first.entryStart(), last.end(), NOTHING);
  }

  /**
   * @param name from {@link JsonStrings#quote}; the object must not have it yet
   */
  public void addMember(JsonValue object, byte[] name, JsonValue value) {
    checkDepth(object.depth() + 1, value);
    ByteWriter out = new ByteWriter(name.length + value.sizeBytes() + 2);
    if (object.first() != null) {
      out.writeByte(',');
    }
    value.writeTo(out.writeRaw(name).writeByte(':'));
    add(object.end() - 1, object.end() - 1, out.finish());
  }

  /**
   * @param before an element of the array; null to append
   */
  public void insert(JsonValue array, @Nullable JsonValue before, List<JsonValue> values) {
    ByteWriter out = new ByteWriter();
    boolean needsComma = before == null && array.first() != null;
    for (JsonValue value : values) {
      checkDepth(array.depth() + 1, value);
      value.writeTo(needsComma ? out.writeByte(',') : out);
      needsComma = true;
    }
    int at = before == null ? array.end() - 1 : before.start();
    add(at, at, (before == null ? out : out.writeByte(',')).finish());
  }

  /** Appends one string to another. */
  public void append(JsonValue string, JsonValue suffix) {
    add(
        string.end() - 1,
        string.end(),
        Arrays.copyOfRange(suffix.text(), suffix.start() + 1, suffix.end()));
  }

  private static void checkDepth(int depth, JsonValue value) {
    if (depth > 0 && depth + value.height() > JsonText.MAX_DEPTH) {
      throw new JsonException(JsonText.TOO_DEEP);
    }
  }

  private void add(int start, int end, byte[] bytes) {
    // A long value for many matches is refused before it takes memory.
    addedBytes += bytes.length;
    if (addedBytes > maxBytes) {
      throw JsonException.tooLarge();
    }
    splices.add(new Splice(start, end, bytes));
  }

  /** An empty set of changes to a value, with the same limit. */
  Splices within(JsonValue value) {
    return new Splices(value, maxBytes);
  }

  public boolean isEmpty() {
    return splices.isEmpty();
  }

  /**
   * The changed text of the root.
   *
   * @throws JsonException if it is too long
   */
  public byte[] apply() {
    byte[] text = root.text();
    byte[] out = new byte[dropCoveredAndMeasure()];
    int read = root.start();
    int written = 0;
    for (Splice splice : splices) {
      System.arraycopy(text, read, out, written, splice.start - read);
      written += splice.start - read;
      System.arraycopy(splice.bytes, 0, out, written, splice.bytes.length);
      written += splice.bytes.length;
      read = splice.end;
      if (splice.bytes.length == 0 && out[written - 1] == ',') {
        written--;
      } else if (splice.bytes.length == 0 && text[read] == ',') {
        read++;
      }
    }
    System.arraycopy(text, read, out, written, root.end() - read);
    written += root.end() - read;
    return written == out.length ? out : Arrays.copyOf(out, written);
  }

  /** Sorts the splices, and returns the length of the result with the commas of removed entries. */
  private int dropCoveredAndMeasure() {
    splices.sort(OUTER_FIRST);
    long size = root.sizeBytes();
    int kept = 0;
    int end = 0;
    for (int i = 0; i < splices.size(); i++) {
      Splice splice = splices.get(i);
      if (splice.start >= end) {
        splices.set(kept++, splice);
        size += splice.bytes.length - (splice.end - splice.start);
        end = splice.end;
      }
    }
    splices.subList(kept, splices.size()).clear();
    // A document that was stored under a higher limit can still shrink.
    if (size > Math.max(maxBytes, root.sizeBytes())) {
      throw JsonException.tooLarge();
    }
    root.budget().spend(size);
    return (int) size;
  }
}
