package io.cartwheel.server.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigIncluderURL;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigResolver;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import io.cartwheel.server.support.TextFile;
import io.cartwheel.server.support.UserError;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses a HOCON file and the files that it includes. The library's own reader would alter bytes
 * that are not UTF-8, and read a file with CR line ends as one comment.
 */
final class HoconReader {
  /** Deeper includes are taken for a cycle. */
  private static final int MAX_DEPTH = 50;

  private static final List<String> EXTENSIONS = List.of(".conf", ".json", ".properties");

  private final Consumer<String> warnings;
  private final List<String> sources = new ArrayList<>();

  HoconReader(Consumer<String> warnings) {
    this.warnings = warnings;
  }

  /**
   * The file's root object, with substitutions resolved.
   *
   * @throws UserError naming file, line and cause, but nothing of the file's content
   */
  ConfigObject read(Path file) {
    try {
      ConfigResolveOptions options =
          ConfigResolveOptions.defaults().appendResolver(new DirectoryVariable(file));
      return parse(file, 0).resolve(options).root();
    } catch (ConfigException e) {
      throw HoconText.syntaxError(file.toString(), e);
    }
  }

  /** The source line of a value. An origin does not name its file, so there is one per file. */
  Stream<String> linesOf(ConfigValue value) {
    int before = Math.max(0, value.origin().lineNumber() - 1);
    return sources.stream().flatMap(source -> source.lines().skip(before).limit(1));
  }

  private Config parse(Path file, int depth) {
    String name = file.toString();
    if (depth > MAX_DEPTH) {
      throw UserError.usage("settings file '" + name + "' includes itself");
    }
    String text = HoconText.normalized(textOf(file));
    sources.add(text);
    ConfigParseOptions options =
        ConfigParseOptions.defaults()
            .setSyntaxFromFilename(name)
            .setOriginDescription(name)
            .setIncluder(new Includer(file, depth + 1));
    try {
      Config config = ConfigFactory.parseString(text, options);
      // A directive whose argument has a colon or an equals sign parses, as a key with a space.
      if (config.root().keySet().stream().anyMatch(key -> key.contains(" "))) {
        HoconText.refuseRedisConf(name, text);
      }
      return config;
    } catch (ConfigException e) {
      HoconText.refuseRedisConf(name, text);
      throw HoconText.syntaxError(name, e);
    }
  }

  private static String textOf(Path file) {
    try {
      return TextFile.read(file);
    } catch (TextFile.NotTextException e) {
      throw UserError.usage("settings file '" + file + "' " + e.getReason());
    } catch (IOException e) {
      throw UserError.usage(
          "settings file '" + file + "' cannot be read; give a readable file with --config");
    }
  }

  /** Lets a file name its own directory, so that it can move together with its certificates. */
  private record DirectoryVariable(Path file) implements ConfigResolver {
    @Override
    public @Nullable ConfigValue lookup(String name) {
      return name.equals("CARTWHEEL_CONFIG_DIR")
          ? ConfigValueFactory.fromAnyRef(String.valueOf(file.toAbsolutePath().getParent()))
          : null;
    }

    @Override
    public ConfigResolver withFallback(ConfigResolver fallback) {
      throw new UnsupportedOperationException("this resolver is the last");
    }
  }

  private final class Includer implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderURL {
    private final Path including;
    private final int depth;

    Includer(Path including, int depth) {
      this.including = including;
      this.depth = depth;
    }

    @Override
    public ConfigIncluder withFallback(ConfigIncluder library) {
      return this;
    }

    @Override
    public ConfigObject include(ConfigIncludeContext context, String name) {
      if (name.matches("(?i)(file|https?|ftp|jar):.*")) {
        throw urlRefused();
      }
      return include(context, including.resolveSibling(name));
    }

    @Override
    public ConfigObject includeFile(ConfigIncludeContext context, File file) {
      return include(context, file.toPath());
    }

    @Override
    public ConfigObject includeURL(ConfigIncludeContext context, URL url) {
      throw urlRefused();
    }

    private UserError urlRefused() {
      return UserError.usage("settings file '" + including + "' includes a URL; allowed: a path");
    }

    /** As HOCON specifies, a name without an extension stands for a file of each syntax. */
    private ConfigObject include(ConfigIncludeContext context, Path path) {
      Stream<Path> files =
          EXTENSIONS.stream().anyMatch(path.toString()::endsWith)
              ? Stream.of(path)
              : EXTENSIONS.stream().map(extension -> Path.of(path + extension));
      ConfigObject included =
          files
              .filter(Files::exists)
              .map(file -> parse(file, depth).root())
              .reduce(ConfigObject::withFallback)
              .orElseGet(() -> missing(context, path));
      if (included.isEmpty()) {
        warnings.accept(
            "settings file '%s' includes '%s', which is missing or sets nothing"
                .formatted(including, path.getFileName()));
      }
      return included;
    }

    private ConfigObject missing(ConfigIncludeContext context, Path path) {
      if (!context.parseOptions().getAllowMissing()) {
        throw UserError.usage(
            "settings file '%s': an included file cannot be read: '%s' is missing"
                .formatted(including, path.getFileName()));
      }
      return ConfigFactory.empty().root();
    }
  }
}
