package io.cartwheel.resp.server.flow;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Decides which connections are closed when memory is short: the largest, as with Redis's
 * maxmemory-clients. Here those come first that keep memory while nothing moves on their sockets,
 * and none is closed as long as room is still found for one after another. Pure; for one thread.
 */
public final class Eviction {
  /**
   * A connection is closed once nothing has moved on it for this long, and nobody has been given
   * room.
   */
  static final int STILL_SECONDS = 2;

  /**
   * After this long without room for anybody the largest is closed, whatever it is doing: no
   * command takes that long.
   */
  static final int SHORT_SECONDS = 20;

  /** Closing one connection that keeps less would help nobody; see {@link CrowdEviction}. */
  static final long LEAST_BYTES = 64 * 1024;

  /**
   * A connection that may be closed.
   *
   * @param bytes how many it keeps
   * @param secondsStill for how long it has been its client's turn, and nothing has moved
   * @param isMidRequest whether it has an incomplete command or an open MULTI, and is owed no reply
   * @param isSilent whether nothing has moved on its socket lately, whoever's turn it is
   */
  public record Holder(
      long id, long bytes, int secondsStill, boolean isMidRequest, boolean isSilent) {
    boolean isStill() {
      return secondsStill >= STILL_SECONDS;
    }
  }

  private long servedThen;
  private int secondsShort;

  /**
   * A second has passed.
   *
   * @param lackingBytes how much is wanted that there is no room for
   * @param served changes whenever somebody who was waiting has been given room
   * @return whether connections may have to be closed; {@link #choose} says which
   */
  public boolean onSecond(long lackingBytes, long served) {
    secondsShort = lackingBytes > 0 && served == servedThen ? secondsShort + 1 : 0;
    servedThen = served;
    return secondsShort >= STILL_SECONDS;
  }

  /**
   * A connection holds so much for commands that the cluster is executing. That comes free by
   * itself, so waiting for it is no reason to close a connection that does its part.
   */
  public void onExecuting(long bytes) {
    if (bytes >= LEAST_BYTES) {
      secondsShort = Math.min(secondsShort, STILL_SECONDS);
    }
  }

  /** Which connections to close now, to make room for what is wanted. */
  public List<Holder> choose(long lackingBytes, List<Holder> holders) {
    List<Holder> largestFirst = new ArrayList<>(holders);
    largestFirst.removeIf(holder -> holder.bytes < LEAST_BYTES);
    largestFirst.sort(Comparator.comparingLong(Holder::bytes).reversed());
    List<Holder> chosen = new ArrayList<>();
    long lacking = lackingBytes;
    for (Holder holder : largestFirst) {
      if (lacking > 0 && holder.isStill()) {
        chosen.add(holder);
        lacking -= holder.bytes;
      }
    }
    return chosen.isEmpty() && secondsShort >= SHORT_SECONDS && !largestFirst.isEmpty()
        ? largestFirst.subList(0, 1)
        : chosen;
  }
}
