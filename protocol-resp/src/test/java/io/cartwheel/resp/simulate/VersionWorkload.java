package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * For the higher levels. A script counts a key's version up, and replaces the key's contents by
 * those of that version: a string, some members of a set, or nothing. Plain commands read the
 * contents. Each version must be handed out once, and each read must show a whole version that real
 * time allows. Some keys are seldom written, so that their tombstones are purged.
 */
final class VersionWorkload implements Workload {
  private static final int KEYS = 8;
  private static final String SCRIPT =
      """
      local version = redis.call('INCR', KEYS[1])
      local old
      if ARGV[1] == 'true' then
        old = redis.call('SMEMBERS', KEYS[2])
        for _, member in ipairs(old) do redis.call('SREM', KEYS[2], member) end
        if version % 3 > 0 then redis.call('SADD', KEYS[2], version, 'm' .. version % 5) end
      else
        old = {redis.call('GET', KEYS[2])}
        if version % 3 > 0 then redis.call('SET', KEYS[2], version) else redis.call('DEL', KEYS[2]) end
      end
      return {version, old}
      """;

  private record Operation(int key, boolean isWrite, Call call) {
    List<String> seen() {
      return call.texts().stream().skip(isWrite ? 1 : 0).sorted().toList();
    }

    long written() {
      return Long.parseLong(call.texts().get(0));
    }

    @Override
    public String toString() {
      return "%s of key %d from %.6f to %.6f s: %s"
          .formatted(
              isWrite ? "write" : "read",
              key,
              call.beganNanos / 1e9,
              call.endedNanos / 1e9,
              call.texts());
    }
  }

  private final Simulation simulation;

  /** In the order in which they began. */
  private final List<Operation> operations = new ArrayList<>();

  VersionWorkload(Simulation simulation) {
    this.simulation = simulation;
    simulation.clients.add(3, (connection, done) -> connection.send(write(anyKey()), done));
    simulation.clients.add(4, (connection, done) -> connection.send(read(anyKey()), done));
  }

  private int anyKey() {
    return simulation.random.nextInt(simulation.random.nextInt(4) == 0 ? KEYS : 2);
  }

  private static boolean isSet(int key) {
    return key % 2 == 1;
  }

  private Call write(int key) {
    return note(
        key, true, new Call("EVAL", SCRIPT, 2, "version:" + key, "contents:" + key, isSet(key)));
  }

  private Call read(int key) {
    return note(key, false, new Call(isSet(key) ? "SMEMBERS" : "GET", "contents:" + key));
  }

  private Call note(int key, boolean isWrite, Call call) {
    operations.add(new Operation(key, isWrite, call));
    return call;
  }

  private static List<String> contentsOf(int key, long version) {
    if (version % 3 == 0) {
      return List.of();
    }
    return isSet(key) ? List.of("" + version, "m" + version % 5) : List.of("" + version);
  }

  @Override
  public void check() {
    for (int key = 0; key < KEYS; key++) {
      int meant = key;
      simulation.query(List.of(read(key)));
      simulation.query(List.of(write(key)));
      for (Operator.Period period : simulation.operator.periods) {
        check(
            operations.stream()
                .filter(one ->
                    one.key == meant && one.call.isAcknowledged() && period.contains(one.call))
                .toList(),
            period == simulation.operator.periods.get(0));
      }
    }
  }

  /**
   * Gives each operation the least version that it can have seen.
   *
   * @param isFirst if not, a lower level may have left any contents, until the first write
   */
  private static void check(List<Operation> history, boolean isFirst) {
    Map<Operation, Long> versions = new LinkedHashMap<>();
    Set<Long> written = new HashSet<>();
    for (Operation one : history) {
      Map.Entry<Operation, Long> before =
          versions.entrySet().stream()
              .filter(other -> other.getKey().call.precedes(one.call))
              .max(Map.Entry.comparingByValue())
              .orElse(null);
      if (one.isWrite && !written.add(one.written())) {
        throw new AssertionError("a version is handed out twice: " + one);
      }
      if (one.isWrite) {
        versions.put(one, one.written());
      }
      if (isFirst || before != null) {
        long least = before == null ? 0 : before.getValue();
        long seen = one.isWrite ? one.written() - 1 : versionShownBy(one.seen(), least);
        if (seen < least || !one.seen().equals(contentsOf(one.key, seen))) {
          throw new AssertionError("stale or torn: " + one + " after " + before);
        }
        versions.putIfAbsent(one, seen);
      }
    }
  }

  private static long versionShownBy(List<String> contents, long least) {
    if (contents.isEmpty()) {
      return (least + 2) / 3 * 3;
    }
    return contents.get(0).matches("[0-9]+") ? Long.parseLong(contents.get(0)) : -1;
  }
}
