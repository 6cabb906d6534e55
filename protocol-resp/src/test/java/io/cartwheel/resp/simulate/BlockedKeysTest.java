package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.coordinate.operation.TransactionMetrics;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lock that only missing nodes can decide holds up nothing but the commands that need it. */
@Tag("long")
@Tag("simulation")
class BlockedKeysTest extends StrictScenario {
  /** Less than one long poll at a lock. */
  private static final long PROMPT_MILLIS = 25;

  /** More than a node has script threads. */
  private static final int MANY = 300;

  private static final String PUSH_UNDECLARED =
      "redis.call('INCR', KEYS[1]) return redis.call('RPUSH', ARGV[1], 'y')";

  @Test
  void oldLockAtTheFirstOwner_isBypassed() {
    returnWithOldLock(a);
    assertListIsServed();
  }

  @Test
  void oldLockAtAnotherOwner_isBypassed() {
    returnWithOldLock(b);
    assertListIsServed();
  }

  @Test
  void oldLock_holdsUpNoBlockingPop() {
    returnWithOldLock(a);
    assertEquals(key + " 0", promptly(c, "BLPOP", key, 0));
    assertEquals(key + " x", promptly(a, "BLPOP", key, 0));
    Call pop = begin(otherWitness, "BLPOP", key, 0);
    simulation.time.advanceMillis(100);
    promptly(b, "RPUSH", key, "y");
    simulation.time.advanceMillis(PROMPT_MILLIS);
    assertEquals(List.of(key, "y"), pop.texts());
  }

  @Test
  void ownerWithABlockedLock_doesNotCount() {
    block();
    List<Call> reads = new ArrayList<>();
    for (SimulatedNode node : List.of(a, b, c, otherWitness)) {
      reads.add(begin(node, "LLEN", key));
      reads.add(begin(node, "GET", key));
    }
    simulation.time.advanceMillis(5_000);
    reads.forEach(read -> assertNull(read.reply, read.toString()));
    unblock();
    assertEquals("2", replyTo(reads.get(0)));
  }

  @Test
  void recoveryPoint_isSkippedBesideABlockedLock() {
    block();
    List.of(a, b, c, otherWitness).forEach(node -> node.process().node().keepRecoveryPoints(100));
    simulation.await("blocked keys", () -> a.count(TransactionMetrics.BLOCKED_KEYS) > 0);

    String refusal = promptly(a, "SNAPSHOT", "POINT");

    assertTrue(refusal.contains("keys are blocked"), refusal);
  }

  @Test
  void oldLock_isNotBypassedWhileTheLevelChanges() {
    returnWithOldLock(a);
    assertEquals("OK", ask(b, "RING", "KEYSPACE", "SET", "default", "CONSISTENCY", "eventual"));
    simulation.time.advanceMillis(1_000);
    Call read = begin(a, "LLEN", key);
    simulation.time.advanceMillis(1_000);
    assertNull(read.reply);
    assertEquals("1", promptly(b, "INCR", neighbour(0)));
    simulation.nodes.forEach(SimulatedNode::start);
    assertEquals("2", replyTo(read));
  }

  @Test
  void waitingCommand_holdsNoOtherKey() {
    String eventual = eventualKey();
    block();
    Call waiting = begin(c, "EXISTS", neighbour(0), eventual, key);
    simulation.time.advanceMillis(PROMPT_MILLIS);
    for (SimulatedNode node : List.of(a, b, c, otherWitness)) {
      assertEquals("OK", promptly(node, "SET", neighbour(0), node));
      assertEquals("OK", promptly(node, "SET", eventual, node));
    }
    assertNull(waiting.reply);
    unblock();
    assertEquals("3", replyTo(waiting));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void blockedKey_splitsItsBatch(boolean withScript) {
    block();
    List<Call> pipeline =
        List.of(
            new Call("INCR", neighbour(0)),
            new Call("INCR", neighbour(1)),
            withScript
                ? new Call("EVAL", PUSH_UNDECLARED, 1, neighbour(2), key)
                : new Call("RPUSH", key, "y"),
            new Call("INCR", neighbour(0)));
    new Connection(simulation, c).send(pipeline, () -> {});
    simulation.time.advanceMillis(200);
    assertEquals(List.of("1"), pipeline.get(1).texts());
    assertEquals("1", promptly(b, "GET", neighbour(0)));
    unblock();
    assertEquals("3", replyTo(pipeline.get(2)));
    assertEquals("2", replyTo(pipeline.get(3)));
  }

  @Test
  void waitingScripts_holdNoThreadAndNoKey_andRunOnce() {
    block();
    c.config.maxClients = 2 * MANY;
    List<Call> waiting = new ArrayList<>();
    for (int i = 0; i < MANY; i++) {
      waiting.add(begin(c, "EVAL", PUSH_UNDECLARED, 1, neighbour(i % 50), key));
    }
    simulation.time.advanceMillis(2_000);
    assertEquals("1", promptly(c, "EVAL", PUSH_UNDECLARED, 1, neighbour(0), neighbour(MANY)));
    unblock();
    waiting.forEach(this::replyTo);
    assertEquals(String.valueOf(2 + MANY), ask(b, "LLEN", key));
    assertEquals(String.valueOf(MANY / 50), ask(b, "GET", neighbour(1)));
  }

  @Test
  void keyWithoutAMajority_holdsUpNoOtherKey() {
    String served = keyWithout(a, b);
    kill(a);
    simulation.time.advanceMillis(3_000);
    b.pause();
    List<Call> waiting =
        List.of(begin(c, "EXISTS", served, key), begin(c, "EVAL", PUSH_UNDECLARED, 1, served, key));
    simulation.time.advanceMillis(LONG_MILLIS);

    waiting.forEach(call -> assertTrue(call.toString().contains("-NOQUORUM"), call.toString()));
    assertEquals("1", promptly(c, "INCR", served));
    assertTrue(promptly(c, "EXISTS", served, key).startsWith("-NOQUORUM"));
    Call script = begin(c, "EVAL", PUSH_UNDECLARED, 1, served, key);
    simulation.time.advanceMillis(100);
    assertTrue(script.toString().contains("-NOQUORUM"), script.toString());
    assertEquals("1", ask(c, "GET", served));
  }

  @Test
  void commandWithoutAMajority_runsWhenAnOwnerReturnsInTime() {
    kill(a);
    simulation.time.advanceMillis(3_000);
    b.pause();
    Call push = begin(c, "RPUSH", key, "x");
    simulation.time.advanceMillis(500);

    b.resume();
    assertEquals("2", replyTo(push));
  }

  @Test
  void renewalsThatAreBlockedBeyondTheExpiry_loseNothing() {
    ask(b, "PEXPIRE", key, 1_000);
    ask(b, "HSETEX", neighbour(0), "PX", 1_000, "FIELDS", 2, "kept", "v", "lost", "v");
    String renewal =
        "redis.call('PERSIST', ARGV[1]) redis.call('HPERSIST', ARGV[2], 'FIELDS', 1, 'kept')";
    blockAt(() -> executeScript(renewal, key, neighbour(0)));
    simulation.time.advanceMillis(LONG_MILLIS);
    unblock();
    assertEquals("0", ask(c, "LRANGE", key, 0, -1));
    assertEquals("kept", ask(c, "HKEYS", neighbour(0)));
  }

  @Test
  void waitingCommands_leaveRoomForOthers() {
    block();
    c.config.maxClients = 2 * MANY;
    for (int i = 0; i < MANY; i++) {
      begin(c, i % 2 == 0 ? "LPOP" : "GET", key);
    }
    simulation.time.advanceMillis(2_000);
    assertEquals("1", promptly(c, "INCR", neighbour(0)));
  }

  @Test
  void scriptThatOnlyReadsAheadToABlockedKey_doesNotWait() {
    block("MSET", neighbour(9), "x");
    String prefix = "{" + key + "}:";
    // An owner would find the keys in its memory, and guess none.
    String firstEight = "for i = 1, 8 do redis.call('INCR', '" + prefix + "' .. i) end return 1";
    Call script = begin(otherWitness, "EVAL", firstEight, 0);
    simulation.time.advanceMillis(200);
    assertEquals(List.of("1"), script.texts());
  }

  @Test
  void eventualKeyOfTheUndecidedTransaction_isFreed() {
    String eventual = eventualKey();
    block("MSET", key, "x", eventual, "x");
    assertEquals("OK", ask(c, "SET", eventual, "y"));
    assertEquals(1, a.count("transaction.blocked-keys"));
  }

  @Test
  void waitingCommands_getBusyAfterAMinute() {
    block();
    List<Call> waiting =
        List.of(
            begin(c, "RPUSH", key, "y"),
            begin(c, "EVAL", PUSH_UNDECLARED, 1, neighbour(0), key),
            begin(c, "GET", key),
            begin(a, "LLEN", key),
            begin(b, "BLPOP", key, 0));
    simulation.time.advanceMillis(59_000);
    waiting.forEach(call -> assertNull(call.reply, call.toString()));
    simulation.time.advanceMillis(2_000);
    waiting.forEach(call -> assertTrue(call.toString().contains("-BUSY"), call.toString()));
    unblock();
    assertEquals("0 x", ask(c, "LRANGE", key, 0, -1));
  }

  /** The owner restores the lock of a push that the others have long finished. */
  private void returnWithOldLock(SimulatedNode owner) {
    Call push = commitWithoutReaching(owner);
    kill(owner);
    assertEquals("2", replyTo(push));
    simulation.time.advanceMillis(1_000);
    kill(executor, witness);
    losses.clear();
    owner.start();
    simulation.await("blocked lock", () -> owner.count("transaction.blocked-keys") == 1);
  }

  private void assertListIsServed() {
    List<SimulatedNode> running = List.of(a, b, c, otherWitness);
    for (SimulatedNode node : running) {
      assertEquals("3", promptly(node, "RPUSH", key, node));
      assertEquals("0 x " + node, promptly(node, "LRANGE", key, 0, -1));
      assertEquals(node.name, promptly(node, "RPOP", key));
    }
    assertEquals("OK", promptly(c, "SET", key, "last"));
    running.forEach(node -> assertEquals("last", promptly(node, "GET", key)));
    simulation.nodes.forEach(SimulatedNode::start);
    simulation.awaitConvergence();
    simulation.await(
        "end of the lock",
        () -> running.stream().allMatch(node -> node.count("transaction.blocked-keys") == 0));
    running.forEach(node -> assertEquals("last", ask(node, "GET", key)));
  }

  private void block() {
    block("RPUSH", key, "x");
  }

  private void block(Object... command) {
    blockAt(() -> execute(command));
  }

  /** Commits a command at one witness, which then fails together with the executor. */
  private void blockAt(Runnable command) {
    lose("StoreRecord", otherWitness);
    lose(APPLY, a, b, c);
    command.run();
    awaitCommit();
    kill(executor, witness);
    losses.clear();
    simulation.time.advanceMillis(500);
  }

  private void unblock() {
    witness.start();
  }

  /** Another key with the list's owners. */
  private String neighbour(int number) {
    return "{" + key + "}:" + number;
  }

  private String keyWithout(SimulatedNode... nodes) {
    Ownership ring = c.process().node().ring().ownership();
    for (int i = 0; ; i++) {
      int partition = ring.partitionOf(new Key(("other" + i).getBytes(StandardCharsets.UTF_8)));
      List<NodeName> owners = ring.of(partition).committed();
      if (Stream.of(nodes).noneMatch(node -> owners.contains(new NodeName(node.name)))) {
        return "other" + i;
      }
    }
  }

  private String eventualKey() {
    simulation.setLevel("cache:", Consistency.EVENTUAL);
    return "cache:{" + key + "}";
  }

  private String promptly(SimulatedNode node, Object... words) {
    Call call = begin(node, words);
    simulation.time.advanceMillis(PROMPT_MILLIS);
    assertNotNull(call.reply, node + " has not answered " + call);
    return replyTo(call);
  }
}
