package io.cartwheel.resp.command;

import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** What commands may ask of the process that they run in. Safe for use by all threads. */
public interface NodeProcess {
  /** Ends it cleanly, as SIGTERM does. Returns at once. */
  void stop();

  /** Runs a task that may block, as on a file, outside the event loops. Returns at once. */
  void runBlocking(String name, Runnable task);

  /**
   * Copies all that this node stores now to a new directory beside its data, in place of the copy
   * before. Returns at once.
   *
   * @param done told when that has ended, on any thread: null, or in one line why it has failed
   * @return false if an earlier copy is still being made; nothing is begun then
   */
  boolean save(Consumer<@Nullable String> done);

  /**
   * As {@link #save}, and has all other nodes that can be reached do the same. {@link #saves} tells
   * whether every member has made its copy.
   */
  boolean saveEverywhere();

  /** Its imports from Redis, and its snapshots in Redis's format. */
  Migrations migrations();

  PeerProbe peers();

  /** The copies of this node. */
  Saves saves();

  /**
   * Finds out when the oldest of the latest copies was asked for, of all members.
   *
   * @param done told that time in milliseconds since 1970, on any thread
   */
  void oldestSave(LongConsumer done);

  /**
   * The copies that were made.
   *
   * @param runningMillis for how long one has been being made; -1 if none is
   * @param lastMillis when the latest was asked for, since 1970; when the data directory was made,
   *     if there is none
   * @param lastTookMillis how long the last attempt took; -1 if there was none since the start
   * @param lastFailed whether it failed, or the latest BGSAVE lacks another member's copy
   * @param count how many were made since the start
   */
  record Saves(
      long runningMillis, long lastMillis, long lastTookMillis, boolean lastFailed, long count) {
    public boolean inProgress() {
      return runningMillis >= 0;
    }
  }
}
