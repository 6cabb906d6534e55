package io.cartwheel.server.backup;

import io.cartwheel.server.migration.report.FailureText;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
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
   * @throws IOException if this release or user cannot tell; that is no reason to delete a backup
   */
  public boolean verify(String id, Consumer<String> problems) throws IOException {
    Manifest manifest;
    try {
      manifest = repository.manifest(id);
    } catch (Manifest.LaterReleaseException | AccessDeniedException e) {
      throw e;
    } catch (IOException e) {
      problems.accept(FailureText.of(e));
      return false;
    }
    boolean[] isWhole = {true};
    manifest.forEachFile(
        (index, chunk) -> {
          double fraction = (index + 1.0) / (manifest.chunks() + 1);
          listener.onProgress(
              "verifying " + id, fraction, (long) (fraction * manifest.facts().allKeys()));
          try {
            if (!intact.contains(chunk)) {
              repository.chunks().check(chunk);
              intact.add(chunk);
            }
          } catch (AccessDeniedException e) {
            throw e;
          } catch (IOException e) {
            problems.accept(FailureText.of(e));
            isWhole[0] = false;
          }
        });
    return isWhole[0];
  }
}
