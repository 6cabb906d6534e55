package io.cartwheel.server.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.protocol.GlobPattern;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * What a user has typed into the search, with one char for each byte. The text is ambiguous: {@code
 * items[1]} is both a part of a name and a glob pattern, and {@code \xff} is both four characters
 * and the way in which the console shows one byte. A key is found if it matches any reading.
 */
@NullMarked
final class SearchText {
  private static final Pattern BYTE_ESCAPE = Pattern.compile("\\\\x(\\p{XDigit}{2})");

  /** The parts of the text whose meaning depends on the reading. A class may never end. */
  private static final Pattern AMBIGUOUS =
      Pattern.compile(BYTE_ESCAPE + "|\\\\.?|\\[.*|[*?]", Pattern.DOTALL);

  private final String text;
  private final List<String> names;
  private final GlobPattern glob;

  SearchText(String text) {
    this.text = text;
    this.names = Stream.of(text, unescaped(text, "")).distinct().toList();
    this.glob = new GlobPattern(unescaped(text, "\\").getBytes(ISO_8859_1));
  }

  /**
   * @param quote goes before each byte, so that a pattern takes the byte literally
   */
  private static String unescaped(String text, String quote) {
    return BYTE_ESCAPE
        .matcher(text)
        .replaceAll(escape ->
            Matcher.quoteReplacement(quote + (char) HexFormat.fromHexDigits(escape.group(1))));
  }

  boolean isEmpty() {
    return text.isEmpty();
  }

  /** The names of the keys that the user may have typed in full. */
  List<String> exactNames() {
    return isEmpty() ? List.of() : names;
  }

  /** A pattern for SCAN that lets through every key that {@link #matches}, and perhaps others. */
  String scanPattern() {
    return ("*" + AMBIGUOUS.matcher(text).replaceAll("*") + "*").replaceAll("\\*+", "*");
  }

  boolean matches(byte[] key) {
    return names.stream().anyMatch(new String(key, ISO_8859_1)::contains) || glob.matches(key);
  }
}
