package io.cartwheel.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.environment.Memory;
import io.cartwheel.cluster.membership.stored.StoredRing;
import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.node.member.SalvageCheck;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.salvage.LostRows;
import io.cartwheel.cluster.replica.salvage.OlderRows;
import io.cartwheel.cluster.replica.salvage.SalvageNote;
import io.cartwheel.cluster.replica.salvage.SalvageRecovery;
import io.cartwheel.server.cli.Salvager;
import io.cartwheel.server.settings.EngineChoice;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.UserError;
import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.Damage;
import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.DurableFiles;
import io.cartwheel.storage.Salvage;
import io.cartwheel.storage.SalvageFiles;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.WriteBatch;
import io.cartwheel.storage.log.LoggedTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Salvages the engines of a stopped node: by itself where that is safe, or for an operator. */
public final class NodeSalvage {
  private static final Logger log = LoggerFactory.getLogger(NodeSalvage.class);

  private final Settings settings;
  private final Path data;
  private final @Nullable Path plugins;
  private final int filesEach = FileBudget.perEngine(FileBudget.processLimit());

  public NodeSalvage(Settings given) {
    this.settings = StoredNames.withDirectory(given);
    this.data = Path.of(settings.text("node.data-dir")).toAbsolutePath().normalize();
    String pluginsText = settings.text("node.plugins-dir");
    this.plugins = pluginsText.isEmpty() ? null : Path.of(pluginsText);
  }

  private List<EngineChoice.Part> engines() {
    return settings.engines().parts(plugins, data, Node.TABLES, filesEach);
  }

  /** Whether {@link #mend} may help. */
  boolean isDamage(Throwable failure) {
    return engines().stream().anyMatch(engine -> engine.provider().isDamage(failure));
  }

  /**
   * Salvages what a failure has found damaged, if other nodes can replace it.
   *
   * @throws UserError otherwise, with the files and the steps; nothing has been discarded then
   */
  void mend(Throwable failure) {
    String found = String.valueOf(failure.getMessage());
    if (!DataDirectory.exists(data) || !isDamage(failure)) {
      String steps =
          found.contains(" is damaged")
              ? ". The node has discarded nothing. " + SalvageCheck.STEPS
              : "";
      throw new UserError(UserError.OTHER, found + steps);
    }
    log.warn("checking all files in {}, because {}", data, found);
    HttpPort probes = HttpPort.whileSalvaging(settings);
    try {
      boolean isMended = false;
      for (EngineChoice.Part engine : engines()) {
        isMended |= engine.provider().isDamage(failure) && mend(engine);
      }
      if (!isMended) {
        throw new StorageException("a check of all table files has found no damage");
      }
    } catch (StorageException e) {
      throw new UserError(
          UserError.OTHER,
          "%s. The node cannot mend this, and has discarded nothing: %s. %s"
              .formatted(found, e.getMessage(), SalvageCheck.STEPS));
    } finally {
      probes.close();
    }
  }

  /** Returns whether anything was damaged. */
  private boolean mend(EngineChoice.Part engine) {
    Damage damage =
        salvage(
            engine,
            Salvage.Mode.DISTRUST,
            (found, ring) -> {
              String obstacle = SalvageCheck.obstacle(found, ring);
              if (obstacle != null) {
                throw new StorageException(
                    String.join(", ", found.files()) + " is damaged or missing, and " + obstacle);
              }
              return true;
            });
    if (!damage.files().isEmpty()) {
      log.warn(
          "salvaged {}: {} ranges are unreadable, and will be replaced from the other owners",
          String.join(", ", damage.files()),
          damage.losses().size());
    }
    return !damage.files().isEmpty();
  }

  /** As {@link Salvager#salvage}. */
  public Salvager.Result forOperator(Salvage.Mode mode, boolean isDryRun) {
    if (!DataDirectory.exists(data)) {
      throw UserError.usage(data + " is no data directory; give the node's settings");
    }
    ClusterVersionFile.check(data);
    try {
      requireOwner();
      CheckpointMark.find(data);
      List<Damage> found = new ArrayList<>();
      for (EngineChoice.Part engine : engines()) {
        found.add(salvage(engine, mode, (damage, ring) -> !isDryRun));
      }
      // Fails at a damaged write log, which a dry run would not read otherwise.
      loggedMeta();
      int partitions = settings.number("cluster.partitions");
      if (isDryRun) {
        return new Salvager.Result(found, partitions, false, 0, oldFiles());
      }
      try (StorageEngine engine =
          settings
              .engines()
              .open(plugins, data, Node.TABLES, settings.keyspaces(), filesEach, old -> {})) {
        SalvageRecovery.run(engine);
        long recovered = mode == Salvage.Mode.KEEP_OLDER ? recoverOlderRows(engine, found) : 0;
        return new Salvager.Result(
            found, partitions, acceptLoss(engine), recovered, keepOldFiles());
      }
    } catch (StorageException | IOException e) {
      throw new UserError(UserError.OTHER, String.valueOf(e.getMessage()));
    }
  }

  /** The node could not use the files that another user has created. */
  private void requireOwner() throws IOException {
    Path probe = Files.createTempFile("cartwheel-owner", "");
    try {
      if (!Files.getOwner(probe).equals(Files.getOwner(data.resolve("FORMAT")))) {
        throw UserError.usage(
            "run this as " + Files.getOwner(data.resolve("FORMAT")) + ", who owns " + data);
      }
    } finally {
      Files.delete(probe);
    }
  }

  /**
   * Merges back what the node's own salvages have removed, and returns the number of rows.
   *
   * @param found by this run, for each engine
   */
  private long recoverOlderRows(StorageEngine into, List<Damage> found) throws IOException {
    long rows = 0;
    for (int i = 0; i < found.size(); i++) {
      EngineChoice.Part engine = engines().get(i);
      List<Path> replaced = SalvageFiles.replaced(engine.directory());
      int byThisRun = found.get(i).files().isEmpty() ? 0 : 1;
      for (Path files : replaced.subList(0, replaced.size() - byThisRun)) {
        try {
          rows += mergeFrom(engine, SalvageFiles.stageReplaced(engine.directory(), files), into);
        } catch (StorageException e) {
          throw new StorageException(
              "cannot recover rows from %s: %s. To do without them, move that directory away"
                  .formatted(files, e.getMessage()),
              e);
        } finally {
          SalvageFiles.discardStage(engine.directory());
        }
      }
    }
    return rows;
  }

  private static long mergeFrom(EngineChoice.Part engine, Path old, StorageEngine into) {
    long noteId = new SecureRandom().nextLong();
    try (Salvage salvage =
        engine
            .provider()
            .salvage(old, engine.tables(), engine.settings(), Salvage.Mode.KEEP_OLDER)) {
      if (!salvage.damage().files().isEmpty()) {
        return OlderRows.merge(into, salvage.copy(), salvage.damage(), noteId);
      }
    }
    // The disk has recovered, or the operator has put a missing file back.
    try (BackingStore sound =
        engine.provider().openBehindLog(old, engine.tables(), engine.settings())) {
      return OlderRows.merge(into, sound, Damage.NONE, noteId);
    }
  }

  /** Returns whether the node had stopped for want of a good copy. */
  private boolean acceptLoss(StorageEngine engine) {
    LostRows lost = LostRows.read(NodeStore.peek(engine));
    if (lost != null && !lost.accepted().tryWrite(NodeStore.peek(engine))) {
      throw new StorageException(data + " has no free space");
    }
    return lost != null && lost.hasNoGoodCopy();
  }

  private List<Path> oldFiles() {
    return engines().stream()
        .map(engine -> SalvageFiles.setAside(engine.directory()))
        .filter(Files::exists)
        .toList();
  }

  /** Under a name that the node does not delete. */
  private List<Path> keepOldFiles() throws IOException {
    List<Path> kept = new ArrayList<>();
    long millis = System.currentTimeMillis();
    for (Path old : oldFiles()) {
      kept.add(Files.move(old, data.resolve("before-salvage-" + (millis + kept.size()))));
    }
    return kept;
  }

  /** Deletes the files that salvages have replaced; to be called once their rows are back. */
  void deleteOldFiles() {
    for (EngineChoice.Part engine : engines()) {
      try {
        DurableFiles.deleteTree(SalvageFiles.setAside(engine.directory()));
      } catch (IOException e) {
        log.warn("cannot delete {}: {}", SalvageFiles.setAside(engine.directory()), e.toString());
      }
    }
  }

  /**
   * @param isWanted decides whether the copy replaces the damaged files
   */
  private Damage salvage(
      EngineChoice.Part engine,
      Salvage.Mode mode,
      BiPredicate<Damage, Supplier<@Nullable StoredRing>> isWanted) {
    try (Salvage salvage =
        engine.provider().salvage(engine.directory(), engine.tables(), engine.settings(), mode)) {
      Damage damage = salvage.damage();
      if (damage.files().isEmpty()) {
        return damage;
      }
      try (BackingStore meta = engine.has(NodeStore.META) ? salvage.copy() : openFirstEngine()) {
        Supplier<@Nullable StoredRing> ring = () -> storedRing(meta, damage);
        if (!isWanted.test(damage, ring)) {
          return damage;
        }
        StoredRing stored = ring.get();
        SalvageNote note =
            new SalvageNote(
                new SecureRandom().nextLong(),
                damage,
                mode == Salvage.Mode.KEEP_OLDER,
                stored != null && stored.members() == 1);
        meta.load(NodeStore.META, List.of(note.toWrite()));
      }
      salvage.commit();
      return damage;
    }
  }

  private BackingStore openFirstEngine() {
    EngineChoice.Part first = engines().get(0);
    return first.provider().openBehindLog(first.directory(), first.tables(), first.settings());
  }

  private List<WriteBatch.Operation> loggedMeta() {
    EngineChoice.Part first = engines().get(0);
    return LoggedTables.writesTo(NodeStore.META, data, first.provider().name(), first.settings());
  }

  /** The latest ring may be only in the write log, which is not replayed before the commit. */
  private @Nullable StoredRing storedRing(BackingStore store, Damage damage) {
    if (SalvageRecovery.losesIdentity(damage)) {
      return null;
    }
    List<WriteBatch.Operation> logged = loggedMeta();
    Memory meta =
        new Memory() {
          @Override
          public byte @Nullable [] get(String name) {
            byte[] key = name.getBytes(UTF_8);
            byte[] value = store.get(NodeStore.META, key);
            for (WriteBatch.Operation write : logged) {
              value = Arrays.equals(write.key(), key) ? write.value() : value;
            }
            return value;
          }

          @Override
          public void put(String name, byte[] value) {
            throw new UnsupportedOperationException();
          }
        };
    return StoredRing.read(meta, settings.fileKeyspaces());
  }
}
