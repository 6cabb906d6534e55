package io.cartwheel.cluster.transport.loop;

import java.util.stream.Stream;

/** Which {@link Io} tests use. */
public final class Ios {
  /** For {@code MethodSource}: all that work on this machine. */
  public static final String AVAILABLE = "io.cartwheel.cluster.transport.loop.Ios#available";

  private Ios() {}

  static Stream<Io> available() {
    return Stream.of(Io.values()).filter(Io::isAvailable);
  }

  /** For tests that run with one only: the best, or as in {@code -Dcartwheel.io=io_uring}. */
  public static Io chosen() {
    return Io.named(System.getProperty("cartwheel.io", "auto"));
  }
}
