package io.cartwheel.server.migration.live;

import io.cartwheel.resp.rdb.RdbRecord;
import java.io.IOException;
import java.util.List;

/** Takes the keys that are read from a server. */
@FunctionalInterface
public interface KeyVisitor {
  /** The value can be read only during the call. */
  void visit(RdbRecord.Key key) throws IOException;

  /** These keys are read next. */
  default void beforeBatch(int database, List<byte[]> names) throws IOException {}

  /** The key that is visited next has concurrent values, of which the newest was chosen. */
  default void onSiblings(int database, byte[] name) {}
}
