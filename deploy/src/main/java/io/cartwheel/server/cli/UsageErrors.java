package io.cartwheel.server.cli;

import static java.util.stream.Collectors.joining;

import io.cartwheel.server.support.UserError;
import java.nio.file.InvalidPathException;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Turns picocli's parse errors into one line that says what is allowed. Picocli's own messages
 * repeat the arguments, which may contain a password.
 */
final class UsageErrors {
  private static final Pattern OPTION_NAME = Pattern.compile("--[\\w.-]*|-\\w");

  private UsageErrors() {}

  static UserError of(ParameterException error) {
    if (error instanceof UnmatchedArgumentException unmatched) {
      return unknown(unmatched.getUnmatched().get(0), error.getCommandLine().getCommandSpec());
    }
    if (error instanceof MissingParameterException missing
        && missing.getMissing().get(0) instanceof OptionSpec option) {
      return UserError.usage("option " + option.longestName() + " has no value");
    }
    if (error.getCause() instanceof InvalidPathException invalid) {
      return invalidPath(invalid);
    }
    if (error.getCause() instanceof TypeConversionException reason
        && error.getArgSpec() instanceof OptionSpec option) {
      return UserError.usage(
          "option "
              + option.longestName()
              + (error.getValue().contains("@")
                  ? " has a user or password; allowed: a password in REDISCLI_AUTH"
                  : " is '" + error.getValue() + "'; " + reason.getMessage()));
    }
    return UserError.usage(
        error.getMessage() + "; allowed: " + options(error.getCommandLine().getCommandSpec()));
  }

  /** Shows only the name of the option, because the rest may be a password. */
  static UserError unknown(String argument, CommandSpec command) {
    Matcher name = OPTION_NAME.matcher(argument);
    String allowed = "allowed: " + options(command);
    if (!name.lookingAt()) {
      return UserError.usage("an argument belongs to no option; " + allowed);
    }
    List<String> names =
        command.options().stream()
            .filter(option -> !option.hidden())
            .map(OptionSpec::longestName)
            .filter(known -> known.startsWith("--"))
            .toList();
    return UserError.usage(
        "option '" + name.group() + "'; " + Typos.question(name.group(), names).orElse(allowed));
  }

  static UserError invalidPath(InvalidPathException cause) {
    return UserError.usage(
        "a path cannot be used (accents need a locale such as LC_ALL=C.UTF-8): "
            + cause.getMessage());
  }

  private static String options(CommandSpec command) {
    return command.options().stream()
        .filter(option -> !option.hidden())
        .sorted(Comparator.comparing(OptionSpec::usageHelp))
        .map(UsageErrors::synopsis)
        .collect(joining(", "));
  }

  /** An option as it is typed: {@code --json}, {@code --port PORT} or {@code -Dkey=value}. */
  static String synopsis(OptionSpec option) {
    String name = option.longestName();
    return option.arity().max() == 0
        ? name
        : name + (name.startsWith("--") ? " " : "") + option.paramLabel();
  }
}
