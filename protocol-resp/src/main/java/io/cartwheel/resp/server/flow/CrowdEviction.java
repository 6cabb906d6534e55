package io.cartwheel.resp.server.flow;

import io.cartwheel.resp.server.flow.Eviction.Holder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which connections are closed when many idle ones fill the memory together: with half a
 * command, an open MULTI, or a few unread replies each. {@link Eviction} does not see those,
 * because each is small, and because other requests may still trickle through. While memory is
 * short, such a crowd may keep half of it.
 *
 * <p>A connection that is not being read may be idle, or have the rest of its request in its
 * socket. Only the overdraft tells, for one connection at a time. So these count as idle once the
 * overdraft has stopped completing requests. Pure; for one thread.
 */
@NullMarked
public final class CrowdEviction {
  /** Two debtors in a row have fallen silent. One alone says nothing of those behind it. */
  private static final int UNUSED_SECONDS = 2 * Eviction.STILL_SECONDS;

  private static final Comparator<Holder> STILL_THEN_LARGE =
      Comparator.comparing(Holder::isStill)
          .thenComparing(Holder::isSilent)
          .thenComparingLong(Holder::bytes)
          .reversed();

  /**
   * The state of the {@link ClientBudget}'s overdraft.
   *
   * @param isAwaited whether requests queue for it
   * @param repaid how many requests it has completed so far
   * @param forfeited how many debtors have fallen silent so far
   */
  public record Overdraft(boolean isAwaited, boolean isLent, long repaid, long forfeited) {}

  private Overdraft before = new Overdraft(false, false, 0, 0);
  private int secondsShort;

  /** For how long the overdraft has completed no request, although some queue for it. */
  private int secondsStalled;

  /** The part of that time in which it had a silent debtor, or could not be lent. */
  private long secondsUnused;

  /**
   * A second has passed.
   *
   * @param executingBytes as for {@link Eviction#onExecuting}
   * @return whether connections may have to be closed; {@link #choose} says which
   */
  public boolean onSecond(boolean isShort, Overdraft now, long executingBytes) {
    secondsShort = isShort ? secondsShort + 1 : 0;
    // Debtors that fall silent one after the other can empty the queue for a moment.
    boolean isWanted = now.isAwaited || now.forfeited != before.forfeited;
    if (!isWanted || now.repaid != before.repaid || executingBytes >= Eviction.LEAST_BYTES) {
      secondsStalled = 0;
      secondsUnused = 0;
    } else {
      secondsStalled++;
      secondsUnused +=
          (now.forfeited - before.forfeited) * Eviction.STILL_SECONDS + (now.isLent ? 0 : 1);
    }
    before = now;
    return secondsShort >= Eviction.STILL_SECONDS;
  }

  /**
   * Which connections to close now.
   *
   * @param memoryBytes of all requests and replies
   */
  public List<Holder> choose(long memoryBytes, List<Holder> holders) {
    List<Holder> idle = holders.stream().filter(this::isIdle).sorted(STILL_THEN_LARGE).toList();
    long excessBytes = idle.stream().mapToLong(Holder::bytes).sum() - memoryBytes / 2;
    List<Holder> chosen = new ArrayList<>();
    for (int i = 0; i < idle.size() && excessBytes > 0; i++) {
      chosen.add(idle.get(i));
      excessBytes -= idle.get(i).bytes();
    }
    return chosen;
  }

  private boolean isIdle(Holder holder) {
    if (!holder.isMidRequest()) {
      return holder.isStill() && holder.bytes() < Eviction.LEAST_BYTES;
    }
    return holder.isStill()
        || (holder.isSilent() && secondsUnused >= UNUSED_SECONDS)
        || secondsStalled >= Eviction.SHORT_SECONDS;
  }
}
