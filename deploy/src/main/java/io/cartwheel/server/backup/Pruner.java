package io.cartwheel.server.backup;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Deletes old and unfinished backups, and the chunks that no other backup needs. */
public final class Pruner {
  private Pruner() {}

  /** What has been deleted, and how many backups are left. */
  public record Outcome(List<String> deleted, int kept, long freedBytes) {}

  /**
   * Deletes nothing unless the backups that stay are whole: an older one may be all that is left.
   *
   * @param count so many of the latest stay; at least 1
   * @param since those from this time on stay too
   */
  public static Outcome prune(Repository repository, int count, Instant since, Listener listener)
      throws IOException {
    List<String> ids = repository.ids();
    List<String> deleted = new ArrayList<>();
    Set<String> needed = new HashSet<>();
    Verifier verifier = new Verifier(repository, listener);
    for (int i = 0; i < ids.size(); i++) {
      String id = ids.get(i);
      if (i < ids.size() - count && Repository.timeOf(id).isBefore(since)) {
        deleted.add(id);
      } else if (verifier.verify(id, listener::note)) {
        repository.manifest(id).forEachFile((index, chunk) -> needed.add(chunk.sha256()));
      } else {
        throw new IOException(
            "nothing was deleted, because backup %s would stay and is damaged; remove backups/%s"
                    .formatted(id, id)
                + " if you can do without it");
      }
    }
    repository.deleteUnfinished();
    for (String id : deleted) {
      repository.withdraw(id);
    }
    repository.deleteUnfinished();
    return new Outcome(deleted, ids.size() - deleted.size(), repository.chunks().retain(needed));
  }
}
