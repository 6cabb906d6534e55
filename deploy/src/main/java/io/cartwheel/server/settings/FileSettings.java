package io.cartwheel.server.settings;

import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.cartwheel.server.support.UserError;
import io.cartwheel.storage.Secrets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The settings in a file, as texts by path. HOCON gives an unquoted value a type by its looks, and
 * ends it at a comment sign. A text setting, such as a password, keeps its value as typed or is
 * refused.
 */
public final class FileSettings {
  static final String ROOT = "cartwheel";

  /** The settings of storage engines that are known to be texts, besides secrets. */
  private static final List<String> ENGINE_TEXTS = List.of("url", "user", "table-prefix");

  private final Path file;
  private final HoconReader reader;
  private final Map<String, String> texts = new TreeMap<>();

  private FileSettings(Path file, HoconReader reader) {
    this.file = file;
    this.reader = reader;
  }

  /**
   * Texts by path below {@code cartwheel.}, quoted as in HOCON.
   *
   * @throws UserError if the file cannot be read, or holds anything outside {@code cartwheel}
   */
  public static Map<String, String> read(Path file, Consumer<String> warnings) {
    FileSettings settings = new FileSettings(file, new HoconReader(warnings));
    settings.reader.read(file).forEach(settings::addTop);
    if (settings.texts.isEmpty()) {
      warnings.accept("settings file '" + file + "' sets nothing");
    }
    return settings.texts;
  }

  private void addTop(String key, ConfigValue value) {
    if (!key.equals(ROOT) || !(value instanceof ConfigObject object)) {
      throw UserError.usage(
          "settings file '%s' has '%s' at its top; allowed: %s { ... }"
              .formatted(file, Setting.firstWord(key), ROOT));
    }
    object.forEach((name, inner) -> add(List.of(name), inner));
  }

  private void add(List<String> path, ConfigValue value) {
    if (value instanceof ConfigObject object && !isText(path)) {
      object.forEach((name, inner) -> {
        List<String> below = new ArrayList<>(path);
        below.add(name);
        add(below, inner);
      });
      return;
    }
    String text = isText(path) ? text(path, value) : canonical(path, value);
    if (value.origin().description().contains("env variables")) {
      UserError.requireDecoded("the environment variable that is used in " + file, text);
    }
    texts.put(ConfigUtil.joinPath(path), text);
  }

  private static boolean isText(List<String> path) {
    if (isOfEngine(path)) {
      return Secrets.isSecret(path.get(2)) || ENGINE_TEXTS.contains(path.get(2));
    }
    String name = ConfigUtil.joinPath(path);
    return SettingTable.ALL.stream().anyMatch(s -> s.isText() && s.name().equals(name));
  }

  private static boolean isOfEngine(List<String> path) {
    return path.size() == 3 && path.get(0).equals("storage");
  }

  private String text(List<String> path, ConfigValue value) {
    if (value instanceof ConfigObject || value instanceof ConfigList) {
      throw refused(path, "is a list or an object; allowed: text in double quotes");
    }
    String text = asTyped(value);
    // A space after the sign shows that a comment is meant, but a password may end with the sign.
    String after = Secrets.isSecret(path.get(path.size() - 1)) ? "" : "(?!\\s)";
    Pattern cut = Pattern.compile("[=:]\\s*" + Pattern.quote(text) + "(#|//)" + after);
    if (!text.isEmpty() && reader.linesOf(value).anyMatch(line -> cut.matcher(line).find())) {
      throw refused(
          path,
          "is cut off by # or //, which begin a comment; put the value in double quotes, or a space"
              + " before the comment");
    }
    return text;
  }

  /** A number in its plain form, a list joined by commas, a boolean as Redis's yes or no. */
  private static String canonical(List<String> path, ConfigValue value) {
    if (value instanceof ConfigList list) {
      return list.stream().map(FileSettings::asTyped).collect(Collectors.joining(","));
    }
    // Only an engine knows which of its settings are numbers. It can read 007 or 1.10 as either a
    // number or a text, but 1e3 or 512.0 not as a whole number.
    boolean staysAsTyped =
        isOfEngine(path) && (value.unwrapped() instanceof Double || asTyped(value).matches("\\d+"));
    String text = staysAsTyped ? asTyped(value) : String.valueOf(value.unwrapped());
    return text.equals("true") ? "yes" : text.equals("false") ? "no" : text;
  }

  /** Only the conversion to a string keeps the spelling of a number, such as leading zeros. */
  private static String asTyped(ConfigValue value) {
    return value.valueType() == ConfigValueType.NUMBER
        ? value.atKey("value").getString("value")
        : String.valueOf(value.unwrapped());
  }

  private UserError refused(List<String> path, String cause) {
    String name = Setting.firstWord(ConfigUtil.joinPath(path));
    return UserError.usage("settings file '" + file + "': " + ROOT + "." + name + " " + cause);
  }
}
