package io.cartwheel.storage.log;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.Pin;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.UnavailableException;
import org.jspecify.annotations.Nullable;

/**
 * A pin of rows that are still in the write buffer. It becomes the engine's own when their
 * generation has been loaded, before the next one is.
 */
final class DeferredPin implements Pin {
  private @Nullable Pin inEngine;
  private boolean isClosed;

  synchronized void onLoaded(BackingStore engine) {
    if (!isClosed) {
      inEngine = engine.pin();
    }
  }

  @Override
  public synchronized StorageIterator scan(
      Table table, byte @Nullable [] from, byte @Nullable [] to) {
    if (isClosed) {
      throw new IllegalStateException("this pin is closed");
    } else if (inEngine == null) {
      throw new UnavailableException("the pinned rows are still in the write buffer", null);
    }
    return inEngine.scan(table, from, to);
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    if (inEngine != null) {
      inEngine.close();
    }
  }
}
