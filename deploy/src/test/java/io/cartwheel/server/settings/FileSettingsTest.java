package io.cartwheel.server.settings;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FileSettingsTest {
  @TempDir Path directory;

  private final List<String> warnings = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(
      strings = {"007123", "1.10", "1e3", "-0", "12345678901234567890.5", "true", "false", "null"})
  void unquotedText_staysAsTyped(String typed) throws IOException {
    for (String name :
        List.of("requirepass", "cluster.name", "node.rack", "storage.jdbc.password")) {
      assertEquals(Map.of(name, typed), read("cartwheel." + name + " = " + typed + " # why"));
    }
  }

  @Test
  void numbersAndBooleans_keepTheirMeaning() throws IOException {
    assertEquals(
        Map.of("maxclients", "1000", "protected-mode", "no", "storage.rocksdb.log", "yes"),
        read(
            "cartwheel { maxclients = 1e3#few\nprotected-mode = false, storage.rocksdb.log = true }"));
  }

  @ParameterizedTest
  @CsvSource({"1e3, 1000", "512.0, 512", "3e9, 3000000000", "007, 007", "1.10, 1.10"})
  void engineSetting_staysAsTyped_unlessItWouldNotParseAsTheWholeNumberThatItIs(
      String typed, String text) throws IOException {
    assertEquals(Map.of("storage.any.size", text), read("cartwheel.storage.any.size = " + typed));
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r", "\r\r\n"})
  void everyLineEnd_endsAComment(String end) throws IOException {
    String text = String.join(end, "\uFEFF# node", "cartwheel {", "requirepass = p\u00e9", "}", "");
    assertEquals(Map.of("requirepass", "p\u00e9"), read(text));
    assertEquals(List.of(), warnings);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "# cartwheel.requirepass = x", "cartwheel {}"})
  void fileThatSetsNothing_isAWarning(String text) throws IOException {
    assertEquals(Map.of(), read(text));
    assertEquals(List.of("settings file '" + file() + "' sets nothing"), warnings);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16", "UTF-16LE", "x-UTF-16LE-BOM", "UTF-32"})
  void wideEncoding_isNamed(String encoding) {
    String error = refusal("# node\ncartwheel.requirepass = x", Charset.forName(encoding));
    assertTrue(error.contains("UTF-16"), error);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "requirepass = \"hunter\u00e9\"",
        "keyspaces.\"\u00e9:\".n = 3",
        "timeout = 5 # caf\u00e9"
      })
  void bytesThatAreNotUtf8_areRefusedWithTheirLine(String line) {
    String error = refusal("# one\r\n# two\rcartwheel." + line + "\n# four\n", ISO_8859_1);
    assertTrue(error.contains("not UTF-8 in line 3") && !error.contains("hunter"), error);
  }

  @Test
  void includedFileThatIsNotUtf8_isNamed() throws IOException {
    Files.writeString(directory.resolve("secret.conf"), "requirepass = \u00e9", ISO_8859_1);
    String error = refusal("cartwheel { include \"secret.conf\" }", UTF_8);
    assertTrue(error.contains("secret.conf' has bytes that are not UTF-8"), error);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "requirepass hunter2|looks like a redis.conf",
        "# cartwheel;include other.conf;bind 127.0.0.1 -::1;requirepass hunter2|looks like a redis.conf",
        "requirepass hunter=2|looks like a redis.conf",
        "cartwheel {;requirepass hunter2;}|line 3: syntax error",
        "cartwheel {;requirepass hunter=2;}|unknown setting",
        "cartwheel {;requirepass = hunter!2;}|line 2: syntax error",
        "cartwheel {;requirepass = my,hunter2;}|syntax error",
        "cartwheel {;requirepass = \"hunter2;}|a double quote is not closed",
        "cartwheel {;requirepass = \"hunter\\2\";}|a backslash",
        "cartwheel {;requirepass = a${hunter2};}|line 2: ${...} names no setting",
        "cartwheel {;requirepass = hunter2|a brace or bracket is not closed",
        "cartwheel {;requirepass = hunter#2;}|requirepass is cut off",
        "cartwheel {;cluster { secret: hunter//2;};}|cluster.secret is cut off",
        "cartwheel.requirepass = [hunter2]|is a list or an object",
        "cartwheel.requirepass = {}|is a list or an object",
        "cartwheel.auth = hunter2|unknown setting cartwheel.auth;",
        "cartwheel.storage.jdbc.pw = hunter2|storage.jdbc.pw is given",
        "cartwheel.cluster.seeds = [\"redis://:hunter2@db:1\"]|cluster.seeds is",
        "cartwheel.resp.announce = \"me:hunter2@db:1\"|resp.announce is '***@db:1'",
        "include required(\"absent.conf\")|an included file cannot be read",
        "include \"file:/hunter2.conf\"|includes a URL",
        "include url(\"file:/hunter2.conf\")|includes a URL",
        "include \"node.conf\"|includes itself",
      })
  void mistake_isNamedWithoutThePassword(String lines, String cause) {
    String error = refusal(lines.replace(';', '\n'), UTF_8);
    assertTrue(error.contains(cause), error);
    assertFalse(error.contains("hunter"), error);
  }

  @Test
  void commentSigns_arePartOfAQuotedText() throws IOException {
    assertEquals(
        Map.of("requirepass", "a#b//c", "node.rack", "r"),
        read("cartwheel.requirepass = \"a#b//c\"#why\ncartwheel.node.rack = r# why"));
  }

  @Test
  void includedFiles_areFoundBesideTheFile_andReadByTheSameRules() throws IOException {
    Files.writeString(directory.resolve("secret.conf"), "# secret\rrequirepass = 007\r");
    Path other = Files.writeString(directory.resolve("other.json"), "{\"timeout\": 5}");
    assertEquals(
        Map.of("requirepass", "007", "timeout", "5"),
        read(
            "cartwheel {\ninclude \"secret\"\ninclude file(\"%s\")\ninclude \"absent.conf\"\n}"
                .formatted(other)));
    assertEquals(1, warnings.size());
    assertTrue(warnings.get(0).contains("'absent.conf', which is missing"), warnings.get(0));
  }

  @Test
  void propertiesFile_isReadByItsOwnSyntax() throws IOException {
    Path file =
        Files.writeString(directory.resolve("a.properties"), "\uFEFFcartwheel.requirepass=a#b!");
    assertEquals(Map.of("requirepass", "a#b!"), FileSettings.read(file, warnings::add));
  }

  private String refusal(String text, Charset charset) {
    return assertThrows(UserError.class, () -> new Settings(read(text, charset))).getMessage();
  }

  private Map<String, String> read(String text) throws IOException {
    return read(text, UTF_8);
  }

  private Map<String, String> read(String text, Charset charset) throws IOException {
    return FileSettings.read(Files.writeString(file(), text, charset), warnings::add);
  }

  private Path file() {
    return directory.resolve("node.conf");
  }
}
