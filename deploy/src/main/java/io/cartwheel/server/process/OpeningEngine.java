package io.cartwheel.server.process;

import io.cartwheel.cluster.membership.stored.DirectoryOwner;
import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.memory.MemoryProvider;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A node's storage engine, opened on a thread of its own. That takes a third of a start, most of it
 * to unpack RocksDB's library; the commands are set up meanwhile.
 */
final class OpeningEngine {
  private final CompletableFuture<StorageEngine> engine;
  private final BooleanSupplier isDurable;

  private OpeningEngine(CompletableFuture<StorageEngine> engine, BooleanSupplier isDurable) {
    this.isDurable = isDurable;
    this.engine = engine;
  }

  /** An empty engine in memory, which is open at once. */
  static OpeningEngine withoutDirectory() {
    return new OpeningEngine(
        CompletableFuture.completedFuture(MemoryProvider.withoutDirectory(Node.TABLES)),
        () -> false);
  }

  /** Begins to open it. */
  static OpeningEngine start(Settings settings, Path data, int filesEach, boolean isCheckpoint) {
    String plugins = settings.text("node.plugins-dir");
    Path pluginsDirectory = plugins.isEmpty() ? null : Path.of(plugins);
    return new OpeningEngine(
        CompletableFuture.supplyAsync(
            () ->
                settings
                    .engines()
                    .open(
                        pluginsDirectory,
                        data,
                        Node.TABLES,
                        settings.keyspaces(),
                        filesEach,
                        old -> Preflight.checkOwner(settings, old, isCheckpoint)),
            task -> new Thread(task, "open-engine").start()),
        () -> settings.engines().areDurable(pluginsDirectory));
  }

  /** Whether its rows outlast a restart. */
  boolean isDurable() {
    return isDurable.getAsBoolean();
  }

  /** Waits for it; throws what the opening has thrown. */
  StorageEngine get() {
    try {
      return engine.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Waits for it; who has claimed its directory, or null. Closes it if that cannot be read. */
  @Nullable DirectoryOwner owner() {
    try {
      return DirectoryOwner.stored(NodeStore.peek(get()));
    } catch (RuntimeException e) {
      abandon();
      throw e;
    }
  }

  /** It is not wanted after all: waits for it, and closes it if it has been opened. */
  void abandon() {
    engine.thenAccept(StorageEngine::close).exceptionally(failure -> null).join();
  }
}
