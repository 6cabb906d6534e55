package io.cartwheel.server.console;

import io.cartwheel.cluster.inspect.Inspector;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.server.RespServer;
import io.cartwheel.server.http.Access;
import io.cartwheel.server.http.Handler;
import io.cartwheel.server.http.Request;
import io.cartwheel.server.http.Router;
import io.cartwheel.server.http.Workers;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The console's routes. */
public final class Console {
  /** Each holds at most one connection to the node, and one reply. */
  private static final int KEY_THREADS = 2;

  private final Services node;
  private final Inspector inspector;
  private final RespPort port;
  private final LatestCheckup checkup;

  /**
   * Slow commands on keys must delay neither the status nor the page, so each has its own threads.
   */
  private final Workers statusWorkers = new Workers("cartwheel-console-status", 1);

  private final Workers keyWorkers = new Workers("cartwheel-console-keys", KEY_THREADS);
  private final Workers fileWorkers = new Workers("cartwheel-console-files", 1);

  /**
   * @param clusterWide the settings that must be the same on all nodes
   */
  public Console(RespServer resp, Inspector inspector, Set<String> clusterWide) {
    this.node = resp.services();
    this.inspector = inspector;
    this.port = new RespPort(resp);
    this.checkup =
        new LatestCheckup(
            () -> Checkup.run(resp.services(), inspector, clusterWide),
            new Workers("cartwheel-console-doctor", 1),
            System::nanoTime);
  }

  public void addTo(Router router) {
    Reports reports = new Reports(inspector);
    ClusterStatus status = new ClusterStatus(node, reports, checkup);
    KeySearch search = new KeySearch(inspector, port);
    KeyContents contents = new KeyContents(port);
    Replicas replicas = new Replicas(node, inspector);
    Merge merge = new Merge(port);

    router.get("/", Access.PAGE, fileWorkers.running(request -> Assets.file("index.html")));
    router.get("/assets/*", Access.PAGE, fileWorkers.running(Assets::serve));
    router.get(
        "/api/session",
        Access.DATA,
        json(fileWorkers, request -> Session.of(node, request.visitor())));
    router.get("/api/cluster", Access.DATA, json(statusWorkers, needing(status::current, "INFO")));
    router.get("/api/doctor", Access.DATA, json(fileWorkers, this::doctor));
    router.get(
        "/api/ring",
        Access.DATA,
        json(statusWorkers, needing(() -> RingMap.of(node.ring()), "RING", "PARTITIONS")));
    router.get(
        "/api/slowlog",
        Access.DATA,
        json(keyWorkers, needing(() -> SlowCommands.collect(node, reports), "SLOWLOG", "GET")));
    router.get("/api/keys", Access.DATA, json(keyWorkers, search::keys));
    router.get("/api/conflicts", Access.DATA, json(keyWorkers, search::conflicts));
    router.get(
        "/api/hotkeys",
        Access.DATA,
        json(keyWorkers, request -> BusyKeys.of(node.ring(), reports, request)));
    router.get("/api/key", Access.DATA, json(keyWorkers, contents::read));
    router.get("/api/replicas", Access.DATA, json(keyWorkers, replicas::compare));
    router.post("/api/merge", json(keyWorkers, merge::write));
    router.post("/api/dismiss", json(keyWorkers, new Dismissal(port)::write));
  }

  /**
   * @param checkup null until a run has ended
   */
  record DoctorReply(@Nullable Checkup checkup) {}

  private DoctorReply doctor(Request request) {
    Session.DOCTORS_COMMANDS.forEach(words -> request.visitor().require(words.toArray()));
    return new DoctorReply(checkup.get());
  }

  /** For a page that runs no command: its user must have the right to one that shows the same. */
  private static Function<Request, Object> needing(Supplier<Object> page, Object... command) {
    return request -> {
      request.visitor().require(command);
      return page.get();
    };
  }

  private static Handler json(Workers workers, Function<Request, Object> answer) {
    return workers.running(request -> Json.response(answer.apply(request)));
  }
}
