package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.membership.stored.CounterHistory;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.ring.NodeName;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Remembers the counters that the members tell of their directories, and repeats them to a member
 * that wants to know whether it runs on an old copy. Gateways do this too. On the control loop.
 */
@NullMarked
public record PeerCounters(
    Membership membership, CounterHistory history, BiConsumer<NodeName, Control> send) {
  /** Ignores other messages. Returns whether the history has changed. */
  public boolean onMessage(NodeName from, Control.OfDisk message) {
    if (message instanceof Control.AskCounter asked) {
      send.accept(from, history.seen(from, asked.directory()));
    }
    // A late message of a former directory would make the present one look replaced.
    return message instanceof Control.TellCounter told
        && told.counter().directory() == membership.directoryOf(from)
        && history.onTold(from, told.counter());
  }
}
