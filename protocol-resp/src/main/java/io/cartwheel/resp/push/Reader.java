package io.cartwheel.resp.push;

import org.jspecify.annotations.Nullable;

/**
 * Who has read a key of the {@link TrackingTable}: a connection since it turned tracking on, or the
 * {@link TentativeReads} of one of its calls. Guarded by the lock of {@link Trackers}.
 */
final class Reader {
  /** Orders the readers of a key. */
  final long id;

  /** The connection's own reader, which may be this one. */
  final Reader connection;

  /** Shared by all keys that have only this reader. */
  final Reader[] alone = {this};

  /** Who gets the invalidations. Null for tentative reads, and once the connection has left. */
  @Nullable ClientCache cache;

  /** Of a connection: how often it and its calls occur in the table. */
  long items;

  /** Of a connection: how often {@link Trackers#stopSparing} has been called for it. */
  long doubts;

  Reader(long id, ClientCache cache) {
    this.id = id;
    this.connection = this;
    this.cache = cache;
  }

  Reader(long id, Reader connection) {
    this.id = id;
    this.connection = connection;
  }

  boolean hasLeft() {
    return connection.cache == null;
  }
}
