package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.ClockFaults;
import io.cartwheel.cluster.kit.LeaseHistory;
import io.cartwheel.cluster.kit.LeaseHistory.Kind;
import java.util.ArrayList;
import java.util.List;

/**
 * For the higher levels. Clients take, renew and read leases by plain commands, transactions and
 * scripts, and {@link LeaseHistory} judges. One lease is far shorter than the waits that faults
 * cause. The others, a string and a hash field, can outlast a pause.
 */
final class LeaseWorkload implements Workload {
  private static final String DECLARED = "return redis.call(ARGV[1], KEYS[1], unpack(ARGV, 2))";

  /** Fixes its instant before it finds the key. */
  private static final String UNDECLARED = "redis.call('TIME') return redis.call(unpack(ARGV))";

  private record Sent(Kind kind, String name, Call call) {}

  private final Simulation simulation;
  private final long skewMillis;
  private final List<Lease> leases;

  LeaseWorkload(Simulation simulation) {
    this.simulation = simulation;
    this.skewMillis =
        simulation.setup.hasAny(Fault.CLOCK)
            ? 2L * FaultSchedule.MAX_CLOCK_ERROR_MILLIS
            : simulation.setup.hasWrongClocks() ? ClockFaults.MAX_ERROR_MILLIS : 0;
    Lease lock = new Lease("lock", false, 200);
    Lease leader = new Lease("leader", false, simulation.any(List.of(300, 700, 2_000)));
    Lease field = new Lease("field", true, simulation.any(List.of(300, 700, 2_000)));
    this.leases = List.of(lock, leader, field);
    lock.addClients(4, Kind.GRANT);
    for (Lease renewed : List.of(leader, field)) {
      renewed.addClients(2, Kind.GRANT, Kind.RENEWAL, Kind.READ);
      renewed.addClients(2, Kind.READ);
    }
  }

  @Override
  public void check() {
    simulation.operator.periods.forEach(period -> leases.forEach(lease -> lease.check(period)));
  }

  private final class Lease {
    private final String key;
    private final boolean isField;
    private final long ttlMillis;
    private final List<Sent> sent = new ArrayList<>();

    Lease(String name, boolean isField, long heldMillis) {
      this.key = "lease:" + name;
      this.isField = isField;
      this.ttlMillis = heldMillis + skewMillis;
    }

    void addClients(int count, Kind... kinds) {
      simulation.clients.add(
          count,
          (connection, done) -> {
            Kind kind = simulation.any(List.of(kinds));
            String name = "holder" + sent.size();
            Call command = isField ? onField(kind, name) : onString(kind, name);
            // Only plain reads take no lock.
            List<Call> calls = kind == Kind.READ ? List.of(command) : inAnyForm(command);
            sent.add(new Sent(kind, name, Call.last(calls)));
            connection.send(calls, done);
          });
    }

    private Call onString(Kind kind, String name) {
      return switch (kind) {
        case GRANT -> new Call("SET", key, name, "NX", "PX", ttlMillis);
        case RENEWAL -> new Call("GETEX", key, "PX", ttlMillis);
        case READ -> new Call("GET", key);
      };
    }

    private Call onField(Kind kind, String name) {
      return switch (kind) {
        case GRANT -> new Call("HSETEX", key, "FNX", "PX", ttlMillis, "FIELDS", 1, "f", name);
        case RENEWAL -> new Call("HGETEX", key, "PX", ttlMillis, "FIELDS", 1, "f");
        case READ -> new Call("HGET", key, "f");
      };
    }

    private List<Call> inAnyForm(Call command) {
      List<String> words = command.words;
      return switch (simulation.random.nextInt(5)) {
        case 0 -> Call.transaction(List.of(command));
        case 1 ->
            List.of(
                new Call("EVAL", DECLARED, 1, key, words.get(0), words.subList(2, words.size())));
        case 2 -> List.of(new Call("EVAL", UNDECLARED, 0, words));
        default -> List.of(command);
      };
    }

    void check(Operator.Period period) {
      LeaseHistory history = new LeaseHistory(ttlMillis, skewMillis);
      for (Sent one : sent) {
        String reply = one.call.texts().stream().findFirst().orElse(null);
        boolean isRefusal = one.kind == Kind.GRANT && (reply == null || reply.equals("0"));
        if (one.call.isAcknowledged() && period.contains(one.call) && !isRefusal) {
          String holder = one.kind == Kind.GRANT ? one.name : reply;
          history.add(
              new LeaseHistory.Event(one.kind, holder, one.call.beganNanos, one.call.endedNanos));
        }
      }
      history.grants().forEach(grant -> simulation.count("leases"));
      List<String> violations = history.violations();
      if (!violations.isEmpty()) {
        throw new AssertionError(key + " of " + ttlMillis + " ms: " + violations.get(0));
      }
    }
  }
}
