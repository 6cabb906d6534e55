package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.version.BlockLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Clients edit one string of several {@link #TINY_BLOCKS}: plainly, in MULTI and in scripts. Each
 * edit writes its id into one slot of both halves, so a value that mixes two versions shows.
 */
final class EditWorkload implements Workload {
  static final BlockLayout TINY_BLOCKS = new BlockLayout(6, 12);

  private static final int SLOTS = 8;
  private static final int SLOT_BYTES = 4;
  private static final int HALF_BYTES = SLOTS * SLOT_BYTES;
  private static final String BLANK = "-".repeat(SLOT_BYTES);
  private static final String SCRIPT =
      "redis.call('SETRANGE', KEYS[1], ARGV[1], ARGV[3])"
          + " return redis.call('SETRANGE', KEYS[1], ARGV[2], ARGV[3])";

  private final Simulation simulation;
  private final String key;

  /** By id. */
  private final List<Call> edits = new ArrayList<>();

  EditWorkload(Simulation simulation) {
    this.simulation = simulation;
    this.key = simulation.setup.key("edit", "string");
    simulation.query("SET", key, BLANK.repeat(2 * SLOTS));
    simulation.clients.add(1, this::edit);
    simulation.clients.add(1, this::other);
  }

  private void edit(Connection connection, Runnable done) {
    int at = edits.size() % SLOTS * SLOT_BYTES;
    int mirror = at + HALF_BYTES;
    String id = String.format(Locale.ROOT, "%04d", edits.size());
    long number = id.chars().asLongStream().reduce(0, (high, next) -> high << Byte.SIZE | next);
    List<Call> calls =
        switch (simulation.random.nextInt(3)) {
          case 0 ->
              List.of(
                  new Call(
                      "BITFIELD",
                      key,
                      "SET",
                      "u32",
                      8 * at,
                      number,
                      "SET",
                      "u32",
                      8 * mirror,
                      number));
          case 1 -> List.of(new Call("EVAL", SCRIPT, 1, key, at, mirror, id));
          default ->
              Call.transaction(
                  List.of(
                      new Call("SETRANGE", key, at, id), new Call("SETRANGE", key, mirror, id)));
        };
    edits.add(Call.last(calls).orError("CONFLICT"));
    connection.send(calls, done);
  }

  /** Only an overwrite ends the siblings that a fault has left. */
  private void other(Connection connection, Runnable done) {
    Call call =
        switch (simulation.random.nextInt(8)) {
          case 0 -> new Call("SET", key, BLANK.repeat(2 * SLOTS));
          case 1, 2 -> new Call("EXPIRE", key, 1_000_000);
          case 3 -> new Call("PERSIST", key);
          default ->
              new Call("SETBIT", key, 8 * 2 * HALF_BYTES + simulation.random.nextInt(200), 1);
        };
    connection.send(List.of(call.orError("CONFLICT")), done);
  }

  @Override
  public void check() {
    List<String> values = valuesAt(simulation.nodes.get(0));
    assertFalse(values.isEmpty(), "the string is gone");
    values.forEach(this::checkValue);
    for (SimulatedNode node : simulation.nodes) {
      assertEquals(values, valuesAt(node), "the string at " + node);
      assertEquals(0, node.total("storage.patches.corrupt"), "wrong checksums at " + node);
      simulation.count("applied patches", node.total("storage.patches.applied"));
    }
  }

  private void checkValue(String value) {
    // An edit at a fallback that lacks the key makes a string of zeros, which may be short.
    String halves = (value + "\0".repeat(2 * HALF_BYTES)).substring(0, 2 * HALF_BYTES);
    assertEquals(halves.substring(0, HALF_BYTES), halves.substring(HALF_BYTES), "torn");
    for (int slot = 0; slot < SLOTS; slot++) {
      String id = halves.substring(slot * SLOT_BYTES, (slot + 1) * SLOT_BYTES);
      if (!id.equals(BLANK) && !id.equals("\0".repeat(SLOT_BYTES))) {
        Call edit = edits.get(Integer.parseInt(id));
        assertTrue(
            Integer.parseInt(id) % SLOTS == slot && !edit.isRefused(),
            () -> value + " after " + edit);
      }
    }
  }

  private List<String> valuesAt(SimulatedNode node) {
    Call read =
        simulation.query(
            new Connection(simulation, node), List.of(new Call("GET", key, "CONTEXT")));
    return read.texts().stream().skip(1).sorted().toList();
  }
}
