package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Transactions at several machines keep one hash locked, in a healthy cluster. Commands that take
 * no lock themselves must get it after a few turns of those writers, however far apart they are.
 */
@NullMarked
final class HotKeyPhase {
  static final String PROMPT = "waits of 0 turns for a hot key";

  private static final int DATABASE = 6;
  private static final String KEY = "hot";

  /** Too many for a pack, which a gateway would read in one message. */
  private static final int FIELDS = 300;

  private static final int ENTRY_NODES = 3;
  private static final int WRITERS_PER_NODE = 2;
  private static final int WRITERS = ENTRY_NODES * WRITERS_PER_NODE;

  /** In a turn, every writer commits once. */
  private static final int TURNS = 16;

  private static final int MAX_WAITED_TURNS = 6;

  private final Simulation site;
  private int commits;
  private int running;

  private HotKeyPhase(Simulation site) {
    this.site = site;
  }

  static void run(Simulation site) {
    new HotKeyPhase(site).run();
  }

  private void run() {
    List<Object> fields =
        IntStream.range(0, FIELDS).boxed().flatMap(i -> Stream.<Object>of("f" + i, 0)).toList();
    site.query(connect(site.nodes.get(0)), List.of(new Call("HSET", KEY, fields)));
    List<SimulatedNode> entries = new ArrayList<>(site.gateways.all);
    entries.addAll(site.some(ENTRY_NODES - entries.size(), site.nodes));
    for (SimulatedNode node : entries) {
      for (int i = 0; i < WRITERS_PER_NODE; i++) {
        start(node, this::transaction, () -> commits++);
      }
      start(node, this::plainCommand, () -> {});
    }
    site.await("end of the commands on a hot key", () -> running == 0);
  }

  /** Keys of two slots make it a transaction at any level. */
  private List<Call> transaction() {
    Call increment = new Call("HINCRBY", KEY, "f" + site.random.nextInt(FIELDS), 1);
    return site.isTransactional()
        ? List.of(increment)
        : Call.transaction(List.of(increment, new Call("SET", "beside" + commits, 1)));
  }

  private List<Call> plainCommand() {
    boolean writes = !site.isTransactional() && site.random.nextBoolean();
    return List.of(writes ? new Call("HINCRBY", KEY, "f0", 1) : new Call("HGET", KEY, "f0"));
  }

  private void start(SimulatedNode node, Supplier<List<Call>> commands, Runnable onReply) {
    running++;
    repeat(connect(node), commands, onReply);
  }

  private void repeat(Connection connection, Supplier<List<Call>> commands, Runnable onReply) {
    if (commits >= TURNS * WRITERS) {
      connection.reset();
      running--;
      return;
    }
    List<Call> calls = commands.get();
    int commitsBefore = commits;
    connection.send(
        calls,
        () -> {
          int turns = (commits - commitsBefore) / WRITERS;
          if (!Call.last(calls).isAcknowledged() || turns > MAX_WAITED_TURNS) {
            throw new AssertionError(
                "%s at %s has waited for %d turns of the writers"
                    .formatted(calls, calls.get(0).node, turns));
          }
          site.count("waits of " + turns + " turns for a hot key");
          onReply.run();
          repeat(connection, commands, onReply);
        });
  }

  private Connection connect(SimulatedNode node) {
    return new Connection(site, node, DATABASE);
  }
}
