package io.cartwheel.cluster.environment;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Limits the memory that I/O threads hold in records which no budget counts yet. */
public interface ReadLimiter {
  /** For I/O that runs on one thread. */
  ReadLimiter NONE = source -> source.get();

  /** Returns the source's record. It may make an I/O thread wait, and call the source again. */
  byte @Nullable [] read(Supplier<byte @Nullable []> source);

  /** Precedes the assembly of a value whose length is known. It may make an I/O thread wait. */
  default void admit(long bytes) {}
}
