package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Consistency;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The reply of PUBLISH in a script, and what it costs. */
@NullMarked
@Tag("slow")
class ScriptPublishTest extends GatewayFixture {
  private static final String PUBLISH = "redis.call('PUBLISH', 'news', 'm')";
  private static final String COUNTING = "redis.call('INCR', KEYS[1]) return " + PUBLISH;

  @ParameterizedTest
  @EnumSource(names = {"EVENTUAL", "TRANSACTIONAL"})
  void reply_isThatOfPublishOutsideAScript_atEveryNode(Consistency level) {
    List<SimulatedNode> nodes = startWithSubscribers(level);
    at(member(1)).expect("PSUBSCRIBE n*", "*3").expect("PSUBSCRIBE x*", "*3");
    at(nodes.get(4)).expect("PSUBSCRIBE *s", "*3").expect("SSUBSCRIBE news", "*3");
    String library = "#!lua name=lib\nredis.register_function('f', function() return %s end)";
    simulation.query("FUNCTION", "LOAD", library.formatted(PUBLISH));

    for (SimulatedNode node : nodes) {
      at(node)
          .expect("PUBLISH news m", ":7")
          .expect(eval(COUNTING), ":7")
          .expect("EVAL \"return " + PUBLISH + "\" 0", ":7")
          .expect("FCALL f 0", ":7")
          .expect(eval("return redis.call('SPUBLISH', 'news', 'm')"), ":1")
          .expect(eval("return redis.call('PUBLISH', 'other', 'm')"), ":0")
          .expect("MULTI", "+OK")
          .expect(eval(COUNTING), "+QUEUED")
          .expect("EXEC", "*1 :7");
    }
  }

  @Test
  void patterns_countAtEveryNode() {
    List<SimulatedNode> nodes = startWithSubscribers(Consistency.TRANSACTIONAL);
    nodes.forEach(node -> at(node).expect("PSUBSCRIBE n*", "*3").expect("PSUBSCRIBE ?ews", "*3"));

    at(nodes.get(3)).expect(eval(COUNTING), ":15");
  }

  @Test
  void everyWayToUseTheReply_getsTheCount() {
    InlineClient client = at(startWithSubscribers(Consistency.TRANSACTIONAL).get(3));

    for (String script :
        List.of(
            "local n = %s return n",
            "if %s > 0 then return 5 end",
            "return ({%s})[1]",
            "return tonumber(%s)",
            "local function f() return %s end local n = f() return n",
            "local function f() return %s end local function g() return f() end return g() + 0",
            "local ok, n = pcall(function() return %s end) return n",
            "local ok, n = xpcall(function() return %s end, tostring) return n",
            "local a, b, n = pcall(pcall, redis.pcall, 'PUBLISH', 'news', 'm') return n",
            "return setmetatable({}, {__index = function() return %s end}).n",
            "return tonumber((string.gsub('a', 'a', function() return %s end)))",
            "local n = coroutine.wrap(function() return %s end)() return n")) {
      client.expect(eval(script.replace("%s", PUBLISH)), ":5");
    }
  }

  @Test
  void scriptThatIgnoresTheReply_waitsForNoNode_andOneThatUsesItAsksOncePerChannel() {
    SimulatedNode gateway = startSteadyWithGateway(3);
    InlineClient client = at(gateway);
    long ofMessage = costOf(client, PUBLISH);
    long ofCount = costOf(client, "local n = " + PUBLISH) - ofMessage;

    for (String script :
        List.of(
            "redis.pcall('PUBLISH', 'news', 'm')",
            "local call = redis.call call('PUBLISH', 'news', 'm')",
            "local function emit() return %s end emit()",
            "local ok = pcall(redis.call, 'PUBLISH', 'news', 'm')",
            "pcall(function() return %s end)")) {
      assertEquals(ofMessage, costOf(client, script.replace("%s", PUBLISH)), script);
    }
    assertTrue(ofCount > 0, "a count takes " + ofCount + " round trips");
    assertEquals(
        ofMessage + ofCount, costOf(client, "for i = 1, 20 do local n = " + PUBLISH + " end"));
  }

  @Test
  void silentNode_countsNoSubscriber_andTheScriptCommits() {
    List<SimulatedNode> nodes = startWithSubscribers(Consistency.TRANSACTIONAL);
    InlineClient client = at(nodes.get(3));

    for (SimulatedNode silent : List.of(nodes.get(4), member(1))) {
      client.expect(eval(COUNTING), ":");
      long before = Long.parseLong(simulation.query("PUBLISH", "news", "m").texts().get(0));
      Runnable resume = silent.pause();
      client.expect(eval(COUNTING), ":" + (before - 1));
      resume.run();
      pass(3_000);
    }
    client.expect("GET k", "$1 4");
  }

  /** The round trips of a script that also writes, once it is cached and its key exists. */
  private long costOf(InlineClient client, String script) {
    String command = eval("redis.call('INCR', KEYS[1]) " + script + " return 1");
    client.expect(command, ":1");
    pass(2_000);
    return roundTripsOf(() -> client.expect(command, ":1"));
  }

  private static String eval(String script) {
    return "EVAL \"" + script + "\" 1 k";
  }

  /** Returns three members and two gateways, each with one subscriber. */
  private List<SimulatedNode> startWithSubscribers(Consistency level) {
    start(3, level);
    List<SimulatedNode> nodes =
        List.of(member(0), member(1), member(2), startGateway(), startGateway());
    nodes.forEach(node -> at(node).expect("SUBSCRIBE news", "*3"));
    return nodes;
  }
}
