package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.node.NodeProbe;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * One member has an {@link Impairment}, beside large keys or hints that fill up. Transactions get
 * so little memory that short runs reach its limit. The other members and the gateways must accept
 * every command within the limits, and the member must catch up afterwards.
 */
@NullMarked
final class ImpairedPhase {
  static final String WITH_FULL_HINTS = "impairments with full hints";

  private static final int DATABASE = 4;
  private static final int LARGE_KEYS = 2;
  private static final int CLIENTS = 2;

  /** Three seconds to find a stalled engine, and one more for all nodes to hear of it. */
  private static final int DETECTION_MILLIS = 4_000;

  private static final int WRITES = 120;
  private static final int WRITERS = 8;
  private static final String VALUE = "v".repeat(500);

  /** Less than a delivery waits for a node that it needs, but many round trips. */
  private static final int PROMPT_MILLIS = 1_500;

  private final Simulation site;
  private final Impairment impairment;
  private final SimulatedNode victim;
  private final List<SimulatedNode> healthy;
  private int unsent = WRITES;
  private int unanswered;

  private ImpairedPhase(Simulation site) {
    this.site = site;
    this.impairment = Impairment.of(site.setup.seed());
    this.victim = site.any(site.nodes);
    this.healthy = site.nodes.stream().filter(node -> node != victim).toList();
  }

  static void run(Simulation site, boolean hasLargeKeys, boolean fillsHints) {
    ImpairedPhase phase = new ImpairedPhase(site);
    try {
      phase.run(hasLargeKeys ? LARGE_KEYS : 0, fillsHints);
    } catch (AssertionError broken) {
      throw new AssertionError(
          "with %s at %s: %s".formatted(phase.impairment, phase.victim, broken.getMessage()),
          broken);
    }
  }

  private void run(int largeKeys, boolean fillsHints) {
    LastingPhase.restoreQuorums(site);
    LargeKeyClient client = new LargeKeyClient(site, victim);
    List<LargeKey> keys = site.some(largeKeys, LargeKey.all(site.random.nextInt(100)));
    // The member has the old keys, and misses the others.
    List<LargeKey> old = keys.stream().filter(key -> site.random.nextInt(3) > 0).toList();
    old.forEach(client::fill);
    site.awaitAllSites();
    Restarts.withTransactionBytes(site, LargeKey.TRANSACTION_BYTES);
    Restarts.settle(site);

    site.log(() -> victim + " is impaired: " + impairment);
    site.count("impaired by " + impairment);
    Runnable end = impairment.begin(site, victim);
    sendCommandsOfEachKind();
    if (fillsHints) {
      fillHints();
    }
    for (LargeKey key : keys) {
      if (old.contains(key) || client.fill(key)) {
        client.change(key);
      }
    }

    site.log(() -> victim + " is well again");
    end.run();
    Restarts.awaitSync(site);
    client.checkAtVictim();
  }

  private void sendCommandsOfEachKind() {
    long faultNanos = site.time.monotonicNanos();
    List<LastingClient> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(new LastingClient(connect(), "c" + i, isIntermittent(), faultNanos));
      clients.get(i).start();
      site.time.advanceMillis(DETECTION_MILLIS / CLIENTS);
    }
    site.await("reply to every command", () -> clients.stream().allMatch(LastingClient::isDone));
  }

  /** Such a member is never taken for failed for long, so the others keep waiting for it. */
  private boolean isIntermittent() {
    return impairment == Impairment.SHORT_PAUSES;
  }

  /** A write that a node has no room to keep for the member must end as promptly as any other. */
  private void fillHints() {
    long dropped = droppedHints();
    List<SimulatedNode> entries = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      entries.add(anyNode());
      write(new Connection(site, entries.get(i), DATABASE));
    }
    site.await("reply to every write", () -> unanswered == 0);
    if (droppedHints() > dropped) {
      site.count(WITH_FULL_HINTS);
    }
    List<SimulatedNode> gateways = entries.stream().filter(site.gateways.all::contains).toList();
    if (!isIntermittent()
        && !site.time.runUntil(() -> gateways.stream().allMatch(this::isIdle), PROMPT_MILLIS)) {
      throw new AssertionError("acknowledged writes still hold memory at one of " + gateways);
    }
  }

  private boolean isIdle(SimulatedNode gateway) {
    return NodeProbe.leftovers(gateway.process().node()) == null;
  }

  private void write(Connection connection) {
    if (unsent == 0) {
      connection.reset();
      return;
    }
    Call call = new Call("SET", "order:" + unsent--, VALUE);
    unanswered++;
    connection.send(
        call,
        () -> {
          unanswered--;
          long millis = (call.endedNanos - call.beganNanos) / 1_000_000;
          if (!call.isAcknowledged() || (millis > PROMPT_MILLIS && !isIntermittent())) {
            throw new AssertionError(
                "SET %s at %s has got %s after %d ms"
                    .formatted(call.words.get(1), call.node, call.texts(), millis));
          }
          write(connection);
        });
  }

  private long droppedHints() {
    return healthy.stream().mapToLong(node -> node.count("hints.dropped")).sum();
  }

  private Connection connect() {
    return new Connection(site, anyNode(), DATABASE);
  }

  private SimulatedNode anyNode() {
    return site.any(site.gateways.orMembers(healthy));
  }
}
