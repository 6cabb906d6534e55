package io.cartwheel.server.settings;

import com.typesafe.config.ConfigUtil;
import io.cartwheel.server.support.UserError;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The settings in the variables that begin with {@code CARTWHEEL_}. Other programs write to the
 * environment too, so an unknown variable is only a warning.
 */
final class EnvironmentSettings {
  private static final String PREFIX = "CARTWHEEL_";

  static final String TOOL_PREFIX = "CARTWHEEL_CLI_";

  /** Read by the launcher. */
  private static final String JAVA_OPTS = "CARTWHEEL_JAVA_OPTS";

  /** Those of a storage engine whose name is one word; only the engine knows its settings. */
  private static final Pattern OF_ENGINE =
      Pattern.compile("CARTWHEEL_STORAGE_([A-Z0-9]+)_([A-Z0-9_]+)");

  /** What Kubernetes appends to a Service's name in the variables that it injects. */
  private static final Pattern SERVICE_SUFFIX =
      Pattern.compile("_(SERVICE_HOST|SERVICE_PORT(_\\w+)?|PORT(_\\d+_(TCP|UDP|SCTP)(_\\w+)?)?)$");

  private static final Pattern SERVICE_URL = Pattern.compile("(tcp|udp|sctp)://.*");

  private EnvironmentSettings() {}

  /**
   * Texts by path below {@code cartwheel.}.
   *
   * @throws UserError if a value could not be decoded
   */
  static Map<String, String> read(Map<String, String> environment, Consumer<String> warnings) {
    Map<String, String> texts = new TreeMap<>();
    List<String> injected = new ArrayList<>();
    for (Map.Entry<String, String> variable : new TreeMap<>(environment).entrySet()) {
      String name = variable.getKey();
      if (!name.startsWith(PREFIX) || name.equals(JAVA_OPTS) || name.startsWith(TOOL_PREFIX)) {
        continue;
      }
      String path = pathOf(name);
      if (isOfService(name, environment)) {
        injected.add(name);
      } else if (path == null) {
        warnings.accept(
            "environment variable "
                + name
                + " is no setting, and is ignored; allowed: CARTWHEEL_ and a setting's name in upper"
                + " case with _ for dots and dashes, as CARTWHEEL_RESP_PORT");
      } else {
        UserError.requireDecoded("environment variable " + name, variable.getValue());
        texts.put(path, variable.getValue());
      }
    }
    if (!injected.isEmpty()) {
      warnings.accept(
          "environment variables that describe a Kubernetes Service are ignored (enableServiceLinks:"
              + " false removes them): "
              + String.join(", ", injected));
    }
    return texts;
  }

  /**
   * The name alone does not tell: a Service called cartwheel-peer injects CARTWHEEL_PEER_PORT,
   * which is also a setting. But the {@code _PORT} variable of a Service is always a URL.
   */
  private static boolean isOfService(String name, Map<String, String> environment) {
    Matcher suffix = SERVICE_SUFFIX.matcher(name);
    if (!suffix.find()) {
      return false;
    }
    String service = name.substring(0, suffix.start());
    return SERVICE_URL.matcher(environment.getOrDefault(service + "_PORT", "")).matches();
  }

  private static @Nullable String pathOf(String variable) {
    for (Setting setting : SettingTable.ALL) {
      if (variable.equals(setting.variable())) {
        return setting.name();
      }
    }
    for (Setting setting : SettingTable.KEYSPACE) {
      if (variable.equals(setting.variable().replace(PREFIX, PREFIX + "KEYSPACES_DEFAULT_"))) {
        return "keyspaces.default." + setting.name();
      }
    }
    Matcher parts = OF_ENGINE.matcher(variable);
    return parts.matches()
        ? ConfigUtil.joinPath(
            "storage",
            parts.group(1).toLowerCase(Locale.ROOT),
            parts.group(2).toLowerCase(Locale.ROOT).replace('_', '-'))
        : null;
  }
}
