package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The keys of a backup that a restore's options select. */
record BackupSelection(SegmentReader segments, RestoreOptions options) {
  /** Reads the segments of the selection, and fails unless they are intact. */
  static BackupSelection verified(
      Repository repository, String id, RestoreOptions options, Listener listener)
      throws IOException {
    if (!new Verifier(repository, listener).verify(id, options, listener::note)) {
      throw new IOException("backup " + id + " is damaged; nothing was restored");
    }
    Manifest manifest = repository.manifest(id);
    SegmentRange range = SegmentRange.of(options, manifest, repository.chunks());
    return new BackupSelection(new SegmentReader(manifest, repository.chunks(), range), options);
  }

  Manifest manifest() {
    return segments.manifest();
  }

  /** The selection of all parts together. */
  BackupSelection ofAllParts() {
    return new BackupSelection(
        options.isOneKey() ? segments : segments.within(SegmentRange.allOf(manifest())),
        options.forPart(RingPart.WHOLE));
  }

  /** Tells this backup and selection from all others; it is the same for all parts. */
  String job() {
    String what =
        manifest().facts()
            + " "
            + options.databases()
            + Arrays.toString(options.prefix())
            + (options.isOneKey() ? " key" : "")
            + (options.intoDatabase() == null ? "" : " into=" + options.intoDatabase())
            + (options.part().isWhole() ? "" : " parts=" + options.part().count());
    return manifest().id() + "/" + Chunk.sha256(what.getBytes(StandardCharsets.UTF_8));
  }

  ClusterDefinitions definitions() throws IOException {
    return ClusterDefinitions.decode(segments.chunks().get(manifest().definitions()));
  }

  /** The keyspace that a written key has in the backup. */
  Function<Key, Keyspace> originalKeyspaces() throws IOException {
    Keyspaces keyspaces = KeyspaceLine.keyspacesOf(definitions().keyspaces());
    return written -> keyspaces.of(options.originOf(written));
  }

  /** Reads the backup up to the first selected key that meets a condition in the target. */
  @Nullable StoredPart first(Predicate<StoredPart> condition) throws IOException {
    List<StoredPart> found = new ArrayList<>();
    segments.forEachFrom(
        0,
        (index, records) -> {
          while (found.isEmpty() && records.remaining() > 0) {
            StoredPart stored = options.toWrite(StoredPart.read(records));
            if (stored != null && condition.test(stored)) {
              found.add(stored);
            }
          }
          return found.isEmpty();
        });
    return found.isEmpty() ? null : found.get(0);
  }

  FlushWatch newFlushWatch(Listener listener) {
    return new FlushWatch(
        condition -> first(part -> condition.test(new Key(part.database(), part.key()))) != null,
        listener);
  }
}
