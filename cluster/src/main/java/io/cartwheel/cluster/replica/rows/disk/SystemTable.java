package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.NamedValue;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.VersionVector;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * This node's copy of the system database on disk: each {@link NamedValue} under its dot (actor and
 * counter, 8 bytes each), and the version vector under the single byte 0.
 */
public final class SystemTable implements SystemStore {
  private static final byte[] VERSION = {0};

  private final StorageEngine engine;
  private final Disk disk;

  public SystemTable(StorageEngine engine, Disk disk) {
    this.engine = engine;
    this.disk = disk;
  }

  /**
   * @throws StorageException if it is damaged
   */
  @Override
  public Delta load() {
    VersionVector version = VersionVector.EMPTY;
    List<NamedValue> values = new ArrayList<>();
    try (StorageIterator stored = engine.iterate(NodeStore.SYSTEM, null, null)) {
      while (stored.next()) {
        ByteReader in = new ByteReader(stored.value());
        if (Arrays.equals(stored.key(), VERSION)) {
          version = RowCodec.readVector(in);
        } else {
          values.add(NamedValue.read(in));
        }
        in.expectEnd();
      }
    } catch (MalformedException e) {
      throw new StorageException(
          "the data directory is damaged: its system database holds " + e.getMessage(), e);
    }
    return new Delta(version, values, List.of());
  }

  @Override
  public boolean exists() {
    return engine.get(NodeStore.SYSTEM, VERSION) != null;
  }

  @Override
  public void store(Delta delta, EventLoop loop, Consumer<Delta> synced) {
    disk.onIo(() -> write(delta), loop, synced);
  }

  private Delta write(Delta delta) {
    try (WriteBatch batch = engine.newBatch()) {
      delta.removed().forEach(dot -> batch.delete(NodeStore.SYSTEM, keyOf(dot)));
      for (NamedValue value : delta.added()) {
        ByteWriter out = new ByteWriter();
        value.write(out);
        batch.put(NodeStore.SYSTEM, keyOf(value.dot()), out.finish());
      }
      ByteWriter out = new ByteWriter();
      RowCodec.writeVector(out, delta.version());
      batch.put(NodeStore.SYSTEM, VERSION, out.finish());
      engine.write(batch, Durability.SYNCED);
    }
    return delta;
  }

  private static byte[] keyOf(Dot dot) {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(dot.actor()).putLong(dot.counter()).array();
  }
}
