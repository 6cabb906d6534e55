package io.cartwheel.conformance.bench.load;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * What came of a run of checked operations.
 *
 * @param completed operations in which every reply was as expected
 * @param failures how often each error, wrong reply or lost connection came
 * @param hasErrorReplies whether the server itself has reported any of the failures
 */
@NullMarked
public record Outcome(
    long completed, long nanos, Map<String, Long> failures, boolean hasErrorReplies) {
  /** Of a run that this failure has ended. */
  public static Outcome of(IOException failure) {
    boolean isRefusal = failure instanceof RefusedException;
    String text = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    return new Outcome(0, 0, Map.of(text, 1L), isRefusal);
  }

  public double perSecond() {
    return completed * 1e9 / Math.max(1, nanos);
  }
}
