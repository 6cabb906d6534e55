package io.cartwheel.server.settings;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigUtil;
import io.cartwheel.server.support.UserError;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Where settings come from: the file, the environment, and {@code -Dkey=value} after the
 * subcommand; the later win. Gives texts by path; what they mean is {@link Settings}' business.
 */
public final class SettingSources {
  /** Begins the environment variables that are no settings, because the tools read them. */
  public static final String TOOL_VARIABLE_PREFIX = EnvironmentSettings.TOOL_PREFIX;

  private final Map<String, String> texts = new TreeMap<>();
  private final Set<String> overridden = new HashSet<>();
  private final List<String> warnings = new ArrayList<>();

  /** Texts by path below {@code cartwheel.}, quoted as in HOCON; in order of paths. */
  public Map<String, String> texts() {
    return texts;
  }

  /** Checks the texts, as {@link Settings#Settings(Map)} does. */
  public Settings toSettings() {
    return new Settings(texts, overridden);
  }

  /** What was ignored, or is probably a mistake; a line each. */
  public List<String> warnings() {
    return warnings;
  }

  /** Takes a HOCON file, as {@link FileSettings#read} does. */
  public void addFile(Path file) {
    texts.putAll(FileSettings.read(file, warnings::add));
  }

  /** Takes environment variables, as {@link EnvironmentSettings#read} does. */
  public void addEnvironment(Map<String, String> environment) {
    EnvironmentSettings.read(environment, warnings::add).forEach(this::override);
  }

  /**
   * Takes {@code key=value}, the key with or without {@code cartwheel.}.
   *
   * @throws UserError if it has another form
   */
  public void addOverride(String assignment) {
    String option = "option '-D" + assignment.replaceFirst("(?s)[^\\w.-].*", "") + "'";
    int equals = assignment.indexOf('=');
    if (equals < 1) {
      throw UserError.usage(option + "; allowed: -Dkey=value, as -Dcartwheel.resp.port=7001");
    }
    UserError.requireDecoded(option, assignment);
    List<String> path;
    try {
      path = new ArrayList<>(ConfigUtil.splitPath(assignment.substring(0, equals)));
    } catch (ConfigException e) {
      throw UserError.usage(option + ": the key is not a path; allowed: words joined by dots");
    }
    if (path.get(0).equals(FileSettings.ROOT) && path.size() > 1) {
      path.remove(0);
    }
    override(ConfigUtil.joinPath(path), assignment.substring(equals + 1));
  }

  private void override(String path, String text) {
    texts.put(path, text);
    overridden.add(path);
  }
}
