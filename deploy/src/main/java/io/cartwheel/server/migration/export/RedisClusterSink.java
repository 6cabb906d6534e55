package io.cartwheel.server.migration.export;

import io.cartwheel.cluster.ring.Position;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.server.client.SlotOwner;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.SkippedKeyException;
import io.cartwheel.server.migration.sink.KeySink;
import io.cartwheel.server.migration.sink.OnConflict;
import java.io.IOException;
import java.util.List;

/**
 * Writes each key to the master of its hash slot, and libraries to all masters. It follows no
 * redirection, because a failover can lose acknowledged writes: the export has to scan again.
 */
final class RedisClusterSink implements KeySink {
  private final List<KeySink> sinks;
  private final KeySink[] sinksBySlot = new KeySink[Position.SLOTS];

  /**
   * @param sinks one for each master; the caller closes them
   */
  RedisClusterSink(List<SlotOwner> masters, List<KeySink> sinks) {
    this.sinks = sinks;
    for (int i = 0; i < masters.size(); i++) {
      KeySink sink = sinks.get(i);
      masters.get(i).slots().stream().forEach(slot -> sinksBySlot[slot] = sink);
    }
  }

  @Override
  public void write(RdbRecord.Key key, OnConflict onConflict) throws IOException {
    if (key.database() == 0) {
      sinksBySlot[Position.slotOf(key.name())].write(key, onConflict);
    } else if (key.value().next() != null) {
      throw new SkippedKeyException(Problem.Reason.REFUSED, "a Redis Cluster has only database 0");
    }
  }

  @Override
  public void write(RdbRecord.Library library, OnConflict onConflict) throws IOException {
    for (KeySink sink : sinks) {
      sink.write(library, onConflict);
    }
  }

  @Override
  public boolean lacks(RdbRecord.Key key) throws IOException {
    return sinksBySlot[Position.slotOf(key.name())].lacks(key);
  }

  @Override
  public void flush() throws IOException {
    for (KeySink sink : sinks) {
      sink.flush();
    }
  }
}
