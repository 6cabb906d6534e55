package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.site.ReadOnlyKeys;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.backup.RestoreOptions.Kind;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.client.TargetSite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Writes a backup to a cluster, through one of its nodes. It knows no address of the original. */
public final class RestoreJob {
  private final Repository repository;
  private final ServerUrl url;
  private final RestoreOptions options;
  private final Listener listener;
  private final String run = UUID.randomUUID().toString();

  public RestoreJob(
      Repository repository, ServerUrl target, RestoreOptions options, Listener listener) {
    this.repository = repository;
    this.url = target;
    this.options = options;
    this.listener = listener;
  }

  /** Changes nothing in the target unless the backup is whole and fits it. */
  public Counts run(String id) throws IOException {
    Manifest manifest = verified(id);
    RestorePosition start;
    try (RedisConnection target = RedisConnection.open(url)) {
      start = plan(manifest, target);
      start.takeOver(target);
    }
    FlushWatch flushes = flushWatch(manifest);
    Counts counts;
    try {
      counts = persist(manifest, flushes);
    } catch (RestorePosition.TakenOverException e) {
      throw e;
    } catch (IOException | MalformedException e) {
      throw new IOException(
          "the restore is unfinished: " + e.getMessage() + "; --resume continues it", e);
    }
    flushes.warnOfUnknown(start.beganMillis());
    String flush = flushes.harmfulAfter(start.beganMillis());
    if (flush != null) {
      throw new IOException(
          "the restore has written its %d keys, but a %s ran meanwhile, and may have deleted some; restore again with --overwrite or --replace"
              .formatted(counts.written(), flush));
    }
    return counts;
  }

  private FlushWatch flushWatch(Manifest manifest) {
    return new FlushWatch(
        condition ->
            firstSelected(manifest, part -> condition.test(new Key(part.database(), part.key())))
                != null,
        listener);
  }

  /** Makes the checks of {@link #run} and lists its changes of definitions, but writes nothing. */
  public void dryRun(String id) throws IOException {
    Manifest manifest = verified(id);
    try (RedisConnection target = RedisConnection.open(url)) {
      plan(manifest, target);
    }
  }

  private Manifest verified(String id) throws IOException {
    if (!new Verifier(repository, listener).verify(id, listener::note)) {
      throw new IOException("backup " + id + " is damaged; nothing was restored");
    }
    Manifest manifest = repository.manifest(id);
    if (!options.selectsAll() && firstSelected(manifest, any -> true) == null) {
      listener.note("warning: the selection by --prefix and --db matches no key of the backup");
    }
    return manifest;
  }

  /** Tells the listener what is going to change, and returns where to start. */
  private RestorePosition plan(Manifest manifest, RedisConnection target) throws IOException {
    requireFit(manifest, target);
    RestorePosition start = startOf(jobOf(manifest), flushWatch(manifest), target);
    requireWritable(manifest, start, target);
    if (start.mode() == Mode.OVERWRITE) {
      listener.note(
          "warning: counters and fencing tokens go back to their values in the backup, so their numbers can be handed out twice");
    }
    DefinitionChanges changes = new DefinitionChanges(definitionsOf(manifest), start.mode());
    for (Kind kind : Kind.values()) {
      boolean isAhead = kind == Kind.USERS || start.chunk() == RestorePosition.PREPARING;
      List<String> lines = isAhead && restores(kind, start) ? changes.of(kind, target) : List.of();
      if (!lines.isEmpty()) {
        String name = kind.name().toLowerCase(Locale.ROOT);
        listener.note("changes of " + name + " (--skip " + name + " leaves them alone):");
        lines.forEach(line -> listener.note("  " + line));
      }
    }
    return start;
  }

  private void requireWritable(Manifest manifest, RestorePosition start, RedisConnection target)
      throws IOException {
    ReadOnlyKeys readOnly = TargetSite.readOnlyKeys(target);
    String refusal = null;
    if (!readOnly.isEmpty()) {
      StoredPart found =
          firstSelected(manifest, part -> readOnly.refusalOf(part.database(), part.key()) != null);
      if (found != null) {
        refusal = readOnly.refusalOf(found.database(), found.key());
      } else if (start.mode() == Mode.REPLACE) {
        refusal = new TargetKeys(target, options).refusalToDelete(readOnly);
      }
    }
    if (refusal != null) {
      throw new IOException(
          "nothing was restored, because "
              + refusal
              + "; move the home here, or select other keys with --prefix or --db");
    }
    if (restores(Kind.KEYSPACES, start) && TargetSite.isLinked(target)) {
      requireNoNewLevel(manifest, target);
    }
  }

  /** A keyspace that stops being eventual at a site takes no writes until it has a home. */
  private void requireNoNewLevel(Manifest manifest, RedisConnection target) throws IOException {
    List<KeyspaceLine> present =
        KeyspaceLine.parse(Replies.text(target.call("RING", "KEYSPACE", "LIST")).lines().toList());
    for (KeyspaceLine line : KeyspaceLine.parse(definitionsOf(manifest).keyspaces())) {
      if (!line.isEventual()
          && present.stream()
              .noneMatch(there -> there.name().equals(line.name()) && !there.isEventual())) {
        throw new IOException(
            "nothing was restored, because keyspace "
                + line.name()
                + " is not eventual in the backup; give it that consistency and a home here, or pass --skip keyspaces");
      }
    }
  }

  /** Reads the backup up to the first selected key that meets a condition. */
  private @Nullable StoredPart firstSelected(Manifest manifest, Predicate<StoredPart> condition)
      throws IOException {
    List<StoredPart> found = new ArrayList<>();
    new SegmentReader(manifest, repository.chunks())
        .forEachFrom(
            0,
            (index, records) -> {
              while (found.isEmpty() && records.remaining() > 0) {
                StoredPart stored = StoredPart.read(records);
                if (options.selects(stored.database(), stored.key()) && condition.test(stored)) {
                  found.add(stored);
                }
              }
              return found.isEmpty();
            });
    return found.isEmpty() ? null : found.get(0);
  }

  private Definitions definitionsOf(Manifest manifest) throws IOException {
    return Definitions.decode(repository.chunks().get(manifest.definitions()));
  }

  private void requireFit(Manifest manifest, RedisConnection target) throws IOException {
    int version = manifest.facts().clusterVersion();
    if (version > RingInfo.of(target).clusterVersion()) {
      throw new IOException(
          "the backup is of cluster version " + version + "; upgrade the target first");
    }
    for (int database : manifest.facts().keys().keySet()) {
      if (options.selects(database) && target.ask("SELECT", database) instanceof Reply.Error e) {
        throw new IOException(
            "the backup has keys in database %s, but the target answers: %s; see --db"
                .formatted(database, e.text()));
      }
    }
    target.call("SELECT", 0);
  }

  /** Tells this backup and selection from all others. */
  private String jobOf(Manifest manifest) {
    String what = manifest.facts() + " " + options.databases() + Arrays.toString(options.prefix());
    return manifest.id() + "/" + Chunk.sha256(what.getBytes(StandardCharsets.UTF_8));
  }

  private RestorePosition startOf(String job, FlushWatch flushes, RedisConnection target)
      throws IOException {
    long beganMillis = flushes.requireNone(target);
    RestorePosition stored = RestorePosition.load(target);
    boolean isSameJob = stored != null && stored.job().equals(job);
    boolean hasKeys = new TargetKeys(target, options).exist();
    if (options.resumes() && stored != null) {
      if (isSameJob && (options.mode() == Mode.EMPTY || options.mode() == stored.mode())) {
        String flush =
            stored.beganMillis() == 0 ? null : flushes.harmfulAfter(stored.beganMillis());
        if (flush != null) {
          listener.note("starting over, because a " + flush + " has run since the restore began");
        }
        // Without keys, the target may have been flushed by a node that has restarted since.
        RestorePosition from =
            hasKeys && flush == null
                ? stored
                : stored.at(RestorePosition.PREPARING, 0, false, Counts.NONE);
        listener.note("resuming after " + from.counts().written() + " keys");
        return from.resumedBy(run, options.skipped(), beganMillis);
      } else if (hasKeys) {
        throw new IOException(
            "the target's unfinished restore is of another backup, or has other options: it is of "
                + stored.job().substring(0, Math.max(0, stored.job().indexOf('/'))));
      }
    }
    if (hasKeys && options.mode() == Mode.EMPTY) {
      throw new IOException(
          "the target has data; nothing was restored. "
              + (isSameJob ? "--resume continues its unfinished restore, " : "")
              + "--merge keeps its keys and adds the others, --replace deletes them first,"
              + " --overwrite replaces only those that the backup has");
    }
    return new RestorePosition(
        job,
        run,
        options.mode(),
        options.skipped(),
        RestorePosition.PREPARING,
        0,
        false,
        Counts.NONE,
        beganMillis);
  }

  /** Goes on from the stored position after each failure that may pass, while that advances. */
  private Counts persist(Manifest manifest, FlushWatch flushes) throws IOException {
    Retries retries = new Retries();
    RestorePosition last = null;
    while (true) {
      try (RedisConnection target = RedisConnection.open(url)) {
        RestorePosition position = RestorePosition.loadOwn(target, run);
        retries = position.equals(last) ? retries : new Retries();
        last = position;
        return load(manifest, position, flushes, target);
      } catch (LinkException | ErrorReplyException e) {
        if (e instanceof ErrorReplyException error && !error.isTransient()) {
          throw e;
        }
        listener.note("trying again: " + e.getMessage());
        retries.awaitRetry(e);
      }
    }
  }

  private Counts load(
      Manifest manifest, RestorePosition stored, FlushWatch flushes, RedisConnection target)
      throws IOException {
    DefinitionLoader definitions =
        new DefinitionLoader(
            target, definitionsOf(manifest), stored.mode() == Mode.MERGE, listener);
    RestorePosition position = stored;
    if (position.chunk() == RestorePosition.PREPARING) {
      prepare(position, definitions, target);
      position = position.at(0, 0, false, Counts.NONE);
      position.store(target);
    }
    flushes.poll(target);
    Counts counts;
    try (LoadConnections connections = new LoadConnections(url, position.counts())) {
      counts =
          new KeyLoader(target, connections, options, position)
              .load(new SegmentReader(manifest, repository.chunks()), flushes, listener);
    }
    flushes.poll(target); // Before the users, which can take this connection's rights away.
    RestorePosition.loadOwn(target, run);
    if (restores(Kind.USERS, position)) {
      definitions.loadUsers(false);
      definitions.loadUsers(true);
    }
    try {
      RestorePosition.clear(target);
    } catch (IOException e) {
      // The connection's own user may just have lost the right. Clearing earlier would leave no
      // way to resume the last step.
      listener.note("all is restored, but the target still has the position: " + e.getMessage());
    }
    return counts;
  }

  /** Definitions belong to the whole cluster, so a restore of some keys leaves them alone. */
  private boolean restores(Kind kind, RestorePosition position) {
    return options.selectsAll() && !position.skipped().contains(kind);
  }

  /** What the target may refuse comes first, before any key is deleted. */
  private void prepare(
      RestorePosition position, DefinitionLoader definitions, RedisConnection target)
      throws IOException {
    if (restores(Kind.KEYSPACES, position)) {
      definitions.loadKeyspaces();
    }
    if (restores(Kind.FUNCTIONS, position)) {
      if (position.mode() == Mode.REPLACE) {
        Retries.call(target, "FUNCTION", "FLUSH");
      }
      definitions.loadFunctions();
    }
    if (restores(Kind.SCRIPTS, position)) {
      definitions.loadScripts();
    }
    if (position.mode() == Mode.REPLACE) {
      RestorePosition.loadOwn(target, run);
      new TargetKeys(target, options).delete(listener);
    }
  }
}
