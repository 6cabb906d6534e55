package io.cartwheel.server.process;

import io.cartwheel.cluster.node.admin.Checkpoints;
import io.cartwheel.resp.command.Migrations;
import io.cartwheel.resp.command.NodeProcess;
import io.cartwheel.resp.command.PeerProbe;
import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.DurableFiles;
import io.cartwheel.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This process, as clients may stop it and save its data. The latest copy of the data is in {@code
 * checkpoints}, in a directory that is named for when it was asked for, in milliseconds since 1970.
 * A node can be started on it, and finds it {@linkplain CheckpointMark marked} as a copy.
 */
final class ServerProcess implements NodeProcess, Checkpoints.Maker {
  private static final Logger log = LoggerFactory.getLogger(ServerProcess.class);
  private static final String DIRECTORY = "checkpoints";
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final Path data;
  private final Path directory;
  private final LongSupplier clusterMillis;
  private final Consumer<Path> copy;
  private final Checkpoints others;
  private final Migrations migrations;
  private final PeerProbe peerProbe;
  private final Runnable exit;

  /** What LASTSAVE shows while a member has no checkpoint. A restart must not advance it. */
  private final long createdMillis;

  /** Peers that have asked during a copy, which began too early for them. */
  private final List<Consumer<Boolean>> waitingPeers = new ArrayList<>();

  /** The timestamp that the most recent waiting peer has asked for. */
  private long waitingRoundMillis;

  private Saves saves;
  private boolean hasCopy;

  /** This node's BGSAVE commands that wait for other nodes. */
  private int awaitedRounds;

  /** Whether the latest BGSAVE is known to lack another member's checkpoint. */
  private boolean lacksOthers;

  private boolean copying;
  private long begunNanos;

  /**
   * @param data the node's directory
   * @param clusterMillis dates the checkpoints, whose age decides whether they may rejoin
   * @param copy makes a new directory with all that is stored, or throws a {@link StorageException}
   * @param others make theirs, and ask for this node's once {@link Checkpoints#serve} was called
   * @param exit ends the process cleanly; may take long
   */
  ServerProcess(
      Path data,
      LongSupplier clusterMillis,
      Consumer<Path> copy,
      Checkpoints others,
      Migrations migrations,
      PeerProbe peerProbe,
      Runnable exit) {
    this.data = data;
    this.directory = data.resolve(DIRECTORY);
    this.clusterMillis = clusterMillis;
    this.copy = copy;
    this.others = others;
    this.migrations = migrations;
    this.peerProbe = peerProbe;
    this.exit = exit;
    this.createdMillis = Math.min(clusterMillis.getAsLong(), createdMillis(data));
    long latestMillis = latestMillis();
    this.hasCopy = latestMillis != Checkpoints.NONE;
    this.saves = new Saves(-1, hasCopy ? latestMillis : createdMillis, -1, false, 0);
  }

  private static long createdMillis(Path data) {
    try {
      return Files.getLastModifiedTime(data.resolve("FORMAT")).toMillis();
    } catch (IOException storesNothing) {
      return Long.MAX_VALUE;
    }
  }

  private long latestMillis() {
    return copies().stream()
        .map(copied -> copied.getFileName().toString())
        .filter(name -> name.matches("\\d{1,18}"))
        .mapToLong(Long::parseLong)
        .max()
        .orElse(Checkpoints.NONE);
  }

  private List<Path> copies() {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> found = Files.list(directory)) {
      return found.toList();
    } catch (IOException e) {
      log.warn("cannot read {}: {}", directory, e.toString());
      return List.of();
    }
  }

  @Override
  public PeerProbe peers() {
    return peerProbe;
  }

  @Override
  public Migrations migrations() {
    return migrations;
  }

  @Override
  public void stop() {
    log.info("a client has sent SHUTDOWN");
    new Thread(exit, "shutdown").start();
  }

  @Override
  public void runBlocking(String name, Runnable task) {
    new Thread(task, name).start();
  }

  @Override
  public synchronized Saves saves() {
    return new Saves(
        copying || awaitedRounds > 0 ? (System.nanoTime() - begunNanos) / NANOS_PER_MILLI : -1,
        saves.lastMillis(),
        saves.lastTookMillis(),
        saves.lastFailed() || lacksOthers,
        saves.count());
  }

  @Override
  public synchronized boolean save(Consumer<@Nullable String> done) {
    return save(clusterMillis.getAsLong(), done);
  }

  private boolean save(long askedMillis, Consumer<@Nullable String> done) {
    if (copying) {
      return false;
    }
    copying = true;
    begunNanos = System.nanoTime();
    // The copy before stays until this one is whole, so they need different names.
    long millis = askedMillis == lastMillis() ? askedMillis + 1 : askedMillis;
    Thread thread = new Thread(() -> done.accept(copy(millis)), "checkpoint");
    thread.setDaemon(true);
    thread.start();
    return true;
  }

  @Override
  public synchronized boolean saveEverywhere() {
    long roundMillis = clusterMillis.getAsLong();
    if (!save(roundMillis, failure -> {})) {
      return false;
    }
    awaitedRounds++;
    others.makeElsewhere(roundMillis, this::onOthersEnded);
    return true;
  }

  private synchronized void onOthersEnded(boolean haveAllMadeOne) {
    awaitedRounds--;
    lacksOthers = !haveAllMadeOne;
  }

  @Override
  public synchronized void make(long roundMillis, boolean areAllReachable, Consumer<Boolean> done) {
    lacksOthers = !areAllReachable;
    waitingRoundMillis = roundMillis;
    waitingPeers.add(done);
    serveWaitingPeers();
  }

  private void serveWaitingPeers() {
    List<Consumer<Boolean>> peers = List.copyOf(waitingPeers);
    if (!peers.isEmpty()
        && save(
            waitingRoundMillis, failure -> peers.forEach(peer -> peer.accept(failure == null)))) {
      waitingPeers.clear();
    }
  }

  @Override
  public synchronized long lastMillis() {
    return hasCopy ? saves.lastMillis() : Checkpoints.NONE;
  }

  @Override
  public void oldestSave(LongConsumer done) {
    others.oldest(
        lastMillis(), millis -> done.accept(millis == Checkpoints.NONE ? createdMillis : millis));
  }

  /** Returns null, or why it has failed. */
  private @Nullable String copy(long askedMillis) {
    long begunMillis = clusterMillis.getAsLong();
    Path target = directory.resolve(Long.toString(askedMillis));
    String failure = null;
    try {
      // Under its final name a copy is never without its mark.
      Path unmarked = directory.resolve(begunMillis + ".partial");
      copy.accept(unmarked);
      ClusterVersionFile.copy(data, unmarked);
      CheckpointMark.write(unmarked, begunMillis);
      Files.move(unmarked, target, StandardCopyOption.ATOMIC_MOVE);
      DataDirectory.syncDirectory(directory);
      for (Path earlier : copies()) {
        if (!earlier.equals(target)) {
          DurableFiles.deleteTree(earlier);
        }
      }
      log.info("all data copied to {}", target);
    } catch (StorageException | IllegalStateException | IOException e) {
      failure = String.valueOf(e.getMessage());
      log.error("cannot copy the data: {}", failure);
    }
    onCopied(askedMillis, failure != null);
    return failure;
  }

  private synchronized void onCopied(long askedMillis, boolean failed) {
    copying = false;
    long tookMillis = (System.nanoTime() - begunNanos) / NANOS_PER_MILLI;
    saves =
        new Saves(
            -1,
            failed ? saves.lastMillis() : askedMillis,
            tookMillis,
            failed,
            saves.count() + (failed ? 0 : 1));
    hasCopy |= !failed;
    serveWaitingPeers();
  }
}
