package io.cartwheel.cluster.system;

import static io.cartwheel.cluster.system.SystemState.covers;

import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.cluster.message.SystemMessages.SystemPage;
import io.cartwheel.cluster.message.SystemMessages.SystemPull;
import io.cartwheel.cluster.message.SystemMessages.SystemPush;
import io.cartwheel.cluster.message.SystemMessages.SystemStored;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.CallGroup;
import io.cartwheel.cluster.shard.Question;
import io.cartwheel.cluster.shard.RepeatedCall;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.NamedValue;
import io.cartwheel.cluster.version.VersionVector;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The exchange with one peer, for as long as it stays reachable: after a reconnect, it may have
 * another disk. On the shard's loop only.
 */
final class PeerExchange {
  /** The timeout doubles, so that a large page gets through a slow link in the end. */
  private static final long FIRST_TIMEOUT_MILLIS = 400;

  private static final long MAX_TIMEOUT_MILLIS = 60_000;

  /** This node's copy, and what the node wants of all peers. */
  interface Local {
    VersionVector version();

    VersionVector storedVersion();

    /** The version that all peers are to store. */
    VersionVector offeredVersion();

    /** The number of the latest read. It needs a pull from each peer that begins after it. */
    long latestRead();

    /**
     * Whether some peer is being pulled from in several pages. Only one may be, to bound memory.
     */
    boolean isCollecting();

    void merge(List<NamedValue> values, SystemPage last);

    /** Passes a gateway's write on to the other gateways; returns whether they have stored it. */
    boolean relayToGateways(VersionVector version);

    /** Something has been answered, or has timed out. */
    void onProgress();
  }

  private final Shard shard;
  private final NodeName peer;
  private final Local local;
  private final RepeatedCall pull;
  private final RepeatedCall push;

  /** The values of the pages so far of a pull. */
  private final List<NamedValue> collected = new ArrayList<>();

  private long answeredRead;
  private VersionVector storedThere = VersionVector.EMPTY;

  /** The peer's latest push, until it is acknowledged. */
  private @Nullable SystemPush pushed;

  PeerExchange(Shard shard, NodeName peer, Local local) {
    this.shard = shard;
    this.peer = peer;
    this.local = local;
    this.pull = new RepeatedCall(shard, newBackoff(), this::onPullFailed);
    this.push = new RepeatedCall(shard, newBackoff(), this::onPushFailed);
  }

  private static Backoff newBackoff() {
    return new Backoff(FIRST_TIMEOUT_MILLIS, MAX_TIMEOUT_MILLIS);
  }

  boolean hasAnswered(long read) {
    return answeredRead >= read;
  }

  boolean hasStored(VersionVector version) {
    return covers(storedThere, version);
  }

  boolean isCollecting() {
    return !collected.isEmpty();
  }

  void onPush(SystemPush message) {
    pushed = message;
  }

  /** Sends whatever is due. */
  void advance() {
    boolean isGateway = shard.health().gateways().contains(peer);
    if (pushed != null
        && covers(local.storedVersion(), pushed.version())
        && (!isGateway || local.relayToGateways(pushed.version()))) {
      shard.send(peer, new SystemStored(pushed.id()));
      pushed = null;
    }
    boolean isBehind = pushed != null && !covers(local.version(), pushed.version());
    // A gateway's copy counts towards no majority.
    boolean owesRead = !hasAnswered(local.latestRead()) && !isGateway;
    if (!pull.isOpen() && (isBehind || owesRead) && !local.isCollecting()) {
      beginPull();
    }
    VersionVector offered = local.offeredVersion();
    if (!push.isOpen() && !hasStored(offered)) {
      push.ask(
          new Question<>(peer, SystemStored.class, id -> new SystemPush(id, offered)),
          stored -> {
            storedThere = offered;
            local.onProgress();
          });
    }
  }

  /**
   * @param read the latest when the pull began
   * @param cause the peer's push at that time, if any
   * @param known what need not be sent: this node's version then, and the values collected since
   * @param seen the peer's version at the page before
   */
  private record Cursor(
      long read, @Nullable SystemPush cause, VersionVector known, VersionVector seen) {}

  private void beginPull() {
    askForPage(new Cursor(local.latestRead(), pushed, local.version(), VersionVector.EMPTY));
  }

  private void askForPage(Cursor cursor) {
    pull.ask(
        new Question<>(
            peer, SystemPage.class, id -> new SystemPull(id, collected.isEmpty(), cursor.known)),
        page -> onPage(cursor, page));
  }

  private void onPage(Cursor cursor, SystemPage page) {
    // A peer that has restarted meanwhile may hold values again that the earlier pages skipped.
    boolean isConsistent = covers(page.version(), cursor.seen);
    if (isConsistent && page.isLast()) {
      collected.addAll(page.values());
      local.merge(collected, page);
      answeredRead = cursor.read;
      if (pushed != null
          && pushed.equals(cursor.cause)
          && !covers(page.version(), pushed.version())) {
        // The push is from an earlier process, which lost that version; pulling again would not
        // end.
        pushed = null;
      }
      endPull();
    } else if (isConsistent && (isCollecting() || !local.isCollecting())) {
      collected.addAll(page.values());
      VersionVector known = cursor.known;
      for (NamedValue value : page.values()) {
        known = known.join(VersionVector.of(value.dot(), value.time()));
      }
      askForPage(new Cursor(cursor.read, cursor.cause, known, page.version()));
    } else {
      endPull();
    }
  }

  /** A silent pull starts over, because its pages keep this node from pulling from other peers. */
  private void onPullFailed(CallGroup.Failure failure) {
    if (failure == CallGroup.Failure.TIMED_OUT) {
      pull.close();
      endPull();
    }
  }

  /** A silent push starts over, to offer the latest version. */
  private void onPushFailed(CallGroup.Failure failure) {
    if (failure == CallGroup.Failure.TIMED_OUT) {
      push.close();
      local.onProgress();
    }
  }

  private void endPull() {
    collected.clear();
    local.onProgress();
  }

  void close() {
    pull.close();
    push.close();
  }
}
