package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * An idle {@link Crowd} asks one node of a healthy cluster for three times its clients' memory.
 * Other clients of that node then send everything that needs memory, and all of it must succeed.
 * {@link ClientOracles#demandAnswers} must be running.
 */
@NullMarked
final class CrowdPhase implements BoundedSocket.Reader {
  private static final int MEMORY_BYTES = Crowd.CLIENTS * Crowd.BYTES / 3;
  private static final int LONG_VALUE_BYTES = 200_000;
  private static final int SOCKET_BYTES = 4 << 10;
  private static final int DATABASE = 7;

  /** These are refused, so none of them needs to be disconnected. */
  private static final Set<Crowd.Kind> WITH_STATE =
      EnumSet.range(Crowd.Kind.SUBSCRIBERS, Crowd.Kind.BLOCKED);

  private final Simulation site;
  private final SimulatedNode node;

  private CrowdPhase(Simulation site, SimulatedNode node) {
    this.site = site;
    this.node = node;
  }

  /** With any kind of crowd, at any node. No workload's client may be connected. */
  static void run(Simulation site) {
    List<SimulatedNode> nodes =
        site.allNodes().stream().filter(SimulatedNode::takesClients).toList();
    run(site, site.any(nodes), site.any(List.of(Crowd.Kind.values())), site.random.nextBoolean());
  }

  /**
   * @param isSudden whether the whole crowd sends at once, so that none of its requests fits
   */
  static void run(Simulation site, SimulatedNode node, Crowd.Kind kind, boolean isSudden) {
    site.log(() -> "a crowd of " + kind + " at " + node);
    site.sites.forEach(each -> each.clients.setAway(true));
    long before = node.config.clientsMaxMemoryBytes;
    node.config.clientsMaxMemoryBytes = MEMORY_BYTES;
    new CrowdPhase(site, node).run(kind, isSudden);
    ClientOracles.demandNothingLeft(site);
    node.config.clientsMaxMemoryBytes = before;
    site.count("crowds of " + kind);
  }

  private void run(Crowd.Kind kind, boolean isSudden) {
    site.query(
        new Connection(site, node, 0),
        List.of(new Call("SET", Crowd.VALUE_KEY, "v".repeat(Crowd.BYTES))));
    demandSuccess(List.of(List.of(new Call("SET", "long", "v".repeat(LONG_VALUE_BYTES)))));

    Crowd crowd = new Crowd(kind);
    crowd.arrive(site, node, isSudden ? 0 : 500);
    site.time.advanceMillis(1_000);
    // The second round meets the estimates of reply lengths that the first has raised.
    demandSuccess(pipelines());
    demandSuccess(pipelines());

    // One read of each connection, and the overdraft, come on top until the crowd is found idle.
    assertTrue(usedBytes() <= MEMORY_BYTES * 3 / 2, () -> kind + " keep " + usedBytes() + " bytes");
    // The small buffers of those that still queue for a long value do not count against the limit.
    if (kind != Crowd.Kind.HALF_SENT_LONG_VALUES) {
      site.await(
          () -> "memory within its limit beside " + kind + ", but " + usedBytes(),
          () -> usedBytes() <= MEMORY_BYTES);
    }
    if (WITH_STATE.contains(kind)) {
      assertEquals(Crowd.CLIENTS, crowd.connected(), kind + " that are still connected");
    }
    crowd.leave();
  }

  private long usedBytes() {
    return node.gauge("memory.clients.used");
  }

  private static List<List<Call>> pipelines() {
    return List.of(
        List.of(new Call("GET", "long")),
        List.of(new Call("SET", "other", "v".repeat(LONG_VALUE_BYTES))),
        List.of(new Call("SET", "medium", "v".repeat(Crowd.BYTES / 4))),
        List.of(new Call("EVAL", "return redis.call('INCR', KEYS[1])", 1, "script")),
        List.of(new Call("CLIENT", "SETNAME", "newcomer"), new Call("WATCH", "a", "b")),
        Call.transaction(increments("queued", 10)),
        increments("pipelined", 200));
  }

  private static List<Call> increments(String key, int count) {
    return Collections.nCopies(count, key).stream().map(same -> new Call("INCR", same)).toList();
  }

  /** Sends each pipeline on a new connection. */
  private void demandSuccess(List<List<Call>> pipelines) {
    List<Call> calls = new ArrayList<>();
    for (List<Call> pipeline : pipelines) {
      Connection unbounded = new Connection(site, node, DATABASE);
      Connection connection = Objects.requireNonNull(unbounded.bounded(SOCKET_BYTES, this));
      unbounded.reset();
      connection.send(pipeline, connection::reset);
      calls.addAll(pipeline);
    }
    for (Call call : calls) {
      site.await("reply beside a crowd", () -> call.outcome != Call.Outcome.PENDING);
      assertTrue(
          call.isAcknowledged(),
          () ->
              "%s beside a crowd: %s %s".formatted(call.words.get(0), call.outcome, call.texts()));
    }
  }

  @Override
  public boolean writesFirst() {
    return false;
  }

  @Override
  public long restNanosAfter(int bytes) {
    return 0;
  }
}
