package io.cartwheel.resp.json;

import static io.cartwheel.resp.json.JsonScanner.endOfString;
import static io.cartwheel.resp.json.JsonScanner.endOfValue;
import static io.cartwheel.resp.json.JsonScanner.isClosing;
import static io.cartwheel.resp.json.JsonScanner.levelChange;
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
 *
 * <p>A {@link DocumentIndex} saves scans, but the budget is charged for them all the same, so that
 * no reply depends on what a node has cached.
 */
public final class JsonValue {
  private final byte[] text;
  private final WorkBudget budget;
  private final @Nullable DocumentIndex documentIndex;
  private final int entryStart;
  private final int start;
  private final int depth;

  /** 0 until it is needed: a path that leads into a value does not scan the rest of it. */
  private int end;

  private JsonValue(byte[] text, WorkBudget budget, @Nullable DocumentIndex documentIndex) {
    this.text = text;
    this.budget = budget;
    this.documentIndex = documentIndex;
    this.entryStart = 0;
    this.start = 0;
    this.depth = 0;
    this.end = text.length;
  }

  private JsonValue(JsonValue relative, int entryStart, int start, int depth) {
    this.text = relative.text;
    this.budget = relative.budget;
    this.documentIndex = relative.documentIndex;
    this.entryStart = entryStart;
    this.start = start;
    this.depth = depth;
  }

  /** The root of a canonical text. All work on it and on its descendants counts for the budget. */
  public static JsonValue root(byte[] text, WorkBudget budget) {
    return new JsonValue(text, budget, null);
  }

  /** The same for a stored document that may be read again. Once for each command. */
  public static JsonValue indexedRoot(byte[] text, WorkBudget budget) {
    return new JsonValue(text, budget, DocumentIndex.of(text));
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
      end = endOf(start);
      budget.spend(end - start);
    }
    return end;
  }

  private int endOf(int valueStart) {
    Outline outline = outlineAt(valueStart);
    return outline != null ? outline.end() : endOfValue(text, valueStart);
  }

  private @Nullable Outline outlineAt(int valueStart) {
    return documentIndex == null ? null : documentIndex.outline(text, valueStart);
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

  /** The length of {@link #string}. */
  public int stringLength() {
    budget.spend(sizeBytes());
    Outline outline = outlineAt(start);
    return outline != null ? outline.length() : JsonStrings.unquotedLength(text, start, end());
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
    int valueStart = isMember ? endOfString(text, offset) + 1 : offset;
    budget.visit();
    budget.spend(valueStart - offset);
    return new JsonValue(this, offset, valueStart, entryDepth);
  }

  /** How many elements or members it has. */
  public int length() {
    if (!isContainer() || isClosing(text[start + 1])) {
      return 0;
    }
    Outline outline = outlineAt(start);
    int length = 0;
    if (outline != null) {
      length = outline.length();
      end = outline.end();
    } else {
      int at = start;
      do {
        length++;
        at = endOfValue(text, isObject() ? endOfString(text, at + 1) + 1 : at + 1);
      } while (text[at] == ',');
      end = at + 1;
    }
    budget.pass(length, end - start);
    return length;
  }

  /** Null if it is no array, or has no such index. */
  public @Nullable JsonValue element(long index) {
    if (!isArray() || index < 0 || isClosing(text[start + 1])) {
      return null;
    }
    Outline outline = index < Outline.STRIDE ? null : outlineAt(start);
    int passed = 0;
    int before = start;
    if (outline != null) {
      int mark = (int) Math.min(index / Outline.STRIDE, outline.offsets().length - 1);
      passed = mark * Outline.STRIDE;
      before = outline.offsets()[mark] - 1;
    }
    for (; passed < index && text[before] != ']'; passed++) {
      before = endOf(before + 1);
    }
    budget.pass(passed, before - start);
    return text[before] == ']' ? null : entryAt(before + 1, false, depth + 1);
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
    Outline outline = outlineAt(start);
    int before;
    if (outline != null) {
      int found = outline.member(text, name);
      before = (found != 0 ? found : outline.end()) - 1;
    } else {
      before = scanFor(name);
    }
    budget.spend(before - start);
    return text[before] == '}' ? null : entryAt(before + 1, true, depth + 1);
  }

  /**
   * The offset before the member, or that of the closing brace. It is the most frequent step of a
   * path, so it allocates nothing for the members that it passes.
   */
  private int scanFor(byte[] name) {
    int at = start;
    do {
      int nameEnd = endOfString(text, at + 1);
      if (Arrays.equals(text, at + 1, nameEnd, name, 0, name.length)) {
        return at;
      }
      at = endOfValue(text, nameEnd + 1);
    } while (text[at] == ',');
    return at;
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
        at = text[at] == '"' ? endOfString(text, at) : at + 1) {
      level += levelChange(text[at]);
      height = Math.max(height, level);
    }
    return height;
  }
}
