package io.cartwheel.cluster.bus.tracking;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.ClusterEvent;
import io.cartwheel.cluster.request.ClusterBus.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Coalesces the changes of a burst, such as a flush, so that clients get a few long invalidations
 * instead of one for each key. Outside a burst each write is passed on at once, and within one at
 * the end of a short window. On the loop only.
 */
public final class ChangeBursts {
  private static final int WINDOW_MILLIS = 10;

  /** A burst begins with more writes than this in one window. */
  private static final int BEGINS_ABOVE_WRITES = 16;

  /** It ends after a window with fewer. */
  private static final int ENDS_BELOW_WRITES = 4;

  /** So much is passed on without waiting for the window's end. */
  private static final int MAX_BYTES = 256 << 10;

  private final EventLoop loop;
  private final Consumer<List<Change>> onChanged;
  private List<Change> held = new ArrayList<>();
  private long heldBytes;
  private boolean isWindowOpen;
  private boolean isBurst;
  private int writesInWindow;

  public ChangeBursts(EventLoop loop, Consumer<List<Change>> onChanged) {
    this.loop = loop;
    this.onChanged = onChanged;
  }

  /** The changes of one write stay together. */
  public void onWrite(List<Change> changes) {
    if (!isWindowOpen) {
      openWindow();
    }
    writesInWindow++;
    isBurst |= writesInWindow > BEGINS_ABOVE_WRITES;
    for (Change change : changes) {
      held.add(change);
      heldBytes += ClusterEvent.OVERHEAD_BYTES + change.key().key().length;
    }
    if (!isBurst || heldBytes > MAX_BYTES) {
      passOn();
    }
  }

  private void openWindow() {
    isWindowOpen = true;
    writesInWindow = 0;
    loop.schedule(WINDOW_MILLIS, this::onWindowEnded);
  }

  private void onWindowEnded() {
    isWindowOpen = false;
    isBurst &= writesInWindow >= ENDS_BELOW_WRITES;
    if (isBurst) {
      openWindow();
    }
    if (!held.isEmpty()) {
      passOn();
    }
  }

  private void passOn() {
    List<Change> changes = held;
    held = new ArrayList<>();
    heldBytes = 0;
    onChanged.accept(changes);
  }
}
