package io.cartwheel.server.migration.sink;

import io.cartwheel.resp.rdb.RdbRecord;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/** Takes keys, and counts in a report what becomes of each. For one thread. */
public interface KeySink extends Closeable {
  /**
   * Stores a key, possibly later. A value without parts means that the source has no such key.
   * Whatever reading the value throws is thrown on, and no part of the key stays.
   */
  void write(RdbRecord.Key key, OnConflict onConflict) throws IOException;

  void write(RdbRecord.Library library, OnConflict onConflict) throws IOException;

  /**
   * Announces the keys that may be replaced or deleted next, so that a sink which inspects the
   * target's keys first can do so in one batch. Without it the sink is only slower.
   */
  default void expectOverwrites(int database, List<byte[]> names) throws IOException {}

  /**
   * Whether the target records which keys came from this source. Then a second full copy tells them
   * from the target's own keys, and removes those that the source has deleted.
   */
  default boolean marksKeys() {
    return false;
  }

  /** Whether the target is known to have no key of this name. The value stays unread. */
  default boolean lacks(RdbRecord.Key key) throws IOException {
    return false;
  }

  /** The time by which the target judges expiry. */
  default long nowMillis() throws IOException {
    return System.currentTimeMillis();
  }

  /** Called before the first key of a copy of all keys. */
  default void beginFullCopy() throws IOException {}

  /** Called after its last key. */
  default void endFullCopy() throws IOException {
    flush();
  }

  /** Returns once everything written so far is stored. */
  default void flush() throws IOException {}

  /** Fails if the target may have lost what was written, so that all keys must be copied again. */
  default void requireIntact() throws IOException {}

  /** Called after the last key, if the migration has not failed. */
  default void finish() throws IOException {
    flush();
  }

  @Override
  default void close() throws IOException {}

  /** Opens a sink; again after a connection has broken. */
  @FunctionalInterface
  interface Opener {
    KeySink open() throws IOException;
  }
}
