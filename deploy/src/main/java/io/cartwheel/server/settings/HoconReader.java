package io.cartwheel.server.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigResolver;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import io.cartwheel.server.support.UserError;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses a HOCON file and the files that it includes, each decoded by {@link HoconText}. */
final class HoconReader {
  /** Far more than any settings; keeps a data file given by mistake off the heap. */
  private static final int MAX_BYTES = 16 << 20;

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
    String text = HoconText.decode(name, bytes(file));
    sources.add(text);
    ConfigParseOptions options =
        ConfigParseOptions.defaults()
            .setSyntaxFromFilename(name)
            .setOriginDescription(name)
            .setIncluder(new Includer(file, depth + 1, null));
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

  private static byte[] bytes(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw UserError.usage(
            "settings file '" + file + "' is too long; allowed: " + MAX_BYTES + " bytes");
      }
      return bytes;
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

  /** Reads included files; leaves URLs, class path resources and missing files to the library. */
  private final class Includer implements ConfigIncluder, ConfigIncluderFile {
    private final Path including;
    private final int depth;
    private final @Nullable ConfigIncluder library;

    Includer(Path including, int depth, @Nullable ConfigIncluder library) {
      this.including = including;
      this.depth = depth;
      this.library = library;
    }

    @Override
    public ConfigIncluder withFallback(ConfigIncluder fallback) {
      return new Includer(including, depth, fallback);
    }

    @Override
    @SuppressWarnings("NullAway") // The parser calls withFallback first.
    public ConfigObject include(ConfigIncludeContext context, String name) {
      return include(including.resolveSibling(name), () -> library.include(context, name));
    }

    @Override
    @SuppressWarnings("NullAway")
    public ConfigObject includeFile(ConfigIncludeContext context, File file) {
      return include(
          file.toPath(), () -> ((ConfigIncluderFile) library).includeFile(context, file));
    }

    /** As HOCON specifies, a name without an extension stands for a file of each syntax. */
    private ConfigObject include(Path path, Supplier<ConfigObject> otherwise) {
      Stream<Path> files =
          EXTENSIONS.stream().anyMatch(path.toString()::endsWith)
              ? Stream.of(path)
              : EXTENSIONS.stream().map(extension -> Path.of(path + extension));
      ConfigObject included =
          files
              .filter(Files::exists)
              .map(file -> parse(file, depth).root())
              .reduce(ConfigObject::withFallback)
              .orElseGet(otherwise);
      if (included.isEmpty()) {
        warnings.accept(
            "settings file '%s' includes '%s', which is missing or sets nothing"
                .formatted(including, path.getFileName()));
      }
      return included;
    }
  }
}
