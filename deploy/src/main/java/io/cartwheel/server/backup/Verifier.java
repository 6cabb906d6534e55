package io.cartwheel.server.backup;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** Checks the files of backups against their manifests. It reads a file that they share once. */
public final class Verifier {
  private final Repository repository;
  private final Listener listener;
  private final Set<Chunk> intact = new HashSet<>();

  public Verifier(Repository repository, Listener listener) {
    this.repository = repository;
    this.listener = listener;
  }

  /**
   * Returns whether the backup is whole.
   *
   * @param problems told of each file that is missing or damaged
   * @throws IOException if that cannot be told, see {@link Damage}
   */
  public boolean verify(String id, Consumer<String> problems) throws IOException {
    Manifest manifest;
    try {
      manifest = repository.manifest(id);
    } catch (IOException e) {
      problems.accept(Damage.describe(e));
      return false;
    }
    boolean[] isWhole = {true};
    manifest.forEachFile(
        (index, chunk) -> {
          double fraction = (index + 1.0) / (manifest.segments() + 1);
          listener.onProgress(
              "verifying " + id, fraction, (long) (fraction * manifest.facts().allKeys()));
          try {
            if (!intact.contains(chunk)) {
              repository.chunks().check(chunk);
              intact.add(chunk);
            }
          } catch (IOException e) {
            problems.accept(Damage.describe(e));
            isWhole[0] = false;
          }
        });
    return isWhole[0];
  }
}
