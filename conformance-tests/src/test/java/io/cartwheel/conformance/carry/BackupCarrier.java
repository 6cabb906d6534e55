package io.cartwheel.conformance.carry;

import io.cartwheel.cluster.kit.Carrier;
import io.cartwheel.server.backup.BackupJob;
import io.cartwheel.server.backup.Counts;
import io.cartwheel.server.backup.Listener;
import io.cartwheel.server.backup.Repository;
import io.cartwheel.server.backup.RestoreJob;
import io.cartwheel.server.backup.RestoreOptions;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.backup.RingPart;
import io.cartwheel.server.backup.store.DirectoryStore;
import io.cartwheel.server.backup.store.Store;
import io.cartwheel.server.client.ServerUrl;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** A backup, and its restore. A backup can express every state, so no key may fail. */
@NullMarked
final class BackupCarrier implements Carrier {
  private static final String HOST = "127.0.0.1";
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private record Notes(List<String> texts) implements Listener {
    @Override
    public void onProgress(String stage, double fraction, long keys) {}

    @Override
    public void note(String text) {
      texts.add(text);
    }
  }

  @Override
  public String name() {
    return "backup and restore";
  }

  @Override
  public boolean usesRedisFormats() {
    return false;
  }

  @Override
  public List<Problem> carry(int sourcePort, int targetPort, Path directory) throws IOException {
    Notes notes = new Notes(new ArrayList<>());
    try (Repository repository = new Repository(DirectoryStore.open(directory, Store.Use.ADD))) {
      String id =
          new BackupJob(repository, new ServerUrl(HOST, sourcePort, null), notes)
              .run(PATIENCE)
              .id();
      RestoreOptions options =
          new RestoreOptions(
              Mode.EMPTY,
              new byte[0],
              new TreeSet<>(),
              Set.of(),
              false,
              RingPart.WHOLE,
              false,
              false);
      Counts counts =
          new RestoreJob(repository, new ServerUrl(HOST, targetPort, null), options, notes).run(id);
      if (counts.failed() > 0) {
        throw new IOException(counts.failed() + " keys have failed: " + notes.texts);
      }
      return List.of();
    }
  }
}
