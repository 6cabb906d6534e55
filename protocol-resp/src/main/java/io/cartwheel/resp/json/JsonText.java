package io.cartwheel.resp.json;

import com.dynatrace.hash4j.hashing.Hashing;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.cartwheel.cluster.version.ByteWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.CharBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Turns JSON (RFC 8259) into canonical text: without white space or repeated names, and with one
 * spelling for each {@linkplain JsonStrings string} and {@linkplain JsonNumbers number}. Members
 * keep their order. Rows store this text, so its rules must not change.
 */
public final class JsonText {
  /** Levels of arrays and objects, as in Redis. It bounds all recursion over a document. */
  static final int MAX_DEPTH = 128;

  static final String TOO_DEEP = "recursion limit exceeded: more than " + MAX_DEPTH + " levels";

  private static final JsonFactory PARSERS =
      JsonFactory.builder()
          // The table of names would keep clients' data, outside any memory budget.
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxStringLength(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .build())
          .build();

  /** The end of a message in which Jackson refers to its own API. */
  private static final Pattern API_HINT =
      Pattern.compile(
          "(: enable `|: maybe a | \\((start marker|for \\w+ starting|consider enabling|\\d+, from `)).*",
          Pattern.DOTALL);

  private final JsonParser parser;
  private final ByteWriter out;
  private final long maxBytes;

  /**
   * A stack with the hashes of the names in all open objects. It is far smaller than sets of names.
   */
  private long[] nameHashes = {};

  private int names;
  private boolean mayRepeatNames;

  private JsonText(JsonParser parser, int expectedBytes, long maxBytes) {
    this.parser = parser;
    this.out = new ByteWriter(expectedBytes);
    this.maxBytes = maxBytes;
  }

  /**
   * @throws JsonException with the position, if the input is invalid; or if the result is too long
   */
  public static byte[] canonical(byte[] json, long maxBytes) {
    // Given bytes, Jackson would guess their encoding, and accept some malformed UTF-8.
    CharBuffer chars = JsonStrings.decode(json, "JSON");
    try (JsonParser parser = PARSERS.createParser(chars.array(), 0, chars.limit())) {
      return new JsonText(parser, json.length, maxBytes).copyDocument();
    } catch (IOException e) {
      throw new UncheckedIOException("reading from memory", e);
    }
  }

  /** Whether a row may store these bytes as they are. */
  public static boolean isCanonical(byte[] text) {
    try {
      return Arrays.equals(text, canonical(text, text.length));
    } catch (JsonException e) {
      return false;
    }
  }

  private byte[] copyDocument() throws IOException {
    try {
      if (parser.nextToken() == null) {
        throw invalid(parser.currentLocation(), "expected a value");
      }
      copyValue(0);
      if (parser.nextToken() != null) {
        throw invalidToken("trailing characters");
      }
    } catch (JsonProcessingException e) {
      throw invalid(
          Objects.requireNonNullElse(e.getLocation(), parser.currentLocation()),
          API_HINT.matcher(e.getOriginalMessage()).replaceFirst(""));
    }
    if (mayRepeatNames) {
      byte[] text = out.toByteArray();
      WorkBudget budget = new WorkBudget();
      budget.allowFor(text);
      out.clear();
      copyWithoutRepeatedNames(JsonValue.root(text, budget));
    }
    return out.finish();
  }

  private void copyValue(int depth) throws IOException {
    JsonToken token = parser.currentToken();
    if (token.isStructStart() && depth == MAX_DEPTH) {
      throw invalidToken(TOO_DEEP);
    }
    switch (token) {
      case START_OBJECT -> copyObject(depth);
      case START_ARRAY -> copyArray(depth);
      case VALUE_STRING -> copyString();
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> copyNumber(token == JsonToken.VALUE_NUMBER_INT);
      default -> out.writeRaw(token.asByteArray());
    }
    if (out.size() > maxBytes) {
      throw JsonException.tooLarge();
    }
  }

  private void copyArray(int depth) throws IOException {
    int contentStart = out.writeByte('[').size();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      separate(out, contentStart);
      copyValue(depth + 1);
    }
    out.writeByte(']');
  }

  private void copyObject(int depth) throws IOException {
    int firstName = names;
    int contentStart = out.writeByte('{').size();
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      separate(out, contentStart);
      copyName();
      parser.nextToken();
      copyValue(depth + 1);
    }
    out.writeByte('}');
    Arrays.sort(nameHashes, firstName, names);
    for (int i = firstName + 1; i < names; i++) {
      mayRepeatNames |= nameHashes[i] == nameHashes[i - 1];
    }
    names = firstName;
  }

  private void copyName() throws IOException {
    int start = out.size();
    copyString();
    if (names == nameHashes.length) {
      nameHashes = Arrays.copyOf(nameHashes, Math.max(16, 2 * names));
    }
    nameHashes[names++] =
        Hashing.xxh3_64().hashBytesToLong(out.buffer(), start, out.size() - start);
    out.writeByte(':');
  }

  private void copyString() throws IOException {
    String string = parser.getText();
    if (!JsonStrings.isUnicode(string)) {
      throw invalidToken("unpaired surrogate");
    }
    JsonStrings.quote(string, out);
  }

  private void copyNumber(boolean isInteger) throws IOException {
    Number number = JsonNumbers.parse(parser.getText(), isInteger);
    if (Double.isInfinite(number.doubleValue())) {
      throw invalidToken("number out of range");
    }
    out.writeRaw(JsonNumbers.format(number));
  }

  private void copyWithoutRepeatedNames(JsonValue value) {
    if (value.isObject()) {
      int contentStart = out.writeByte('{').size();
      for (JsonValue member : value.members().values()) {
        separate(out, contentStart);
        member.writeNameTo(out);
        copyWithoutRepeatedNames(member);
      }
      out.writeByte('}');
    } else if (value.isArray()) {
      int contentStart = out.writeByte('[').size();
      for (JsonValue element = value.first(); element != null; element = element.next()) {
        separate(out, contentStart);
        copyWithoutRepeatedNames(element);
      }
      out.writeByte(']');
    } else {
      value.writeTo(out);
    }
  }

  /** Writes a comma, unless the array or object whose content starts there is still empty. */
  static void separate(ByteWriter out, int contentStart) {
    if (out.size() > contentStart) {
      out.writeByte(',');
    }
  }

  private JsonException invalidToken(String reason) {
    return invalid(parser.currentTokenLocation(), reason);
  }

  private static JsonException invalid(JsonLocation at, String reason) {
    return new JsonException(
        "invalid JSON at line " + at.getLineNr() + " column " + at.getColumnNr() + ": " + reason);
  }
}
