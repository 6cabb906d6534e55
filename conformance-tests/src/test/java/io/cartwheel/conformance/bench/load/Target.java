package io.cartwheel.conformance.bench.load;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Where commands go.
 *
 * @param port of 127.0.0.1
 * @param confirmation commands that follow writes in their pipeline, such as {@code WAIT}
 */
@NullMarked
public record Target(int port, List<Step> confirmation) {
  /** The batch, followed by the confirmation if the batch writes. */
  public List<Step> confirmed(List<Step> batch) {
    return confirmation.isEmpty() || batch.stream().noneMatch(Step::isWrite)
        ? batch
        : Stream.concat(batch.stream(), confirmation.stream()).toList();
  }
}
