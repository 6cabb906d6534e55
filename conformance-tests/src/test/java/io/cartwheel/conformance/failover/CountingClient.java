package io.cartwheel.conformance.failover;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** An application that reads before it writes. It connects when it is first used. */
@NullMarked
interface CountingClient extends AutoCloseable {
  /**
   * Reads a counter, and increments it in a MULTI. Returns its new value, or the library's error.
   */
  String count(String key) throws IOException;

  @Override
  void close();
}
