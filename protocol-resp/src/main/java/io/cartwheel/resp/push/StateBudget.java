package io.cartwheel.resp.push;

import io.cartwheel.resp.protocol.Reply;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The part of the clients' memory that connections keep for as long as they like: subscriptions,
 * watched keys, tracked prefixes, names, and the keys of blocked commands. Waiting frees none of
 * it, so a command that would exceed the share is refused. Requests and replies use the rest, and
 * never wait for this part. Safe for use by all threads.
 */
@NullMarked
public final class StateBudget {
  /**
   * Every connection may keep this much, so that a full budget does not fail the handshake of a
   * client library, or the WATCH of a few keys. {@code maxclients} bounds the sum.
   */
  public static final int ALLOWANCE_BYTES = 2 * 1024;

  /** The shares are those of at least this much memory; less would refuse a few clients. */
  private static final long LEAST_CLIENTS_BYTES = 1 << 20;

  private final LongSupplier clientsBytes;
  private final AtomicLong takenBytes = new AtomicLong();

  /**
   * @param clientsBytes the memory of all clients; may change at any time
   */
  public StateBudget(LongSupplier clientsBytes) {
    this.clientsBytes = clientsBytes;
  }

  /** The error of a command that the budget has refused. */
  public static Reply.Error refusal(String problem) {
    return Reply.err(
        problem + ": the state of all connections may take half of clients.max-memory");
  }

  public long takenBytes() {
    return takenBytes.get();
  }

  /** Takes the bytes unless they would exceed the share. */
  public boolean tryTake(long bytes) {
    long shareBytes = shareBytes();
    long before = takenBytes.getAndUpdate(now -> now + bytes <= shareBytes ? now + bytes : now);
    return before + bytes <= shareBytes;
  }

  /** So much more is taken without asking, or released if it is negative. */
  public void count(long changeBytes) {
    takenBytes.addAndGet(changeBytes);
  }

  /** Whether state that only saves work should be dropped, to leave room for the other kinds. */
  public boolean isCrowded() {
    return takenBytes() > shareBytes() / 2;
  }

  /** Whether so many more bytes would stay within the share. */
  public boolean fits(long bytes) {
    return takenBytes() + bytes <= shareBytes();
  }

  /** The same with a further quarter, which keeps workers going beside subscribers. */
  public boolean fitsBlocked(long bytes) {
    return takenBytes() + bytes <= blockingShareBytes();
  }

  /** What is left of the clients' memory for requests and replies; at least a quarter. */
  public long restBytes() {
    long allBytes = clientsBytes.getAsLong();
    return Math.max(allBytes - takenBytes(), allBytes / 4);
  }

  private long shareBytes() {
    return Math.max(clientsBytes.getAsLong(), LEAST_CLIENTS_BYTES) / 2;
  }

  private long blockingShareBytes() {
    return Math.max(clientsBytes.getAsLong(), LEAST_CLIENTS_BYTES) / 4 * 3;
  }
}
