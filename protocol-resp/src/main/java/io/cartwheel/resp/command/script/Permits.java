package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.request.TransactionRequest;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** A fair semaphore that calls back instead of blocking. Safe for use by all threads. */
final class Permits {
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int free;

  /** Whether a thread is in {@link #grant}. It keeps callbacks that release from recursing. */
  private boolean isGranting;

  Permits(int count) {
    this.free = count;
  }

  /**
   * @param granted run with the permit, on any thread, perhaps before this returns
   */
  void acquire(Runnable granted) {
    if (tryAcquire()) {
      granted.run();
      return;
    }
    synchronized (this) {
      waiting.add(granted);
    }
    grant();
  }

  synchronized boolean tryAcquire() {
    if (free == 0 || !waiting.isEmpty()) {
      return false;
    }
    free--;
    return true;
  }

  void release() {
    synchronized (this) {
      free++;
    }
    grant();
  }

  /** A handle by which one transaction takes a permit and gives it back, any number of times. */
  TransactionRequest.Permit newHandle() {
    return new TransactionRequest.Permit() {
      private volatile boolean isHeld;

      @Override
      public void acquire(Runnable granted) {
        Permits.this.acquire(() -> {
          isHeld = true;
          granted.run();
        });
      }

      @Override
      public void release() {
        if (isHeld) {
          isHeld = false;
          Permits.this.release();
        }
      }
    };
  }

  private void grant() {
    synchronized (this) {
      if (isGranting) {
        return;
      }
      isGranting = true;
    }
    for (Runnable next = next(); next != null; next = next()) {
      next.run();
    }
  }

  private synchronized @Nullable Runnable next() {
    isGranting = free > 0 && !waiting.isEmpty();
    if (!isGranting) {
      return null;
    }
    free--;
    return waiting.remove();
  }
}
