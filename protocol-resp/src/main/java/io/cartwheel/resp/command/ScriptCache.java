package io.cartwheel.resp.command;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.request.SystemDatabase.Change;
import io.cartwheel.cluster.request.SystemDatabase.Contents;
import io.cartwheel.resp.command.StoredScripts.Kind;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The sources of scripts by their SHA-1: those in the system database, which all nodes have, and in
 * front of them those that this node has used lately.
 *
 * <p>EVAL never waits for the system database. Its script is stored there afterwards, but only at a
 * limited rate: some clients send a different script with every call. Safe for use by all threads.
 */
public final class ScriptCache {
  private static final long RECENT_BYTES = 4 << 20;

  // A token bucket for storing the scripts of EVAL. Each write also pays for its sync.
  private static final long BURST_BYTES = 1 << 20;
  private static final long NANOS_PER_BYTE = 8_000;
  private static final long WRITE_COST_BYTES = 16 << 10;

  /** Scripts that are stored in one write; it takes more of them until its edit runs. */
  private static final class Batch {
    private final Map<String, byte[]> bodies = new LinkedHashMap<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private boolean isClosed;
  }

  private final SystemDatabase system;
  private final Clock clock;
  private final RecentlyUsed<byte[]> recent = new RecentlyUsed<>(RECENT_BYTES, body -> body.length);
  private StoredScripts stored;

  /** The SHA-1s of EVAL's scripts that have been found in {@link #stored}. */
  private final Set<String> knownStored = new HashSet<>();

  private @Nullable Batch loads;
  private @Nullable Batch evaluations;

  /** While this node's own flush is under way, its later commands must not find stored scripts. */
  private int flushes;

  /** When the token bucket was, or will be, full. */
  private long fullAtNanos;

  private ScriptCache(SystemDatabase system, Clock clock) {
    this.system = system;
    this.clock = clock;
    this.stored = new StoredScripts(system.contents());
    this.fullAtNanos = clock.monotonicNanos();
  }

  public static ScriptCache of(SystemDatabase system, Clock clock) {
    ScriptCache cache = new ScriptCache(system, clock);
    system.listen(cache::onChanged);
    return cache;
  }

  /** In lower case. */
  public static String sha1(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(bytes));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every JVM has SHA-1", impossible);
    }
  }

  private synchronized void onChanged() {
    StoredScripts next = new StoredScripts(system.contents());
    if (next.isFlushedSince(stored)) {
      recent.clear();
      if (evaluations != null) {
        evaluations.bodies.clear();
      }
    }
    stored = next;
    knownStored.clear();
  }

  /** The source as far as this node knows; see {@link #isCertainOf}. */
  public synchronized byte @Nullable [] find(String sha) {
    byte[] body = recent.get(sha);
    if (body == null && flushes == 0) {
      body = stored.find(sha);
      if (body != null && body.length < RECENT_BYTES / 2) {
        // A script that is in use stays here when newer ones evict it from the system database.
        recent.put(sha, body);
      }
    }
    return body;
  }

  /**
   * Whether {@link #find} needs no {@link #refresh} first. This node may have missed the load of a
   * script that it lacks; and a flush, if it has only just started.
   */
  public boolean isCertainOf(String sha) {
    return system.isLoaded() && find(sha) != null;
  }

  /** Asks the other nodes, and runs {@code done} on any loop, whether or not a majority answers. */
  public void refresh(Runnable done) {
    system.read(result -> done.run());
  }

  /** Makes a script known to this node without storing it. */
  public synchronized void rememberLocally(String sha, byte[] body) {
    recent.put(sha, body);
  }

  /** EVAL: this node knows the script at once, and the others usually a moment later. */
  public synchronized void remember(String sha, byte[] body) {
    recent.put(sha, body);
    Batch open = evaluations == null || evaluations.isClosed ? null : evaluations;
    boolean isNew = !isStored(sha) && (open == null || !open.bodies.containsKey(sha));
    if (isNew && tryPay(StoredScripts.sizeOf(body) + (open == null ? WRITE_COST_BYTES : 0))) {
      evaluations = add(open, Kind.EVALUATED, sha, body, () -> {});
    }
  }

  private boolean isStored(String sha) {
    return knownStored.contains(sha) || (stored.find(sha) != null && knownStored.add(sha));
  }

  private boolean tryPay(long bytes) {
    long nowNanos = clock.monotonicNanos();
    long debtNanos = Math.max(0, fullAtNanos - nowNanos) + bytes * NANOS_PER_BYTE;
    if (debtNanos > BURST_BYTES * NANOS_PER_BYTE) {
      return false;
    }
    fullAtNanos = nowNanos + debtNanos;
    return true;
  }

  /**
   * SCRIPT LOAD. It does not fail without a majority: clients load a script in order to run it, and
   * keys can be written with fewer nodes.
   *
   * @param done run on any loop when the reachable nodes have stored it
   */
  public synchronized void load(String sha, byte[] body, Runnable done) {
    recent.put(sha, body);
    loads = add(loads, Kind.LOADED, sha, body, done);
  }

  /** Adds a script to a batch, or to a new one if that is closed; returns the batch. */
  private Batch add(@Nullable Batch latest, Kind kind, String sha, byte[] body, Runnable done) {
    Batch batch = latest == null || latest.isClosed ? new Batch() : latest;
    batch.bodies.put(sha, body);
    batch.waiting.add(done);
    if (batch != latest) {
      system.writeEvenInMinority(
          contents -> edit(batch, kind, contents), result -> batch.waiting.forEach(Runnable::run));
    }
    return batch;
  }

  private List<Change> edit(Batch batch, Kind kind, Contents contents) {
    Map<String, byte[]> bodies;
    synchronized (this) {
      batch.isClosed = true;
      bodies = new LinkedHashMap<>(batch.bodies);
      batch.bodies.clear();
    }
    return new StoredScripts(contents).adding(kind, bodies);
  }

  /**
   * SCRIPT FLUSH.
   *
   * @param done told on any loop why it has failed, or null
   */
  public synchronized void flush(Consumer<@Nullable Failure> done) {
    flushes++;
    recent.clear();
    // Later loads must be written after the flush.
    loads = null;
    system.write(
        contents -> new StoredScripts(contents).flushing(),
        result -> {
          synchronized (this) {
            flushes--;
          }
          done.accept(result.failure());
        });
  }

  public int count() {
    return all().size();
  }

  /** The sources of all scripts, in order of their digests. */
  public List<byte[]> sources() {
    return List.copyOf(new TreeMap<>(all()).values());
  }

  public long sizeBytes() {
    return all().values().stream().mapToLong(StoredScripts::sizeOf).sum();
  }

  private Map<String, byte[]> all() {
    Map<String, byte[]> all = recent.snapshot();
    new StoredScripts(system.contents()).forEach(all::put);
    return all;
  }
}
