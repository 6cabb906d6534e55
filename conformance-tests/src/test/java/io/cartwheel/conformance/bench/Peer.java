package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.load.Step;
import io.cartwheel.conformance.bench.load.Target;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Servers;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A setup of another store with three copies, and what an acknowledged write means in it. */
@NullMarked
enum Peer {
  REDIS_WAITAOF(
      "Redis, always, WAITAOF",
      Deployment.redisWithLog("always").replicated(),
      "`appendfsync always`, and `WAIT 1` and `WAITAOF 1 1` after each write. The write is then on"
          + " the disks of the master and of one replica. Other clients can read it before that,"
          + " and a failover can promote the replica that lacks it."),
  KVROCKS_WAIT(
      "Kvrocks, synced, WAIT",
      Deployment.KVROCKS_SYNCED.replicated(),
      "a synced log, and `WAIT 1` after each write. The write is then on the disks of the master"
          + " and of one replica. Other clients can read it before that, and a failover can promote"
          + " the replica that lacks it."),
  ETCD(
      "etcd",
      Deployment.ETCD,
      "a put is on the disks of two members of three, and every later leader has it. etcd has none"
          + " of Redis's commands, so it gets puts over gRPC, at its leader."),
  REDIS_ALWAYS(
      "Redis, always, async replicas",
      Deployment.redisWithLog("always").replicated(),
      "`appendfsync always`. A write is on the master's disk only. It survives a power cut, but a"
          + " failover or the loss of that disk can lose it."),
  KVROCKS_SYNCED(
      "Kvrocks, synced, async replicas",
      Deployment.KVROCKS_SYNCED.replicated(),
      "a synced log. A write is on the master's disk only. It survives a power cut, but a failover"
          + " or the loss of that disk can lose it."),
  REDIS_EVERYSEC(
      "Redis, everysec, async replicas",
      Deployment.redisWithLog("everysec").replicated(),
      "`appendfsync everysec`. Only the master has a write, and has not synced it. A failover or a"
          + " power cut can lose it."),
  KVROCKS_UNSYNCED(
      "Kvrocks, unsynced, async replicas",
      Deployment.KVROCKS.replicated(),
      "its default, a log that the system syncs when it likes. Only the master has a write. A"
          + " failover or a power cut can lose it.");

  private static final String WAIT_MILLIS = "20000";

  private final String label;
  private final String promise;

  @SuppressWarnings("ImmutableEnumChecker") // Nothing changes a deployment's settings.
  private final Deployment deployment;

  Peer(String label, Deployment deployment, String promise) {
    this.label = label;
    this.deployment = deployment;
    this.promise = promise;
  }

  String label() {
    return label;
  }

  /** The store's name, without its setup. */
  String store() {
    return label.replaceAll(",.*", "");
  }

  Deployment deployment() {
    return deployment;
  }

  boolean isInstalled() {
    return deployment.isRedis() || (this == ETCD ? Launcher.hasEtcd() : Launcher.hasKvrocks());
  }

  /** An item of a list in the report. */
  String description() {
    return "- **"
        + label
        + ":** "
        + (isInstalled() ? promise : "left out, because it is not installed.");
  }

  /** The master of these servers. */
  Target target(Servers servers) {
    Step wait = Step.read(Step.atLeast(1), "WAIT", "1", WAIT_MILLIS);
    List<Step> confirmation =
        switch (this) {
          // A replica answers the first request for its offset before it syncs, and then only
          // reports once a second. So WAIT makes the first request, and WAITAOF a second.
          case REDIS_WAITAOF ->
              List.of(wait, Step.read(Step.atLeast(1), "WAITAOF", "1", "1", WAIT_MILLIS));
          case KVROCKS_WAIT -> List.of(wait);
          default -> List.of();
        };
    return new Target(servers.ports().getFirst(), confirmation);
  }
}
