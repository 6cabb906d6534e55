package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands with a token on transactional keys, beside the plain commands of the same keys. */
@Tag("long")
@Tag("simulation")
@Tag("safety")
class TokenRulesTest extends StrictScenario {
  private String cart;

  @Override
  void startNodes() {
    simulation.startFallible(Consistency.TRANSACTIONAL);
    simulation.setFsyncAlways();
  }

  @BeforeEach
  void fillCart() {
    cart = "{" + key + "}cart";
    assertEquals("OK", ask(executor, "SET", cart, "milk"));
  }

  private String tokenAt(SimulatedNode node) {
    String token = ask(node, "GET", cart, "CONTEXT").split(" ", -1)[0];
    assertFalse(token.startsWith("-"), token);
    return token;
  }

  private Set<String> valuesAt(SimulatedNode node) {
    Call read = begin(node, "GET", cart, "CONTEXT");
    replyTo(read);
    return Set.copyOf(read.texts().subList(1, read.texts().size()));
  }

  private void cutOff(SimulatedNode... side) {
    for (SimulatedNode other : simulation.nodes) {
      if (!List.of(side).contains(other)) {
        List.of(side).forEach(one -> simulation.network.cut(one.address, other.address));
      }
    }
    simulation.time.advanceMillis(LONG_MILLIS);
  }

  private void recover() {
    losses.clear();
    simulation.network.heal();
    simulation.nodes.forEach(SimulatedNode::start);
    simulation.awaitConvergence();
    simulation.time.advanceMillis(LONG_MILLIS);
  }

  @Test
  void partition_refusesPlainWritesInTheMinority_andTakesTokensOnBothSides() {
    cutOff(a, b);

    assertEquals("OK", ask(a, "SET", cart, "milk,tea", "CONTEXT", tokenAt(a)));
    assertEquals("OK", ask(executor, "SET", cart, "milk,rice", "CONTEXT", tokenAt(executor)));
    assertTrue(ask(executor, "SET", cart, "plain").startsWith("-NOQUORUM"));
    assertTrue(ask(executor, "GET", cart).startsWith("-NOQUORUM"));
    recover();

    assertEquals(Set.of("milk,tea", "milk,rice"), valuesAt(witness));
    assertTrue(ask(witness, "APPEND", cart, "!").startsWith("-CONFLICT"));
    assertEquals("OK", ask(c, "SET", cart, "milk,rice,tea", "CONTEXT", tokenAt(witness)));
    assertEquals("milk,rice,tea", ask(b, "GET", cart));
  }

  @Test
  void noOwner_stillTakesAWriteWithAToken() {
    String token = tokenAt(executor);
    kill(a, b, c);
    simulation.time.advanceMillis(LONG_MILLIS);

    assertEquals("OK", ask(executor, "SET", cart, "milk,tea", "CONTEXT", token));
    assertEquals(Set.of("milk,tea"), valuesAt(witness));
    recover();

    assertEquals("milk,tea", ask(a, "GET", cart));
  }

  @Test
  void plainWrite_besideOneWithAToken_isShownAsASibling() {
    String token = tokenAt(a);
    assertEquals("OK", ask(b, "SET", cart, "plain"));
    assertEquals("OK", ask(c, "SET", cart, "token", "CONTEXT", token));

    assertEquals(Set.of("plain", "token"), valuesAt(executor));
    assertTrue(ask(executor, "GET", cart).matches(".*(plain token|token plain)"));

    assertEquals("OK", ask(executor, "SET", cart, "again"));
    assertEquals("again", ask(a, "GET", cart));
  }

  @Test
  void writeWithAToken_abortsAWatchingTransaction() {
    Connection watcher = new Connection(simulation, witness);
    Call watch = new Call("WATCH", cart);
    watcher.send(watch, () -> {});
    replyTo(watch);

    assertEquals("OK", ask(c, "SET", cart, "milk,tea", "CONTEXT", tokenAt(c)));
    Call exec = simulation.query(watcher, Call.transaction(List.of(new Call("SET", cart, "none"))));

    assertInstanceOf(Reply.Null.class, exec.reply);
    assertEquals("milk,tea", ask(a, "GET", cart));
  }

  @Test
  void writeWithAToken_waitsForARunningTransaction() {
    String token = tokenAt(a);
    lose(APPLY, a, b, c);
    lose("Merge", a, b, c);
    Call append = execute("APPEND", cart, ",tea");
    awaitCommit();

    Call write = begin(a, "SET", cart, "milk,rice", "CONTEXT", token);
    simulation.time.advanceMillis(50);
    assertNull(write.reply);
    losses.clear();

    assertEquals("OK", replyTo(write));
    replyTo(append);
    assertEquals(Set.of("milk,tea", "milk,rice"), valuesAt(witness));
  }

  @Test
  void blockedLock_stopsPlainCommands_butNotThoseWithAToken() {
    lose(APPLY, a, b, c);
    lose("Merge", a, b, c);
    executeScript(
        "redis.call('APPEND', ARGV[1], ',tea') redis.call('RPUSH', ARGV[2], 'x')", cart, key);
    awaitCommit();
    kill(executor, witness, otherWitness);
    simulation.await("blocked keys", () -> a.count("transaction.blocked-keys") == 2);

    List<Call> plain =
        List.of(begin(b, "GET", cart), begin(b, "STRLEN", cart), begin(b, "SETNX", cart, "none"));
    simulation.time.advanceMillis(100);
    assertEquals("OK", ask(b, "SET", cart, "milk,rice", "CONTEXT", tokenAt(b)));
    assertEquals(Set.of("milk,rice"), valuesAt(c));
    plain.forEach(call -> assertFalse(call.isAcknowledged(), call.toString()));
    recover();

    assertEquals(Set.of("milk,tea", "milk,rice"), valuesAt(witness));
    assertEquals("0 x", ask(c, "LRANGE", key, 0, -1));
  }

  @Test
  void newest_givesATokenEveryValueThatItCovers() {
    simulation.setKeyspace("default", "CONSISTENCY", "eventual", "CONFLICTS", "newest");
    String token = tokenAt(a);
    assertEquals("OK", ask(b, "SET", cart, "milk,tea", "CONTEXT", token));
    assertEquals("OK", ask(c, "SET", cart, "milk,rice", "CONTEXT", token));

    assertEquals("milk,rice", ask(executor, "GET", cart));
    assertEquals(Set.of("milk,tea", "milk,rice"), valuesAt(executor));
  }

  @Test
  void concurrentPlainWrites_showOnlyTheNewest_exceptToAReadForAToken() {
    simulation.setLevel("default", Consistency.EVENTUAL);
    cutOff(a, b);
    assertEquals("OK", ask(a, "SET", cart, "older"));
    assertEquals("OK", ask(c, "SET", cart, "newer"));
    recover();

    assertEquals("newer", ask(witness, "GET", cart));
    simulation.setLevel("default", Consistency.TRANSACTIONAL);
    assertEquals("newer", ask(witness, "GET", cart));
    assertEquals(Set.of("older", "newer"), valuesAt(witness));
  }

  @Test
  void linearizable_refusesAWriteWithAToken() {
    simulation.setLevel("default", Consistency.LINEARIZABLE);

    String refusal = ask(a, "SET", cart, "milk,tea", "CONTEXT", tokenAt(a));

    assertTrue(
        refusal.startsWith("-ERR CONTEXT needs a keyspace with consistency eventual"), refusal);
    assertEquals("milk", ask(b, "GET", cart));
  }
}
