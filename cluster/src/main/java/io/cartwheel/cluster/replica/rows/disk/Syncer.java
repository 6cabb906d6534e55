package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.cluster.environment.EventLoop;

/**
 * {@code fsync = everysec}: once a second, if something was written that asks for it, brings
 * everything to the disk, off the loop. There is one for the node, on one shard's loop. No second
 * sync starts while one is running; the next begins with the next second.
 */
public final class Syncer {
  static final long PERIOD_MILLIS = 1_000;

  private final EventLoop loop;
  private final Disk disk;
  private boolean syncing;

  public Syncer(EventLoop loop, Disk disk) {
    this.loop = loop;
    this.disk = disk;
  }

  /** Starts; from any thread, once. */
  public void start() {
    loop.schedule(PERIOD_MILLIS, this::onSecond);
  }

  private void onSecond() {
    if (disk.isBroken()) {
      return;
    }
    loop.schedule(PERIOD_MILLIS, this::onSecond);
    if (!syncing && disk.isSyncDue()) {
      syncing = true;
      disk.onIo(disk::sync, loop, ignored -> syncing = false);
    }
  }
}
