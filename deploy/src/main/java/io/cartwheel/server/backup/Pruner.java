package io.cartwheel.server.backup;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Deletes old and unfinished backups, and the chunks that no other backup needs. */
public final class Pruner {
  private Pruner() {}

  /** What has been deleted, and how many backups are left. */
  public record Outcome(List<String> deleted, int kept, long freedBytes) {}

  /**
   * Which backups stay, of each cluster by itself.
   *
   * @param count so many of the latest; at least 1
   * @param since and those from this time on
   * @param cluster the name or id of the only cluster to prune; null for all
   */
  public record Retention(int count, Instant since, @Nullable String cluster) {}

  /**
   * Deletes nothing unless the backups that stay are whole: an older one may be all that is left.
   */
  public static Outcome prune(Repository repository, Retention retention, Listener listener)
      throws IOException {
    List<String> deleted = new ArrayList<>();
    Catalog catalog = Catalog.read(repository, listener);
    for (List<String> history : catalog.histories(retention.cluster)) {
      history.stream()
          .limit(Math.max(0, history.size() - retention.count))
          .filter(id -> Repository.timeOf(id).isBefore(retention.since))
          .forEach(deleted::add);
      KeyDrop drop = catalog.dropOf(history.getLast());
      if (drop != null && deleted.remove(drop.goodId())) {
        listener.note(
            "warning: backup %s stays, because the latest has under half its keys; backup create --accept-drop ends that"
                .formatted(drop.goodId()));
      }
    }
    List<String> kept = new ArrayList<>(repository.ids());
    kept.removeAll(deleted);
    Verifier verifier = new Verifier(repository, listener);
    for (String id : kept) {
      if (!verifier.verify(id, listener::note)) {
        throw new IOException(
            "nothing was deleted, because backup %s would stay and is damaged; remove %s"
                    .formatted(id, repository.folderOf(id))
                + " if you can do without it");
      }
    }
    repository.deleteUnfinished();
    repository.delete(deleted);
    return new Outcome(deleted, kept.size(), repository.chunks().retain(verifier::hasFoundIntact));
  }
}
