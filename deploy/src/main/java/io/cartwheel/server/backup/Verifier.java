package io.cartwheel.server.backup;

import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks the files of backups against their manifests. It reads a file that they share once. */
public final class Verifier {
  private final Repository repository;
  private final Listener listener;
  private final FileIndex intact = new FileIndex();

  /**
   * @param problem null if the file is intact
   */
  private record Checked(Chunk chunk, @Nullable String problem) {}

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
    return verify(id, RestoreOptions.EVERYTHING, problems);
  }

  /** The same for the definitions and the segments that a restore reads. */
  boolean verify(String id, RestoreOptions options, Consumer<String> problems) throws IOException {
    Manifest manifest;
    SegmentRange range;
    try {
      manifest = repository.manifest(id);
      range = SegmentRange.of(options, manifest, repository.chunks());
    } catch (IOException e) {
      problems.accept(Damage.describe(e));
      return false;
    }
    boolean[] isWhole = {true};
    Pipeline.Sink<Checked> onChecked =
        checked -> {
          if (checked.problem == null) {
            intact.put(checked.chunk.name(), checked.chunk.bytes());
          } else {
            problems.accept(checked.problem);
            isWhole[0] = false;
          }
        };
    try (Pipeline<Checked> checks = new Pipeline<>(Pipeline.FILES, onChecked)) {
      String stage = "verifying " + id;
      manifest.forEachFile((index, chunk) -> {
        boolean isDefinitions = index == manifest.segments();
        if (!isDefinitions && !range.includes(index)) {
          return;
        }
        double fraction = isDefinitions ? 1 : range.fractionAfter(index);
        long keys = options.isOneKey() ? 1 : manifest.facts().allKeys() / options.part().count();
        listener.onProgress(stage, fraction, (long) (fraction * keys));
        if (intact.sizeOf(chunk.name()) != chunk.bytes()) {
          checks.submit(chunk.bytes(), () -> check(chunk));
        }
      });
      checks.finish();
    }
    return isWhole[0];
  }

  private Checked check(Chunk chunk) throws IOException {
    try {
      repository.chunks().check(chunk);
      return new Checked(chunk, null);
    } catch (IOException e) {
      return new Checked(chunk, Damage.describe(e));
    }
  }

  /** Whether a backup that was verified so far has this file, and it is intact. */
  boolean hasFoundIntact(String name) {
    return intact.sizeOf(name) != FileIndex.ABSENT;
  }
}
