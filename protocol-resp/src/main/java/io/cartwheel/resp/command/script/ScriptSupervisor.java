package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.lua.Halt;
import io.cartwheel.resp.lua.Meter;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Ends a script on a script thread when it has been killed, has used up its processor time or its
 * memory, or can no longer commit. On that thread.
 */
final class ScriptSupervisor implements Meter.Supervisor, AutoCloseable {
  /** Reading the processor clock is a system call. */
  private static final int REPORTS_PER_CLOCK_READ = 16;

  /** A script counts as long after this time even if it has done little: its commands are slow. */
  private static final long LONG_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /**
   * A script that has done little work gets this much time whatever the setting says. In a cold JVM
   * its thread may have to load hundreds of classes.
   */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * Bulk work is limited by memory, not by time: each byte that a script adds to its transaction
   * earns it this much, several times what a warm JVM needs.
   */
  private static final long EARNED_NANOS_PER_BYTE = 100;

  /** Reads that do not belong together can make a script loop, so they are validated this often. */
  private static final long VALIDATION_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final ScriptThreads threads;
  private final LongScripts longScripts;
  private final LongScripts.Run run;
  private final long limitMillis;
  private final TransactionRun<?> transaction;
  private final LongConsumer reserve;
  private final long startNanos;
  private final long startBytes;
  private long work;
  private long validatedNanos;
  private long peakAddedBytes;
  private int reports;
  private boolean isLong;
  private boolean hasTimedOut;

  /**
   * @param limitMillis of processor time; 0 for no limit
   * @param reserve takes the bytes that the script may hold
   */
  ScriptSupervisor(
      ScriptResources resources,
      LongScripts.Run run,
      long limitMillis,
      TransactionRun<?> transaction,
      LongConsumer reserve) {
    this.threads = resources.threads;
    this.longScripts = resources.longScripts;
    this.run = run;
    this.limitMillis = limitMillis;
    this.transaction = transaction;
    this.startBytes = transaction.sizeBytes();
    this.reserve = reserve;
    this.startNanos = threads.processorNanos();
  }

  @Override
  public void onWork(long total) {
    work = total;
    if (++reports % REPORTS_PER_CLOCK_READ == 0) {
      check();
    }
  }

  @Override
  public void onMemory(long bytes) {
    reserve.accept(bytes);
  }

  /** Also called before each command, since the meter does not know how long one takes. */
  void check() {
    if (run.isKilled()) {
      throw new Halt(run.killedError());
    } else if (transaction.isAborted()) {
      throw new Halt(Failures.ABORTED.text());
    }
    long nanos = threads.processorNanos() - startNanos;
    boolean hasWorkedMuch = work > ShortPath.MAX_WORK;
    if (!isLong && (hasWorkedMuch || nanos > LONG_NANOS)) {
      isLong = true;
      longScripts.add(run);
    }
    peakAddedBytes = Math.max(peakAddedBytes, transaction.sizeBytes() - startBytes);
    long earnedNanos = EARNED_NANOS_PER_BYTE * peakAddedBytes;
    boolean isOverLimit =
        limitMillis > 0
            && nanos - earnedNanos > TimeUnit.MILLISECONDS.toNanos(limitMillis)
            && (hasWorkedMuch || nanos > GRACE_NANOS);
    if (isOverLimit || nanos - validatedNanos > VALIDATION_NANOS) {
      validatedNanos = nanos;
      threads.suspend(transaction::validate);
      if (transaction.isAborted()) {
        throw new Halt(Failures.ABORTED.text());
      }
    }
    if (isOverLimit) {
      hasTimedOut = true;
      throw Halt.beyond("busy-reply-threshold (" + limitMillis + " ms of processor time)");
    }
  }

  boolean hasTimedOut() {
    return hasTimedOut;
  }

  /** A script may be killed until here, also after its last instruction. */
  @Override
  public void close() {
    if (isLong) {
      longScripts.remove(run);
    }
  }
}
