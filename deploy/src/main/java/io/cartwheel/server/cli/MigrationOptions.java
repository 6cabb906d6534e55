package io.cartwheel.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.live.KeptKeyCheck;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.KeptKeys;
import io.cartwheel.server.migration.sink.OnConflict;
import io.cartwheel.server.migration.sink.Selection;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.ClientTls;
import io.cartwheel.server.tls.PemFile;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that import and export share. */
final class MigrationOptions {
  static final String PASSWORD_VARIABLE = "CARTWHEEL_REDIS_PASSWORD";
  static final String PASSWORD_HELP =
      "Cartwheel's password is read from REDISCLI_AUTH. That of the Redis comes from the URL,"
          + " --password-file, --askpass or "
          + PASSWORD_VARIABLE
          + ".";

  /** The options that say how to connect to a running Redis. */
  private static final List<String> CONNECTION =
      List.of("--password-file", "--askpass", "--redis-cacert", "--redis-cert", "--redis-key");

  @Option(
      names = "--match",
      paramLabel = "PATTERN",
      description = "Only keys that match, as in SCAN.")
  private @Nullable String match;

  @Option(
      names = "--exclude",
      paramLabel = "PATTERN",
      description =
          "Leave out the keys that match; can be repeated. They are not copied, compared or"
              + " deleted on either side.")
  private List<String> excluded = new ArrayList<>();

  @Option(
      names = "--db",
      paramLabel = "N",
      split = ",",
      converter = Natural.class,
      description =
          "Only this database; can be repeated. Keys keep their database number. Default:"
              + " all, or the one in the URL.")
  private List<Integer> databases = new ArrayList<>();

  @Option(
      names = "--on-conflict",
      paramLabel = "keep|replace",
      converter = Conflict.class,
      description =
          "What to do with a key that the target has already. Default: keep it, and report a problem if it differs.")
  private @Nullable OnConflict onConflict;

  @Option(
      names = "--delete-extra",
      description =
          "Delete the target's selected keys that the source does not have, whoever wrote"
              + " them.")
  private boolean deletesExtra;

  @Option(
      names = "--rate",
      paramLabel = "KEYS",
      converter = Natural.class,
      description =
          "Read at most so many keys per second, in the first copy or to verify; 0 for no"
              + " limit. Default: 0, but 10000 to verify.")
  private @Nullable Integer keysPerSecond;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "File with the password of the Redis.")
  private @Nullable Path passwordFile;

  @Option(names = "--askpass", description = "Prompt for the password of the Redis.")
  private boolean asksPassword;

  @Option(
      names = "--redis-cacert",
      paramLabel = "FILE",
      description = "CA certificates to trust for a rediss:// URL, beside those of the JVM.")
  private @Nullable Path authoritiesFile;

  @Option(
      names = "--redis-cert",
      paramLabel = "FILE",
      description = "Client certificate for a rediss:// URL. Redis demands one by default.")
  private @Nullable String certificateFile;

  @Option(
      names = "--redis-key",
      paramLabel = "FILE",
      description = "That certificate's unencrypted key. Default: the same file.")
  private @Nullable String keyFile;

  static final class Natural extends WholeNumber {
    Natural() {
      super(0, 999_999_999);
    }
  }

  static final class Conflict implements ITypeConverter<OnConflict> {
    @Override
    public OnConflict convert(String text) {
      return switch (text) {
        case "keep" -> OnConflict.KEEP;
        case "replace" -> OnConflict.REPLACE;
        default -> throw new TypeConversionException("allowed: keep, replace");
      };
    }
  }

  /**
   * What the options select; what they leave open is as in {@code defaults}, whose exclusions stay.
   */
  Selection selection(Selection defaults) {
    if (match != null) {
      UserError.requireDecoded("option --match", match);
    }
    excluded.forEach(pattern -> UserError.requireDecoded("option --exclude", pattern));
    return new Selection(
        match == null ? defaults.match() : match.getBytes(UTF_8),
        Stream.concat(
                defaults.excluded().stream(),
                excluded.stream().map(pattern -> pattern.getBytes(UTF_8)))
            .toList(),
        databases.isEmpty() ? defaults.databases() : databases);
  }

  OnConflict onConflict() {
    return onConflict == null ? OnConflict.KEEP : onConflict;
  }

  boolean comparesKeptKeys() {
    return onConflict == null;
  }

  KeptKeys keptKeys(ServerUrl target, Report report) {
    return comparesKeptKeys() ? new KeptKeyCheck(target, report) : KeptKeys.IGNORED;
  }

  boolean deletesExtra() {
    return deletesExtra;
  }

  long keysPerSecond(long otherwise) {
    return keysPerSecond == null ? otherwise : keysPerSecond;
  }

  /** The text of the file of CA certificates; empty if there is none. */
  String authorities() throws IOException {
    return authoritiesFile == null ? "" : new String(Files.readAllBytes(authoritiesFile), UTF_8);
  }

  /** The PEM text of the client certificate and its key; empty if there is none. */
  String identity() throws IOException {
    if (certificateFile == null && keyFile != null) {
      throw UserError.usage("option --redis-key needs --redis-cert");
    }
    return (certificateFile == null
            ? ""
            : PemFile.read("--redis-cert", certificateFile).text() + "\n")
        + (keyFile == null ? "" : PemFile.read("--redis-key", keyFile).text());
  }

  /** The Redis that a URL names, with its password from wherever the user has put it. */
  ServerUrl redis(String text) throws IOException {
    ServerUrl url;
    try {
      url = ServerUrl.parse(text);
    } catch (IllegalArgumentException e) {
      throw UserError.usage(String.valueOf(e.getMessage()));
    }
    String identity = identity();
    if (authoritiesFile != null || !identity.isEmpty()) {
      if (!url.usesTls()) {
        throw UserError.usage(
            "option %s needs a rediss:// URL"
                .formatted(identity.isEmpty() ? "--redis-cacert" : "--redis-cert"));
      }
      url = url.withTls(ClientTls.trustingAlso(authorities(), identity));
    }
    if (passwordFile != null) {
      return url.withPassword(Files.readString(passwordFile).replaceFirst("\\R\\z", ""));
    } else if (asksPassword) {
      return url.withPassword(prompt(url));
    }
    String variable = System.getenv(PASSWORD_VARIABLE);
    return url.password() == null && variable != null && !variable.isEmpty()
        ? url.withPassword(variable)
        : url;
  }

  @SuppressWarnings("SystemConsoleNull") // It is null without a terminal from Java 25 on.
  private static String prompt(ServerUrl url) {
    Console console = System.console();
    char[] typed = console == null ? null : console.readPassword("Password of %s: ", url);
    if (typed == null) {
      throw UserError.usage("option --askpass needs a terminal; allowed: --password-file");
    }
    return new String(typed);
  }

  /** As {@link #allowOnly}, for a usage that connects to a running Redis. */
  static void allowConnectionAnd(CommandSpec command, String usage, String... allowed) {
    allowOnly(
        command,
        usage,
        Stream.concat(CONNECTION.stream(), Stream.of(allowed)).toArray(String[]::new));
  }

  /** Refuses an option that was given but would have no effect. */
  static void allowOnly(CommandSpec command, String usage, String... allowed) {
    Set<String> names = new HashSet<>(NodeOptions.NAMES);
    names.add("--json");
    names.addAll(List.of(allowed));
    for (OptionSpec option : command.commandLine().getParseResult().matchedOptions()) {
      if (!names.contains(option.longestName())) {
        throw UserError.usage("option " + option.longestName() + " does not apply to " + usage);
      }
    }
  }
}
