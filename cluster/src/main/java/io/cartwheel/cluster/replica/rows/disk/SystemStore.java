package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.NamedValue;
import io.cartwheel.cluster.version.VersionVector;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Where a node keeps its copy of the system database. */
@NullMarked
public interface SystemStore {
  /** A gateway's: its copy ends with its process. */
  SystemStore NONE =
      new SystemStore() {
        @Override
        public Delta load() {
          return new Delta(VersionVector.EMPTY, List.of(), List.of());
        }

        @Override
        public boolean exists() {
          return false;
        }

        @Override
        public void store(Delta delta, EventLoop loop, Consumer<Delta> synced) {
          loop.execute(() -> synced.accept(delta));
        }
      };

  /** What takes a copy from one version to a later one. */
  record Delta(VersionVector version, List<NamedValue> added, List<Dot> removed) {}

  /** The stored copy, as the change from an empty one. Waits for the disk. */
  Delta load();

  /** Whether a copy has ever been stored, even an empty one. Waits for the disk. */
  boolean exists();

  /** Stores a change atomically, and runs {@code synced} on the loop; never if the disk breaks. */
  void store(Delta delta, EventLoop loop, Consumer<Delta> synced);
}
