package io.cartwheel.server.cli;

import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueFactory;
import org.jspecify.annotations.NullMarked;

/** What {@code --json} prints. */
@NullMarked
final class JsonOutput {
  private JsonOutput() {}

  /** One line for a value made of maps, lists, strings, numbers and booleans. */
  static String of(Object value) {
    return ConfigValueFactory.fromAnyRef(value).render(ConfigRenderOptions.concise());
  }
}
