package io.cartwheel.server.config;

import io.cartwheel.resp.command.ServerConfig.Refusal;
import io.cartwheel.server.settings.ConfigValues;
import io.cartwheel.server.settings.LiveSettings;
import io.cartwheel.server.settings.Setting;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The arguments of one CONFIG SET, checked, and under the settings' own names. */
final class ConfigChange {
  /** Those that {@link NodeSecurity} applies, and may still refuse. */
  final Map<String, String> ofSecurity = new LinkedHashMap<>();

  final Map<String, String> plain = new HashMap<>();
  private final int clientLimit;

  ConfigChange(int clientLimit) {
    this.clientLimit = clientLimit;
  }

  /** Returns the refusal of the first wrong value; null if all are right. */
  @Nullable Refusal add(Map<String, String> values) {
    for (Map.Entry<String, String> entry : values.entrySet()) {
      String name = ConfigNames.ownName(entry.getKey());
      String value = entry.getValue();
      if (ConfigNames.isFlag(name)) {
        if (!value.equalsIgnoreCase("yes")) {
          return new Refusal(name, "argument must be 'yes'");
        }
        continue;
      }
      if (LiveSettings.ALL.contains(name) || ConfigNames.isSlowToSet(name)) {
        Setting setting = ConfigNames.setting(name);
        value = ConfigValues.ownSpelling(setting, value);
        String wrong = ConfigValues.wrong(setting, value);
        if (wrong == null && name.equals("maxclients") && Integer.parseInt(value) > clientLimit) {
          wrong =
              "The operating system is not able to handle the specified number of clients, try with "
                  + clientLimit;
        }
        if (wrong != null) {
          return new Refusal(entry.getKey(), wrong);
        }
      }
      if (ConfigNames.isSlowToSet(name)) {
        byte[] bytes = value.getBytes(StandardCharsets.ISO_8859_1);
        ofSecurity.put(name, new String(bytes, StandardCharsets.UTF_8));
      } else if (ConfigNames.isMutable(name)) {
        plain.put(name, value);
      }
    }
    return null;
  }
}
