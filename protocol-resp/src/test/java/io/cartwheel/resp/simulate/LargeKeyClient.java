package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands of {@link LargeKey}s during an {@link ImpairedPhase}, one at a time. None may
 * be refused without an {@link AdmittedRefusal}, and even then a gateway may not refuse what a
 * member accepts.
 */
@NullMarked
final class LargeKeyClient {
  static final String ACCEPTED = "commands on large keys beside an impaired member";

  private static final int DATABASE = 5;
  private static final int FLUSHED_DATABASE = 8;
  private static final String TOO_LARGE = "ERR transaction exceeds";

  /** Gateways learn the members' state from heartbeats, so they may be behind for that long. */
  private static final int HEARTBEATS_MILLIS = 1_000;

  private final Simulation site;
  private final SimulatedNode victim;
  private final List<SimulatedNode> healthy;
  private final List<LargeKey> changed = new ArrayList<>();

  LargeKeyClient(Simulation site, SimulatedNode victim) {
    this.site = site;
    this.victim = victim;
    this.healthy = site.nodes.stream().filter(node -> node != victim).toList();
  }

  /** Returns false if a write has ended in doubt, so that the contents are unknown. */
  boolean fill(LargeKey key) {
    return key.filling().stream().allMatch(call -> !isInDoubt(send(anyNode(), key, List.of(call))));
  }

  void change(LargeKey key) {
    SimulatedNode node = anyNode();
    Call call = attempt(node, key);
    if (call.isRefused()) {
      AdmittedRefusal admitted = admission(key);
      if (admitted == null) {
        throw new AssertionError(node + " has refused " + key.words() + ": " + call);
      }
      site.count(admitted.name());
      call = site.gateways.all.contains(node) ? compareWithMember(node, key) : call;
    }
    if (!call.isRefused() && !isInDoubt(call)) {
      // A retry finds the key deleted already.
      if (site.isTransactional() || key.kind() != LargeKey.Kind.DELETE) {
        assertEquals(key.reply(), call.texts(), call::toString);
      }
      site.count(ACCEPTED);
      changed.add(key);
      check(anyNode(), key);
    }
  }

  /** After the member has caught up: it has brought nothing back, and lacks nothing. */
  void checkAtVictim() {
    changed.forEach(key -> check(victim, key));
  }

  private Call compareWithMember(SimulatedNode gateway, LargeKey key) {
    site.time.advanceMillis(HEARTBEATS_MILLIS);
    Call again = attempt(gateway, key);
    if (again.isRefused()) {
      SimulatedNode member = site.any(healthy);
      if (!attempt(member, key).isRefused()) {
        throw new AssertionError(
            "%s accepts %s, which %s refuses: %s".formatted(member, key.words(), gateway, again));
      }
    }
    return again;
  }

  private @Nullable AdmittedRefusal admission(LargeKey key) {
    return switch (key.kind()) {
      case ATOMIC_TRIM -> site.sites.size() > 1 ? AdmittedRefusal.TRIM_AT_LINKED_SITES : null;
      case LONE_TRIM -> isLinearizable(key) ? AdmittedRefusal.PARTS_OF_A_LINEARIZABLE_KEY : null;
      case DELETE, FLUSH, OTHER -> null;
    };
  }

  /** The operator may have raised the level since the start. */
  private boolean isLinearizable(LargeKey key) {
    Key name = new Key(DATABASE, key.read().get(1).getBytes(StandardCharsets.UTF_8));
    return healthy.getFirst().process().node().coordinator().keyspaceOf(name).consistency()
        == Consistency.LINEARIZABLE;
  }

  private Call attempt(SimulatedNode node, LargeKey key) {
    List<Call> calls = key.command().get();
    Call.last(calls).orError(TOO_LARGE);
    return send(node, key, calls);
  }

  private boolean isInDoubt(Call call) {
    if (call.isUnknown() && site.excuses(call, Excuse.IN_DOUBT)) {
      return true;
    } else if (!call.isAcknowledged()) {
      throw new AssertionError(call.words.get(0) + " at " + call.node + " has got " + call.texts());
    }
    return false;
  }

  private void check(SimulatedNode node, LargeKey key) {
    Call read = send(node, key, List.of(new Call(key.read())));
    if (!read.texts().equals(key.left()) && !site.excuses(read, Excuse.FALLBACKS)) {
      throw new AssertionError("after " + key.words() + ", " + node + " answers " + read);
    }
  }

  private Call send(SimulatedNode node, LargeKey key, List<Call> calls) {
    int database = key.kind() == LargeKey.Kind.FLUSH ? FLUSHED_DATABASE : DATABASE;
    return site.query(new Connection(site, node, database), calls);
  }

  private SimulatedNode anyNode() {
    return site.any(site.gateways.orMembers(healthy));
  }
}
