package io.cartwheel.resp.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.cluster.version.ByteWriter;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A value inside {@linkplain JsonText canonical text}. The text is known to be valid and has no
 * white space, so moving through it takes only matching quotes and brackets. For one thread.
 */
public final class JsonValue {
  private final byte[] text;
  private final WorkBudget budget;
  private final int entryStart;
  private final int start;
  private final int depth;

  /** 0 until it is needed: a path that leads into a value does not scan the rest of it. */
  private int end;

  private JsonValue(byte[] text, WorkBudget budget, int entryStart, int start, int depth) {
    this.text = text;
    this.budget = budget;
    this.entryStart = entryStart;
    this.start = start;
    this.depth = depth;
  }

  /** The root of a canonical text. All work on it and on its descendants counts for the budget. */
  public static JsonValue root(byte[] text, WorkBudget budget) {
    JsonValue root = new JsonValue(text, budget, 0, 0, 0);
    root.end = text.length;
    return root;
  }

  public WorkBudget budget() {
    return budget;
  }

  /** The whole document. */
  byte[] text() {
    return text;
  }

  /** The offset of a member's name; for other values the same as {@link #start}. */
  int entryStart() {
    return entryStart;
  }

  /** Its offset in the document, which identifies it there. */
  public int start() {
    return start;
  }

  /** The offset after its last byte. */
  int end() {
    if (end == 0) {
      end = endOfValue(start);
      budget.spend(end - start);
    }
    return end;
  }

  /** How many arrays and objects enclose it. */
  int depth() {
    return depth;
  }

  public int sizeBytes() {
    return end() - start;
  }

  /** Its canonical text; not to be changed. */
  public byte[] bytes() {
    return depth == 0 ? text : Arrays.copyOfRange(text, start, end());
  }

  void writeTo(ByteWriter out) {
    out.writeRaw(text, start, sizeBytes());
  }

  public JsonType type() {
    return switch (text[start]) {
      case '{' -> JsonType.OBJECT;
      case '[' -> JsonType.ARRAY;
      case '"' -> JsonType.STRING;
      case 't', 'f' -> JsonType.BOOLEAN;
      case 'n' -> JsonType.NULL;
      default -> hasFractionOrExponent() ? JsonType.NUMBER : JsonType.INTEGER;
    };
  }

  private boolean hasFractionOrExponent() {
    for (int i = start; i < end(); i++) {
      if (text[i] == '.' || text[i] == 'e') {
        return true;
      }
    }
    return false;
  }

  public boolean isObject() {
    return text[start] == '{';
  }

  public boolean isArray() {
    return text[start] == '[';
  }

  public boolean isContainer() {
    return isObject() || isArray();
  }

  public boolean isString() {
    return text[start] == '"';
  }

  /** Integers included. */
  public boolean isNumber() {
    return text[start] == '-' || (text[start] >= '0' && text[start] <= '9');
  }

  public boolean isTrue() {
    return text[start] == 't';
  }

  /** The value of a number, as {@link JsonNumbers} represents it. */
  public Number number() {
    budget.spend(JsonNumbers.STEPS_PER_CONVERSION);
    return JsonNumbers.parse(
        new String(text, start, sizeBytes(), US_ASCII), type() == JsonType.INTEGER);
  }

  /** The content of a string in UTF-8. */
  public byte[] string() {
    budget.spend(sizeBytes());
    return JsonStrings.unquote(text, start, end());
  }

  /** The name of a member in UTF-8. */
  public byte[] name() {
    return JsonStrings.unquote(text, entryStart, start - 1);
  }

  /** Its first element or member; null if it is empty or a scalar. */
  public @Nullable JsonValue first() {
    return !isContainer() || isClosing(text[start + 1])
        ? null
        : entryAt(start + 1, isObject(), depth + 1);
  }

  /** The next element or member of its parent; null after the last. Not for a root. */
  public @Nullable JsonValue next() {
    return text[end()] == ',' ? entryAt(end + 1, entryStart < start, depth) : null;
  }

  private JsonValue entryAt(int offset, boolean isMember, int entryDepth) {
    int valueStart = isMember ? endOfString(offset) + 1 : offset;
    budget.visit();
    budget.spend(valueStart - offset);
    return new JsonValue(text, budget, offset, valueStart, entryDepth);
  }

  /** How many elements or members it has. */
  public int length() {
    int length = 0;
    for (JsonValue child = first(); child != null; child = child.next()) {
      length++;
    }
    return length;
  }

  /** Null if it is no array, or has no such index. */
  public @Nullable JsonValue element(long index) {
    JsonValue element = isArray() && index >= 0 ? first() : null;
    for (long i = 0; i < index && element != null; i++) {
      element = element.next();
    }
    return element;
  }

  /**
   * Null if it is no object, or has no such member.
   *
   * @param name from {@link JsonStrings#quote}
   */
  public @Nullable JsonValue member(byte[] name) {
    if (!isObject() || isClosing(text[start + 1])) {
      return null;
    }
    // The most frequent step of a path, so it allocates nothing for the members that it passes.
    int at = start;
    do {
      int nameStart = at + 1;
      int nameEnd = endOfString(nameStart);
      if (Arrays.equals(text, nameStart, nameEnd, name, 0, name.length)) {
        return entryAt(nameStart, true, depth + 1);
      }
      at = endOfValue(nameEnd + 1);
      budget.spend(at - nameStart);
    } while (text[at] == ',');
    return null;
  }

  /** The members of an object in order, by their quoted names. Of equal names the last counts. */
  Map<String, JsonValue> members() {
    Map<String, JsonValue> members = new LinkedHashMap<>();
    for (JsonValue member = first(); member != null; member = member.next()) {
      budget.hold();
      members.put(member.quotedName(), member);
    }
    return members;
  }

  /** One char for each byte. */
  String quotedName() {
    return new String(text, entryStart, start - 1 - entryStart, ISO_8859_1);
  }

  /** Writes the name of a member and its colon; nothing for an element. */
  void writeNameTo(ByteWriter out) {
    out.writeRaw(text, entryStart, start - entryStart);
  }

  /** Whether both have the same type and content. The order of members does not matter. */
  public boolean isSameAs(JsonValue other) {
    if (sizeBytes() != other.sizeBytes() || text[start] != other.text[other.start]) {
      return false;
    }
    budget.spend(sizeBytes());
    if (Arrays.equals(text, start, end, other.text, other.start, other.end)) {
      return true;
    }
    JsonValue inOrder = other.first();
    for (JsonValue child = first(); child != null; child = child.next()) {
      JsonValue counterpart =
          isObject()
              ? other.member(Arrays.copyOfRange(text, child.entryStart, child.start - 1))
              : inOrder;
      if (inOrder == null || counterpart == null || !child.isSameAs(counterpart)) {
        return false;
      }
      inOrder = inOrder.next();
    }
    return isContainer();
  }

  /** How many levels of arrays and objects it has; 0 for a scalar. */
  int height() {
    int height = 0;
    int level = 0;
    for (int at = start;
        isContainer() && at < end();
        at = text[at] == '"' ? endOfString(at) : at + 1) {
      level += levelChange(text[at]);
      height = Math.max(height, level);
    }
    return height;
  }

  private int endOfValue(int from) {
    int at = from + 1;
    if (text[from] == '"') {
      return endOfString(from);
    } else if (levelChange(text[from]) == 0) {
      while (text[at] != ',' && !isClosing(text[at])) {
        at++;
      }
      return at;
    }
    for (int level = 1; level > 0; at = text[at] == '"' ? endOfString(at) : at + 1) {
      level += levelChange(text[at]);
    }
    return at;
  }

  private int endOfString(int quote) {
    int at = quote + 1;
    for (byte b = text[at]; b != '"'; b = text[++at]) {
      if (b == '\\') {
        at++;
      }
    }
    return at + 1;
  }

  private static int levelChange(byte b) {
    return b == '{' || b == '[' ? 1 : isClosing(b) ? -1 : 0;
  }

  private static boolean isClosing(byte b) {
    return b == '}' || b == ']';
  }
}
