package io.cartwheel.resp.command.session;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.plan.Plan;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What a connection has sent since MULTI, and the keys that it watches. On the connection's loop,
 * except for {@link #count} and {@link #sizeBytes}.
 *
 * <p>EXEC and WATCH are often read long before they are carried out, because earlier commands on
 * their keys are still under way. So they take along what concerns them, as a {@link Block}.
 */
public final class Transaction {
  /**
   * What EXEC carries out, or WATCH adds to.
   *
   * @param isOpen whether there was a MULTI
   * @param isRefused whether one of the commands was, or the WATCH is
   * @param commands in their order
   * @param watched what has been watched until EXEC
   * @param sizeBytes of the commands
   */
  public record Block(
      boolean isOpen,
      boolean isRefused,
      List<Command> commands,
      WatchedKeys watched,
      long sizeBytes) {

    /** All that it reads and writes, each once. */
    public List<Key> keys() {
      Set<Key> keys = new LinkedHashSet<>(watched.keys());
      commands.forEach(command -> keys.addAll(command.keys()));
      return List.copyOf(keys);
    }
  }

  /** A command that waits for EXEC. */
  public interface Command {
    /** In lower case. */
    String name();

    /** The words as sent. */
    byte[][] argv();

    /** Of its keys; of a SELECT, the one that it selects. */
    int database();

    List<Key> keys();

    /** Whether it works on all keys, as KEYS and FLUSHDB do. */
    boolean coversAllKeys();

    /** Whether it depends on what the earlier commands have done to the node or the ring. */
    boolean isAdministrative();

    boolean isWrite();

    /** What it wants done. */
    Plan plan();

    /** Adds to the time that the statistics and the slow log attribute to it. */
    void charge(long micros);
  }

  private final long maxBytes;
  private final LongPredicate reserveState;
  private final WatchRetries retries = new WatchRetries();
  private List<Command> commands = new ArrayList<>();
  private WatchedKeys watched = new WatchedKeys(retries);
  private boolean isRefused;

  /** -1 without MULTI. */
  private volatile int count = -1;

  private volatile long sizeBytes;

  /**
   * @param maxBytes of all commands of a transaction
   * @param reserveState whether the connection may keep so many more bytes of watched keys
   */
  public Transaction(long maxBytes, LongPredicate reserveState) {
    this.maxBytes = maxBytes;
    this.reserveState = reserveState;
  }

  /** Whether MULTI was sent, and neither EXEC, DISCARD nor RESET since. */
  public boolean isOpen() {
    return count >= 0;
  }

  /** The commands that wait for EXEC. */
  public List<Command> commands() {
    return commands;
  }

  /** MULTI. */
  public void begin() {
    count = 0;
  }

  /**
   * A command waits for EXEC from now on.
   *
   * @param bytes that it takes
   * @return false if all of them together would be too long; the transaction is then refused
   */
  public boolean add(Command command, long bytes) {
    long allBytes = sizeBytes + bytes;
    if (allBytes > maxBytes) {
      onRefused();
      return false;
    }
    commands.add(command);
    sizeBytes = allBytes;
    count = commands.size();
    return true;
  }

  /** A command has been refused: if it was one of a transaction, that will not be carried out. */
  public void onRefused() {
    isRefused |= isOpen();
  }

  /** DISCARD, RESET: forgets the commands, and watches no key any more. */
  public void end() {
    watched.release();
    clear();
  }

  private void clear() {
    commands = new ArrayList<>();
    watched = new WatchedKeys(retries);
    isRefused = false;
    count = -1;
    sizeBytes = 0;
  }

  /** EXEC: ends the transaction; without one, keys stay watched. */
  public Block take() {
    if (!isOpen()) {
      return new Block(false, false, List.of(), new WatchedKeys(retries), 0);
    }
    Block taken = new Block(true, isRefused, commands, watched, sizeBytes);
    clear();
    return taken;
  }

  /** WATCH; adds nothing in a transaction. */
  public Block watch(List<Key> keys) {
    if (isOpen()) {
      return new Block(true, false, List.of(), new WatchedKeys(retries), 0);
    }
    return new Block(false, !watched.expect(keys, reserveState), List.of(), watched, 0);
  }

  /** The watched keys, if one of these is among them; else null. */
  public @Nullable WatchedKeys watchedIfAnyOf(List<Key> keys) {
    Set<Key> all = watched.keys();
    return !all.isEmpty() && keys.stream().anyMatch(all::contains) ? watched : null;
  }

  /** How many bytes its commands may take, and across slots also their replies. */
  public long maxBytes() {
    return maxBytes;
  }

  /** How many keys are watched. From any thread, as of some moment. */
  public int watchedCount() {
    return watched.keys().size();
  }

  /** About how many bytes the watched keys take. */
  public long watchedBytes() {
    return watched.sizeBytes();
  }

  /** UNWATCH. */
  public void unwatch() {
    watched.release();
    watched = new WatchedKeys(retries);
  }

  /** How many commands wait for EXEC, -1 without MULTI; from any thread. */
  public int count() {
    return count;
  }

  /** How many bytes they take; from any thread. */
  public long sizeBytes() {
    return sizeBytes;
  }
}
