package io.cartwheel.server.process;

import io.cartwheel.cluster.membership.gossip.FormerSeat;
import io.cartwheel.server.settings.Settings;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a member that has stopped to leave the ring hands to the next node of its process.
 *
 * @param settings the member's, with what CONFIG SET has changed
 * @param unsaved the changes that CONFIG REWRITE would write
 * @param seat null if the node starts as a member again
 * @param ports the clients' ports, which are still open
 */
record Succession(
    Settings settings,
    Map<String, String> unsaved,
    @Nullable FormerSeat seat,
    List<InheritedSocket> ports) {
  /** The succession of a process's first node, which inherits only the settings. */
  static Succession first(Settings settings) {
    return new Succession(settings, Map.of(), null, List.of());
  }
}
