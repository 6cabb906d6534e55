package io.cartwheel.server.migration.sink;

import io.cartwheel.resp.rdb.RdbRecord;
import java.io.IOException;

/**
 * Is told what a sink has not written because the target already had a key or library of that name.
 */
public interface KeptKeys {
  /** For users who have asked to keep the target's keys. */
  KeptKeys IGNORED = new KeptKeys() {};

  /** Takes the source's key, whose value can be read only during the call. */
  default void add(RdbRecord.Key key) throws IOException {}

  default void add(RdbRecord.Library library) throws IOException {}

  /** Finishes the work on all that has been added. */
  default void flush() throws IOException {}
}
