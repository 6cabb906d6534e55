package io.cartwheel.server.cli;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts an option's value to a number within the bounds that a subclass gives. */
abstract class WholeNumber implements ITypeConverter<Integer> {
  private final int min;
  private final int max;

  static final class Port extends WholeNumber {
    Port() {
      super(1, 65535);
    }
  }

  WholeNumber(int min, int max) {
    this.min = min;
    this.max = max;
  }

  @Override
  public Integer convert(String text) {
    if (!text.matches("\\d{1,9}") || Integer.parseInt(text) < min || Integer.parseInt(text) > max) {
      throw new TypeConversionException("allowed: a whole number from " + min + " to " + max);
    }
    return Integer.parseInt(text);
  }
}
