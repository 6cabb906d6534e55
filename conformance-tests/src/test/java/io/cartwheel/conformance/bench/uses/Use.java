package io.cartwheel.conformance.bench.uses;

import io.cartwheel.conformance.bench.load.Outcome;
import io.cartwheel.conformance.bench.load.Target;
import java.io.IOException;

/**
 * One row of the table.
 *
 * @param family its name without the size
 * @param commands what one operation is, for the reader
 */
public record Use(String name, String family, String commands, Fixture fixture, Driver driver) {
  /** Runs the use on servers that have its fixture. */
  public interface Driver {
    /**
     * @param scale the option {@code --keys}
     */
    Outcome run(Target target, int scale, long millis) throws IOException;
  }

  /** A failure that ends the run is part of the outcome. */
  public Outcome run(Target target, int scale, long millis) {
    try {
      return driver.run(target, scale, millis);
    } catch (IOException e) {
      return Outcome.of(e);
    }
  }
}
