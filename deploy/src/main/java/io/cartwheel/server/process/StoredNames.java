package io.cartwheel.server.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import io.cartwheel.cluster.membership.stored.DirectoryOwner;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.storage.DataDirectory;
import java.nio.charset.Charset;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps data usable whose node name, cluster name or path was stored by a release that misread text
 * settings: {@code 007} as {@code 7}, {@code true} as {@code yes}, an accent as U+FFFD. The node
 * runs under the stored spelling, which its peers know it by.
 */
public final class StoredNames {
  private static final Logger log = LoggerFactory.getLogger(StoredNames.class);

  private StoredNames() {}

  /** The settings with the directory that has the node's data, if that has a misread path. */
  static Settings withDirectory(Settings settings) {
    return adopt(settings, "node.data-dir", StoredNames::holdsData);
  }

  /** The settings with the names that the directory has stored, if those were misread. */
  public static Settings withOwner(Settings settings, @Nullable DirectoryOwner owner) {
    if (owner == null) {
      return settings;
    }
    Settings named = adopt(settings, "node.name", owner.name().toString()::equals);
    return adopt(named, "cluster.name", owner.clusterName()::equals);
  }

  private static Settings adopt(Settings settings, String name, Predicate<String> isStored) {
    String typed = settings.text(name);
    if (isStored.test(typed)) {
      return settings;
    }
    for (String spelling : misreadings(typed)) {
      if (isStored.test(spelling)) {
        log.warn(
            "setting cartwheel.{} is '{}', which an earlier release has stored as '{}'; the node"
                + " uses that. Set it to {}",
            name,
            typed,
            spelling,
            ConfigUtil.quoteString(spelling).replace("\uFFFD", "\\uFFFD"));
        return settings.with(name, spelling);
      }
    }
    return settings;
  }

  private static List<String> misreadings(String typed) {
    List<String> spellings = new ArrayList<>();
    if (typed.matches("-?[0-9.][0-9.eE-]*")) {
      spellings.add(
          String.valueOf(ConfigFactory.parseString("value = " + typed).getAnyRef("value")));
    } else if (typed.equals("true") || typed.equals("false")) {
      spellings.add(typed.equals("true") ? "yes" : "no");
    } else if (!US_ASCII.newEncoder().canEncode(typed)) {
      spellings.add(new String(typed.getBytes(UTF_8), US_ASCII));
      spellings.add(new String(typed.getBytes(Charset.forName("windows-1252")), UTF_8));
      spellings.add(typed.replaceAll("[^\\x00-\\x7f]", "\uFFFD"));
    }
    return spellings;
  }

  private static boolean holdsData(String path) {
    try {
      return DataDirectory.exists(Path.of(path));
    } catch (InvalidPathException e) {
      return false;
    }
  }
}
