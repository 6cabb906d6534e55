package io.cartwheel.conformance.bench.load;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** A server has answered with an error, whose text is the message. */
@NullMarked
final class RefusedException extends IOException {
  private static final long serialVersionUID = 1;

  RefusedException(String error) {
    super(error);
  }
}
