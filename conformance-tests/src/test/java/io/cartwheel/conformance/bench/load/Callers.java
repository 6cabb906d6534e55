package io.cartwheel.conformance.bench.load;

import io.cartwheel.conformance.bench.load.ClosedLoop.Load;
import io.cartwheel.conformance.bench.load.ClosedLoop.Result;
import io.cartwheel.conformance.bench.load.ClosedLoop.Shape;
import io.cartwheel.conformance.bench.load.ClosedLoop.Until;
import java.io.IOException;
import java.util.List;

/**
 * The {@link Capacity#CONNECTIONS} callers of an application, each of which sends one command and
 * waits for its reply. With fewer connections than that, they share them evenly, as under ioredis,
 * Lettuce or StackExchange.Redis.
 */
public record Callers(int connections) {
  public String name() {
    return connections == 1 ? "1 connection" : connections + " connections";
  }

  /**
   * @param load is given the number of the caller, in place of that of the connection
   */
  public Result run(List<Integer> ports, Load load, long millis) throws IOException {
    int each = Math.max(1, Math.round((float) Capacity.CONNECTIONS / connections));
    // Replies come in order, so a connection's callers take turns. Each begins at another step.
    Load inTurn =
        (connection, number, out) -> {
          int caller = (int) (number % each);
          load.write(connection * each + caller, number / each + caller, out);
        };
    return ClosedLoop.run(new Shape(ports, connections, each, true), inTurn, Until.millis(millis));
  }
}
