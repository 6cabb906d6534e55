package io.cartwheel.server.migration.live;

import java.io.IOException;

/** Other work that a long scan lets run on its thread, whenever it has no replies outstanding. */
@FunctionalInterface
public interface BetweenPages {
  BetweenPages NOTHING = () -> {};

  void run() throws IOException;
}
