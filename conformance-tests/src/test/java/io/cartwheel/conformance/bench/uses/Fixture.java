package io.cartwheel.conformance.bench.uses;

import io.cartwheel.conformance.bench.load.BlockingConnection;
import io.cartwheel.conformance.bench.load.Step;
import io.cartwheel.conformance.bench.load.Target;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** The keys that must exist before a use runs. Several uses may share them. */
public record Fixture(Data data, Size size) {
  private static final int PIPELINE = 100;

  /**
   * @param scale the option {@code --keys}
   * @throws IOException if the server refuses a command
   */
  public void store(Target target, int scale) throws IOException {
    Stream<List<Step>> batches = data.writes(size, scale).gather(Gatherers.windowFixed(PIPELINE));
    try (BlockingConnection connection = BlockingConnection.open(target)) {
      for (Iterator<List<Step>> batch = batches.iterator(); batch.hasNext(); ) {
        connection.call(batch.next());
      }
    }
  }
}
