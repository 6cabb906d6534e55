package io.cartwheel.server.kubernetes;

import io.cartwheel.cluster.state.Condition;
import io.cartwheel.cluster.state.NodeState;
import io.cartwheel.cluster.state.Severity;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.kubernetes.PodNode.Seat;
import io.cartwheel.server.kubernetes.PodNode.Status;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Holds a member's pod until it may end. Each round asks Kubernetes and the node anew, so a wait
 * follows what the user does meanwhile, and a hook that is run again continues the last one's work.
 * It never gives up: only the pod's grace period ends a wait.
 *
 * <p>{@code RING OKTOSTOP} is no lock, so the drain serves as one, like the flag in Dekker's
 * algorithm. A hook drains its node, and then asks again. A drain returns only after an exchange of
 * heartbeats, so of two hooks at least one finds the other's node drained. A hook that has to wait
 * undrains its node, and pauses for a random time, which breaks a tie.
 */
public final class PreStop {
  private static final long ROUND_MILLIS = 1_000;
  private static final long MAX_BACKOFF_MILLIS = 6_000;

  /** Each attempt to retire is a line in the audit log. */
  private static final long RETIRE_RETRY_MILLIS = 5_000;

  /** A drained node serves on until the Service has stopped sending it connections. */
  private static final long LINGER_MILLIS = 5_000;

  /** As long as the liveness probe takes, which Kubernetes suspends while a pod terminates. */
  private static final long FROZEN_MILLIS = 60_000;

  /** The errors of a node that lacks its ring, its lease or its users. */
  private static final Set<String> NOT_SERVING = Set.of("CLUSTERDOWN", "LOADING");

  /** Monotonic time. */
  public interface Timer {
    long millis();

    void sleep(long millis) throws InterruptedException;
  }

  /** What the hook needs of its machine. */
  public record Ports(Timer timer, RandomGenerator random, HookLog log) {}

  private final Pod pod;
  private final Supplier<Scale> scales;
  private final PodNode node;
  private final Timer timer;
  private final RandomGenerator random;
  private final HookLog log;

  /** Since when the node has been drained, and every round has found that it may stop. */
  private @Nullable Long drainedMillis;

  /** Since when every request to the node has timed out. */
  private @Nullable Long silentMillis;

  public PreStop(Pod pod, Supplier<Scale> scales, PodNode node, Ports ports) {
    this.pod = pod;
    this.scales = scales;
    this.node = node;
    this.timer = ports.timer;
    this.random = ports.random;
    this.log = ports.log;
  }

  /** Returns once the pod may end. */
  public void run() throws InterruptedException {
    String reason = null;
    while (reason == null) {
      reason = round();
    }
    log.say("stopping: " + reason);
  }

  /** Like the methods below, returns why the pod may end now, or null after a pause. */
  private @Nullable String round() throws InterruptedException {
    Scale scale = scales.get();
    if (scale instanceof Scale.None none) {
      return stopWithAll(none.reason());
    }
    try {
      Status status = node.status();
      silentMillis = null;
      return judge(scale, status);
    } catch (IOException failure) {
      drainedMillis = null;
      return onFailure(failure);
    }
  }

  private String stopWithAll(String reason) throws InterruptedException {
    log.say("neither leaving the ring nor waiting for other members: " + reason);
    try {
      node.drain();
      timer.sleep(LINGER_MILLIS);
    } catch (IOException e) {
      log.say("cannot drain the node: " + LinkException.describe(e));
    }
    return reason;
  }

  /** A failed login or TLS handshake says nothing of the node, so it is no permission. */
  private @Nullable String onFailure(IOException failure) throws InterruptedException {
    if (failure instanceof ConnectException) {
      return "the node does not listen";
    } else if (failure instanceof ErrorReplyException error && NOT_SERVING.contains(error.code())) {
      return "the node does not serve: " + error.text();
    } else if (!(failure instanceof SocketTimeoutException)) {
      silentMillis = null;
    } else if (silentMillis == null) {
      silentMillis = timer.millis();
    } else if (timer.millis() - silentMillis >= FROZEN_MILLIS) {
      return "the node has not answered for a minute";
    }
    log.say("waiting: cannot ask the node: " + LinkException.describe(failure));
    timer.sleep(ROUND_MILLIS);
    return null;
  }

  private @Nullable String judge(Scale scale, Status status)
      throws IOException, InterruptedException {
    Seat own = status.members().stream().filter(Seat::isSelf).findAny().orElse(null);
    if (own != null && !own.name().equals(pod.name())) {
      log.say("waiting: the node is %s, but the pod is %s".formatted(own.name(), pod.name()));
      timer.sleep(ROUND_MILLIS);
      return null;
    } else if (status.state().has(Condition.NO_RING)) {
      // The drain keeps members from admitting it; the next round shows if one just has.
      return release("the node is in no ring", ROUND_MILLIS);
    } else if (own == null) {
      // It is a gateway now, which has nothing to drain.
      timer.sleep(LINGER_MILLIS);
      return "the node has left the ring";
    } else if (status.members().size() == 1) {
      return "the node is the only member";
    }
    List<String> surplus = surplus(scale, status);
    if (surplus.contains(own.name())) {
      return handOver(own, status, surplus);
    }
    String outage = outage(status.state());
    if (outage != null) {
      return "the node does not serve: " + outage;
    } else if (scale instanceof Scale.Unknown unknown) {
      return await(status, unknown.reason(), "");
    } else if (!surplus.isEmpty()) {
      return await(status, "the ring still has " + String.join(", ", surplus), "");
    }
    String obstacle = node.obstacleToStopping();
    return obstacle == null
        ? release("the cluster can do without the node", LINGER_MILLIS)
        : await(status, obstacle, "");
  }

  /** The members whose pods are not wanted any more, and without which N remain. */
  private List<String> surplus(Scale scale, Status status) {
    if (!(scale instanceof Scale.Wanted wanted)) {
      return List.of();
    }
    int first = Math.max(wanted.replicas(), status.copies());
    return status.members().stream()
        .map(Seat::name)
        .filter(name -> pod.hasSiblingFrom(first, name))
        .toList();
  }

  /** A drained member is not ready either, but still counts for the quorums of its keys. */
  private static @Nullable String outage(NodeState state) {
    return state.firstReason(condition ->
        condition.severity() == Severity.UNAVAILABLE
            || condition == Condition.STARTING
            || condition == Condition.STOPPING);
  }

  private @Nullable String handOver(Seat own, Status status, List<String> surplus)
      throws IOException, InterruptedException {
    if (own.isLeaving()) {
      return await(status, "the node is handing over its data", ": " + node.progress());
    }
    // The node's own check does not know of the pods that are about to retire beside it.
    long staying =
        status.members().stream()
            .filter(seat -> !seat.isLeaving() && !surplus.contains(seat.name()))
            .count();
    String refusal =
        staying < status.copies()
            ? "%d members would remain for %d copies".formatted(staying, status.copies())
            : node.retire();
    if (refusal == null) {
      log.say("leaving the ring, because the StatefulSet has no place for " + pod.name());
      return null;
    }
    await(status, "the node cannot leave the ring: " + refusal, "");
    timer.sleep(RETIRE_RETRY_MILLIS);
    return null;
  }

  /** Lets the pod end once the reason has held from before a drain until some time after it. */
  private @Nullable String release(String reason, long lingerMillis)
      throws IOException, InterruptedException {
    if (drainedMillis == null) {
      log.say("draining: " + reason);
      node.drain();
      drainedMillis = timer.millis();
    } else if (timer.millis() - drainedMillis >= lingerMillis) {
      return reason;
    } else {
      timer.sleep(ROUND_MILLIS);
    }
    return null;
  }

  /** Also ends an operator's drain: two drained members would wait for each other for ever. */
  private @Nullable String await(Status status, String reason, String detail)
      throws IOException, InterruptedException {
    log.say("waiting: " + reason, detail);
    drainedMillis = null;
    if (status.state().has(Condition.DRAINED)) {
      node.undrain();
      timer.sleep(random.nextLong(MAX_BACKOFF_MILLIS));
    }
    timer.sleep(ROUND_MILLIS);
    return null;
  }
}
