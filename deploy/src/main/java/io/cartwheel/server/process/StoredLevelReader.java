package io.cartwheel.server.process;

import io.cartwheel.cluster.membership.stored.PersistedRingState;
import io.cartwheel.cluster.membership.stored.RingNotes;
import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.server.cli.StoredLevel;
import io.cartwheel.server.settings.SettingSources;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.NeutralLocale;
import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.StorageEngine;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * Prints the {@link StoredLevel} of each stopped node whose settings file is an argument. {@code
 * cartwheel local} runs it as a process of its own, because an engine can need a node's heap.
 */
@NullMarked
public final class StoredLevelReader {
  /** Ends the opening of an earlier release's directory, which only the node may convert. */
  private static final class ReadUnconverted extends RuntimeException {
    private final transient StoredLevel level;

    ReadUnconverted(StoredLevel level) {
      this.level = level;
    }
  }

  private StoredLevelReader() {}

  public static void main(String[] files) {
    NeutralLocale.install();
    UnpackDirectory.chooseOutsideData();
    for (String file : files) {
      System.out.println(read(Path.of(file)).line());
    }
    // An engine that has failed to open can leave threads behind.
    ProcessExit.exit(0);
  }

  public static StoredLevel read(Path file) {
    try {
      SettingSources sources = new SettingSources();
      sources.addFile(file);
      sources.addEnvironment(System.getenv());
      return read(StoredNames.withDirectory(sources.toSettings()));
    } catch (ReadUnconverted found) {
      return found.level;
    } catch (RuntimeException e) {
      return new StoredLevel.Unreadable(String.valueOf(e.getMessage()));
    }
  }

  private static StoredLevel read(Settings settings) {
    Path data = Path.of(settings.text("node.data-dir")).toAbsolutePath().normalize();
    if (!DataDirectory.exists(data) && !ClusterVersionFile.exists(data)) {
      return new StoredLevel.None();
    }
    ClusterVersionFile.check(data);
    // Once its engine has been opened, an unmarked checkpoint looks like the original.
    CheckpointMark.find(data);
    String plugins = settings.text("node.plugins-dir");
    try (StorageEngine engine =
        settings
            .engines()
            .open(
                plugins.isEmpty() ? null : Path.of(plugins),
                data,
                Node.TABLES,
                settings.keyspaces(),
                FileBudget.perEngine(FileBudget.processLimit()),
                old -> {
                  throw new ReadUnconverted(read(old));
                })) {
      return read(engine);
    }
  }

  private static StoredLevel read(StorageEngine engine) {
    PersistedRingState ring = RingNotes.read(NodeStore.peek(engine));
    if (ring == null) {
      return new StoredLevel.None();
    }
    KeyspaceChange change = ring.keyspaces();
    // The releases that stored no keyspaces had no other level.
    return change == null
        ? new StoredLevel.Known(Consistency.EVENTUAL, 0, true)
        : new StoredLevel.Known(
            change.to().at(Database.ALL, "").consistency(), change.epoch(), change.followsFiles());
  }
}
