package io.cartwheel.resp.push;

import io.cartwheel.cluster.environment.EventLoop;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the subscribers that one run of a script has counted unchanged at all nodes, until its
 * messages have arrived; see {@link ChannelHolds}. Safe for use by all threads.
 */
@NullMarked
public final class CountHold {
  /** What a script's count gives while a subscription waits to change. */
  public static final long REFUSED = -1;

  /** The changes that have waited are made within this time. */
  private static final int REFUSED_PAUSE_MILLIS = 5;

  /** What a question asks of the hold. It travels as its index in {@link #ALL}. */
  enum Action {
    HOLD,
    HOLD_ALL,
    RENEW,
    RELEASE;

    static final List<Action> ALL = List.of(HOLD, HOLD_ALL, RENEW, RELEASE);
  }

  /** All members and gateways. */
  @FunctionalInterface
  interface Nodes {
    /** Gives the sum of the channels' subscribers, or {@link #REFUSED}. */
    void askForHold(
        Action action, String id, Channels.Kind kind, List<String> channels, Consumer<Long> done);
  }

  private final Nodes cluster;
  private final EventLoop loop;
  private final String id;
  private final BooleanSupplier isAborted;
  private final AtomicBoolean isReleased = new AtomicBoolean();

  CountHold(Nodes cluster, EventLoop loop, String id, BooleanSupplier isAborted) {
    this.cluster = cluster;
    this.loop = loop;
    this.id = id;
    this.isAborted = isAborted;
  }

  /** Renews the hold until it is released. */
  CountHold start() {
    loop.execute(this::renewLater);
    return this;
  }

  /**
   * Holds channels, and counts the subscribers that messages on them would reach. A node that does
   * not answer in time has none, because the script holds locks, and PUBLISH has no error for it.
   *
   * @param channels null to hold all, and count none
   * @param done gets the count; or {@link #REFUSED}, and then the run must be repeated
   */
  public void count(Channels.Kind kind, @Nullable List<String> channels, Consumer<Long> done) {
    Action action = channels == null ? Action.HOLD_ALL : Action.HOLD;
    cluster.askForHold(
        action,
        id,
        kind,
        channels == null ? List.of() : channels,
        count -> {
          if (count == REFUSED) {
            release();
            loop.execute(() -> loop.schedule(REFUSED_PAUSE_MILLIS, () -> done.accept(count)));
          } else {
            done.accept(count);
          }
        });
  }

  public void release() {
    if (!isReleased.getAndSet(true)) {
      tell(Action.RELEASE);
    }
  }

  /** An aborted run may wait for the locks of a script that its hold keeps from counting. */
  private void renewLater() {
    loop.schedule(
        ChannelHolds.RENEWAL_MILLIS,
        () -> {
          if (isAborted.getAsBoolean()) {
            release();
          }
          if (!isReleased.get()) {
            tell(Action.RENEW);
            renewLater();
          }
        });
  }

  private void tell(Action action) {
    cluster.askForHold(action, id, Channels.Kind.CHANNEL, List.of(), _ -> {});
  }
}
