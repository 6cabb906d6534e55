package io.cartwheel.conformance.bench.load;

import io.cartwheel.conformance.bench.load.ClosedLoop.Load;
import io.cartwheel.conformance.bench.load.ClosedLoop.Result;
import io.cartwheel.conformance.bench.load.ClosedLoop.Shape;
import io.cartwheel.conformance.bench.load.ClosedLoop.Until;
import java.io.IOException;
import java.util.List;

/** How much servers can do once they are warm. */
public final class Capacity {
  /** As many as {@code redis-benchmark} has. */
  public static final int CONNECTIONS = 50;

  private static final int FILL_PIPELINE = 16;

  private Capacity() {}

  /**
   * Writes every key once.
   *
   * @throws IOException where a write is answered with an error
   */
  public static void fill(List<Integer> ports, Workload workload) throws IOException {
    fill(ports, workload.fill(""), workload.keys());
  }

  /** The same for this many writes of any kind. */
  public static void fill(List<Integer> ports, Load writes, int count) throws IOException {
    Shape shape = new Shape(ports, CONNECTIONS, FILL_PIPELINE);
    withoutErrors(ClosedLoop.run(shape, writes, Until.commands(count)));
  }

  /**
   * Writes every key once, reads and writes for this long to warm up, and measures for half as
   * long.
   *
   * @return reads and writes per second, of connections that each send one after the other
   * @throws IOException where one is answered with an error
   */
  public static double warmUp(List<Integer> ports, Workload workload, long millis)
      throws IOException {
    fill(ports, workload);
    mixed(ports, workload, millis);
    return mixed(ports, workload, millis / 2).perSecond();
  }

  private static Result mixed(List<Integer> ports, Workload workload, long millis)
      throws IOException {
    Until until = Until.millis(millis);
    return withoutErrors(ClosedLoop.run(new Shape(ports, CONNECTIONS, 1), workload.mixed(), until));
  }

  private static Result withoutErrors(Result result) throws IOException {
    if (result.errorCount() > 0) {
      throw new IOException("errors in the warm-up: " + result.errors());
    }
    return result;
  }
}
