package io.cartwheel.conformance.bench;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/** What the benchmark's command lines share. Each of their {@code int} options counts from 1. */
final class Arguments {
  private static final int MILLIS_PER_SECOND = 1_000;
  private static final int HELP_COLUMNS = 110;

  /** What is wrong with a command line, in one line. */
  static final class WrongUsageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    WrongUsageException(String message) {
      super(message);
    }
  }

  /** Reads seconds, which may have a fraction, as milliseconds. */
  static final class Seconds implements ITypeConverter<Long> {
    @Override
    public Long convert(String value) {
      if (!value.matches("\\d{1,6}(\\.\\d{1,3})?") || Double.parseDouble(value) == 0) {
        throw new TypeConversionException("'" + value + "'; allowed: seconds above 0, as 2 or 0.5");
      }
      return Math.round(Double.parseDouble(value) * MILLIS_PER_SECOND);
    }
  }

  private Arguments() {}

  /** Fills the annotated fields of {@code options}. */
  static <T> T parse(T options, List<String> words) {
    try {
      commandLine(options).parseArgs(words.toArray(String[]::new));
      return options;
    } catch (ParameterException e) {
      throw new WrongUsageException(e.getMessage() + "; see --help");
    }
  }

  static String help(Object options) {
    return commandLine(options).getUsageMessage(CommandLine.Help.Ansi.OFF);
  }

  /** The words of a list option, which is null if it is not given. */
  static List<String> choices(
      String option, List<String> given, List<String> allowed, List<String> otherwise) {
    if (given != null && !allowed.containsAll(given)) {
      throw new WrongUsageException(
          "option %s is '%s'; allowed: %s"
              .formatted(option, String.join(",", given), String.join(",", allowed)));
    }
    return given == null ? otherwise : List.copyOf(given);
  }

  private static CommandLine commandLine(Object options) {
    return new CommandLine(options)
        // deploy/bin/bench looks for "--only PART" to install what a part needs.
        .setSeparator(" ")
        .setOverwrittenOptionsAllowed(true)
        .setUsageHelpWidth(HELP_COLUMNS)
        .registerConverter(int.class, Arguments::positive)
        .registerConverter(Integer.class, Arguments::positive);
  }

  private static int positive(String value) {
    if (!value.matches("[1-9]\\d{0,8}")) {
      throw new TypeConversionException("'" + value + "'; allowed: a number from 1");
    }
    return Integer.parseInt(value);
  }
}
