package io.cartwheel.conformance.backup;

import io.cartwheel.server.Main;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs a tool with frequent full collections, whose log shows the live heap. A young collection
 * does not show it: segments that are read ahead get promoted, and then stay behind as garbage.
 */
public final class CollectingMain {
  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private CollectingMain() {}

  public static void main(String[] arguments) throws Exception {
    Thread collector = new Thread(CollectingMain::collect, "collector");
    collector.setDaemon(true);
    collector.start();
    Main.main(arguments);
  }

  private static void collect() {
    while (true) {
      System.gc();
      LockSupport.parkNanos(INTERVAL_NANOS);
    }
  }
}
