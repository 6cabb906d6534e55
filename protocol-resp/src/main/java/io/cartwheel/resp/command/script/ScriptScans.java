package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.request.Coordinator.ScanPage;
import io.cartwheel.cluster.request.Coordinator.ScanRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.lua.Halt;
import io.cartwheel.resp.protocol.Reply;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The scans of one run of a script, and their share of its memory. The {@link ScanCache} gets only
 * memory that the script does not need. On the script's thread, which waits for each page.
 */
@NullMarked
final class ScriptScans {
  /** The cache takes at most one part in this many, because other transactions share the memory. */
  private static final int CACHE_SHARE = 4;

  private final Call call;
  private final ScriptThreads threads;
  private final long limitBytes;
  private final LongConsumer reserve;
  private final LongFunction<@Nullable Reply> refusals;
  private final RandomGenerator random;

  private @Nullable ScanCache cache;
  private long luaBytes;
  private long replyBytes;

  /**
   * @param call the client's
   * @param reserve takes all the bytes that the script holds, and ends it beyond {@code limitBytes}
   * @param refusals as {@link #onCollected}, by the size of the reply
   */
  ScriptScans(
      Call call,
      ScriptThreads threads,
      long limitBytes,
      LongConsumer reserve,
      LongFunction<@Nullable Reply> refusals) {
    this.refusals = refusals;
    this.call = call;
    this.threads = threads;
    this.limitBytes = limitBytes;
    this.reserve = reserve;
    this.random = new SplittableRandom(threads.monotonicNanos());
  }

  /**
   * @throws Halt if the cluster fails; an ordinary error would commit the transaction's other
   *     writes
   */
  ScanPage scan(ScanRequest request) {
    if (cache == null) {
      cache =
          new ScanCache(
              page -> this.<ScanPage>await(done -> call.scan(page.underLocks(), done)).value());
    }
    ScanPage page = cache.scan(request);
    updateReservation();
    return page;
  }

  /**
   * @throws Halt as {@link #scan}
   */
  Result<Long> count(ScanRequest request) {
    return await(done -> call.count(request, done));
  }

  /** Owners that are still counting after their start are the command's to wait for. */
  private <T> Result<T> await(Consumer<Consumer<Result<T>>> request) {
    Result<T> result = threads.await(request);
    Failure failure = result.failure();
    if (failure != null && !failure.equals(Failure.NotReady.COUNTING)) {
      throw new Halt(Failures.reply(failure).text());
    }
    return result;
  }

  RandomGenerator random() {
    return random;
  }

  /** Returns the command's error if its reply has become too long for the client. */
  @Nullable Reply onCollected(long bytes) {
    replyBytes += bytes;
    updateReservation();
    return refusals.apply(replyBytes);
  }

  /** The reply becomes Lua values, and counts with those. */
  void onAnswered() {
    replyBytes = 0;
  }

  void onLuaMemory(long bytes) {
    luaBytes = bytes;
    updateReservation();
  }

  private void updateReservation() {
    long neededBytes = luaBytes + replyBytes;
    if (cache != null
        && cache.sizeBytes() > Math.min(limitBytes / CACHE_SHARE, limitBytes - neededBytes)) {
      cache.evict();
    }
    reserve.accept(neededBytes + (cache == null ? 0 : cache.sizeBytes()));
  }
}
