package io.cartwheel.cluster.environment;

import org.jspecify.annotations.Nullable;

/** What a node remembers besides its rows: a few small values under short names. */
public interface Memory {
  /** The value, or null. */
  byte @Nullable [] get(String name);

  /** Stores the value; returns once it is on the disk. */
  void put(String name, byte[] value);

  /** Like {@link #put}, but returns false if it cannot be stored now, as on a full disk. */
  default boolean tryPut(String name, byte[] value) {
    put(name, value);
    return true;
  }
}
