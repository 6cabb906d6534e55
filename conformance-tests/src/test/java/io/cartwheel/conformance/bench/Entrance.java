package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.load.Outcome;
import io.cartwheel.conformance.bench.load.Target;
import io.cartwheel.conformance.bench.server.InitCluster;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Servers;
import io.cartwheel.conformance.bench.uses.Use;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A place where clients reach a store.
 *
 * @param servers all that work for those clients
 */
@NullMarked
record Entrance(String name, Servers servers, Target target) {
  /** Starts three members and a gateway from {@code cartwheel init}. */
  static Servers startCartwheel(Launcher launcher, Promise promise) throws IOException {
    return launcher.startFromInit(InitCluster.MIN_MEMBERS, 1, promise.initOptions()).servers();
  }

  /** The gateway and a member of what {@link #startCartwheel} has started. */
  static List<Entrance> ofCartwheel(Servers cluster) {
    return List.of(
        new Entrance("gateway", cluster, new Target(cluster.ports().get(0), List.of())),
        new Entrance("member", cluster, new Target(cluster.ports().get(1), List.of())));
  }

  /** Returns once asynchronous replicas have caught up, so that they do not slow the next run. */
  Outcome run(Use use, int scale, long millis) throws IOException {
    Outcome outcome = use.run(target, scale, millis);
    servers.awaitReplicas();
    return outcome;
  }
}
