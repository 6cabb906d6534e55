package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.ServerMode;
import io.cartwheel.resp.command.catalogue.Commands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where scripts are not as in Redis: bounds, runs that do not count, and what cannot be done. */
class ScriptTest {
  private TestServer server;
  private RawClient client;

  @BeforeEach
  void start() throws IOException {
    server = new TestServer();
    client = server.client();
    client.socket.setSoTimeout(60_000);
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    server.close();
  }

  @Test
  void scriptFlaggedNoCluster_runsOnlyInStandaloneMode() throws IOException {
    String script = "#!lua flags=no-cluster\nreturn 7";
    assertTrue(client.ask("EVAL", script, "0").contains("'no-cluster' flag is set"));
    try (TestServer standalone = new TestServer(ServerMode.STANDALONE);
        RawClient other = standalone.client()) {
      assertEquals(":7", other.ask("EVAL", script, "0"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "while true do pcall(function() while true do end end) end",
        "local function f() return 1 + f() end xpcall(f, f)",
        "setmetatable({}, {__call = function(t) return t() end})()",
        "local function f() string.gsub('a', 'a', f) end f()",
        "local function f(...) return f(1, ...) end f()",
        "local s = 'x' while true do s = s .. s end",
        "local t while true do t = {t} end",
        "string.rep('xx', 2^31)",
        "string.find(('a'):rep(40), ('a*'):rep(40) .. 'b')",
        "string.find(('a'):rep(1e6), ('a'):rep(1e5) .. 'b', 1, true)",
        "string.find('', ('a?'):rep(1e4))",
        "local a, b = ('x'):rep(4e6), ('x'):rep(4e6) while a == b do end",
        "table.insert({}, -2^31, 1)",
        "while true do loadstring(('a,'):rep(2000) .. 'a = 1') end",
        "loadstring('return ' .. ('a or '):rep(1e5) .. '1')",
        "cmsgpack.unpack(('\\145'):rep(1e5))",
        "local t = {('x'):rep(1e5)} for i = 1, 50 do t = {t, t} end cjson.encode(t)",
        "local t = {('x'):rep(1e5)} for i = 1, 50 do t = {t, t} end return t",
        "local t = {} t[1] = t return t",
        "local s = ('x'):rep(1e4) while true do redis.pcall('publish', 'c', s) end",
        "while true do redis.pcall('incr', KEYS[1]) end",
        "redis.call('set', 'undeclared', 1) redis.pcall('flushall')"
      })
  void scriptThatBreaksABound_changesNothing(String script) throws IOException {
    server.config.scriptTimeLimitMillis = 20;
    server.config.transactionMaxBytes = 16 << 20;
    try (RawClient listener = server.client()) {
      listener.ask("SUBSCRIBE", "c");

      String reply =
          eval("redis.call('set', KEYS[1], 1) redis.call('publish', 'c', 'm') " + script);

      assertTrue(reply.endsWith("; nothing was written"), reply);
      assertEquals(":0", client.ask("EXISTS", "k", "undeclared"));
      assertEquals("*2 $4 pong $0 ", listener.ask("PING"));
      assertEquals(":1", eval("return redis.call('incr', KEYS[1])"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"string.rep('x', 2^30)", "redis.call('flushall')"})
  void scriptThatCannotBeDone_takesItsTransactionAlong(String script) throws IOException {
    client.ask("MULTI");
    client.ask("SET", "k", "1");
    eval(script);

    assertTrue(client.ask("EXEC").matches("-ERR .*; nothing was written"));
    assertEquals(":0", client.ask("EXISTS", "k"));
  }

  @Test
  void script_leavesNothingForTheNext() throws IOException {
    String writable =
"""
local seen, count, open = {[KEYS] = true, [ARGV] = true}, 0, 0
local function visit(t)
  if type(t) == 'table' and not seen[t] then
    seen[t], count = true, count + 1
    if pcall(rawset, t, 'x', 1) or pcall(setmetatable, t, {}) then open = open + 1 end
    visit(getmetatable(t))
    for _, inner in pairs(t) do visit(inner) end
  end
end
visit(_G) visit(getmetatable(''))
return {count > 10, open}
""";
    assertEquals("*2 :1 :0", eval(writable));
    assertEquals("$3 0.3", eval("cjson.encode_number_precision(1) return cjson.encode(1/3)"));
    assertEquals("$16 0.33333333333333", eval("return cjson.encode(1/3)"));
  }

  @Test
  void messages_leaveOnceAndInOrder_howeverOftenTheScriptIsRun() throws IOException {
    try (RawClient listener = server.client()) {
      listener.ask("SUBSCRIBE", "k");
      client.ask("HSET", "k", "f", "cold");
      String script =
          "for i = 100, 199 do redis.call('publish', 'k', i) end"
              + " return redis.call('publish', 'k', select(2, pcall(redis.call, 'hget', 'k', 'f')))";

      assertEquals(":1", eval(script));
      client.ask("MULTI");
      eval(script);
      assertEquals("*1 :1", client.ask("EXEC"));

      for (int i = 0; i < 202; i++) {
        listener.expect(
            RawClient.array("message", "k", i % 101 == 100 ? "cold" : "" + (100 + i % 101)));
      }
      assertEquals("*2 $4 pong $0 ", listener.ask("PING"));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "'hset', 'k', i, i | redis.call('hget', 'k', i)",
        "'zadd', 'k', i, i | redis.call('zpopmin', 'k')[1]",
        "'set', '{k}' .. i, i | redis.call('get', '{k}' .. i)"
      })
  void loopOverColdRowsOrUndeclaredKeys_leavesTheShortPath(String write, String read)
      throws IOException {
    assertEquals("$-1", eval("for i = 1, 50 do redis.call(" + write + ") end"));
    int before = server.faults.transactions.get();

    assertEquals(":1275", eval("local n = 0 for i = 1, 50 do n = n + " + read + " end return n"));
    assertEquals(before + 1, server.faults.transactions.get());
  }

  /** None may ask for the connection or the node, which a coordinator does not have. */
  @Test
  void everyCommandOnKeys_canBeCalled() throws IOException {
    for (CommandSpec spec : Commands.table().all()) {
      for (int more = 0; more < 3 && spec.hasKeys(); more++) {
        String words = ", 1".repeat(Math.abs(spec.arity()) - 1 + more);
        String reply =
            client.ask(
                "EVAL",
                "redis.call('del', 1) return redis.call('" + spec.name() + "'" + words + ")",
                "1",
                "1");
        assertFalse(
            reply.contains("internal") || reply.contains("not possible"),
            spec.name() + ": " + reply);
      }
    }
  }

  @Test
  void commandsThatDescribeTheServer_answerAsOutsideAScript() throws IOException {
    List<String> commands = new ArrayList<>();
    Collections.addAll(
        commands,
        "COMMAND INFO hsetex missing",
        "COMMAND COUNT",
        "COMMAND GETKEYS MSET a 1 b 2",
        "COMMAND GETKEYSANDFLAGS GET a",
        "COMMAND LIST FILTERBY PATTERN hset*",
        "COMMAND DOCS get",
        "COMMAND",
        "LOLWUT");
    Commands.table().all().stream()
        .flatMap(spec -> spec.subcommands().stream())
        .filter(spec -> spec.name().endsWith("|help") && !spec.has("noscript"))
        .forEach(spec -> commands.add(spec.name().replace('|', ' ')));

    for (String command : commands) {
      String script = "redis.call('set', KEYS[1], 1) return redis.call('%s')";
      assertEquals(
          client.ask(command.split(" ")), eval(script.formatted(command.replace(" ", "', '"))));
    }
    assertTrue(commands.contains("object help"), commands::toString);
  }

  @Test
  void deepestCalls_leaveRoomOnTheStack() throws IOException {
    String script =
"""
local function f(n)
  if n > 0 then return (string.gsub('a', 'a', function() return f(n - 1) end)) end
  cmsgpack.unpack(string.rep('\\145', 128) .. '0')
  cjson.encode(cjson.decode(string.rep('[', 128) .. string.rep(']', 128)))
  string.find('', string.rep('a?', 199))
  return redis.call('zadd', KEYS[1], 1, 'm')
end
return f(198)
""";
    assertEquals("$1 1", eval(script));
  }

  /** Debian's Redis is older, and writes 17 digits. These are the words of Redis 7.2.11. */
  @ParameterizedTest
  @CsvSource({
    "19.99, 19.99",
    "0.1 + 0.2, 0.30000000000000004",
    "1e17, 100000000000000000",
    "-2^62, -4611686018427387904",
    "2^63, 9223372036854776000",
    "1e21, 1e+21",
    "-1e-7, -1e-7",
    "1/(-1/0), 0",
    "-1/0, -inf"
  })
  void numberPassedToACommand_isWrittenAsInRedis72(String number, String word) throws IOException {
    eval("redis.call('set', KEYS[1], " + number + ")");

    assertEquals("$" + word.length() + " " + word, client.ask("GET", "k"));
  }

  @Test
  void numeralInPlaceOfANumber_staysAString() throws IOException {
    assertEquals("$3 007", eval("local t = {x = 1} t.x = '007' return t.x"));
    assertEquals("$3 007", eval("local t = cjson.decode('{\"x\":1}') t.x = '007' return t.x"));
  }

  @Test
  void longString_countsOnce_howeverOftenItsStepChangesIt() throws IOException {
    client.ask("MULTI");
    eval("redis.call('setbit', KEYS[1], 8e6, 1)");
    for (int bit = 1; bit < 100; bit++) {
      client.ask("SETBIT", "k", "" + bit, "1");
    }

    assertEquals("*100 $-1" + " :0".repeat(99), client.ask("EXEC"));
    assertEquals(":100", client.ask("BITCOUNT", "k"));
  }

  @Test
  void watchedKey_isChangedOnlyByAScriptThatCounts() throws IOException {
    for (String end : List.of("redis.call('flushall')", "error('ordinary')")) {
      client.ask("WATCH", "k");
      eval("redis.call('hincrby', KEYS[1], 'f', 1) redis.call('get', '{k}undeclared') " + end);
      client.ask("MULTI");

      assertEquals(end.startsWith("error") ? "*-1" : "*0", client.ask("EXEC"));
    }
    assertEquals("$1 1", client.ask("HGET", "k", "f"));
  }

  @Test
  void noChannel_isReserved() throws IOException {
    String sha = client.ask("SCRIPT", "LOAD", "return 1").split(" ", -1)[1];
    try (RawClient listener = server.client()) {
      listener.ask("SSUBSCRIBE", "__cartwheel__:nodes");

      assertEquals(":1", client.ask("SPUBLISH", "__cartwheel__:nodes", "F"));

      assertTrue(listener.reply().endsWith("$1 F"));
      assertEquals(":1", client.ask("EVALSHA", sha, "0"));
    }
  }

  @Test
  void concurrentValues_areAnError() throws IOException {
    String token = client.ask("GET", "k", "CONTEXT").split(" ", -1)[2];
    client.ask("SET", "k", "one", "CONTEXT", token);
    client.ask("SET", "k", "two", "CONTEXT", token);

    assertTrue(eval("return redis.call('get', KEYS[1])").startsWith("-CONFLICT"));
  }

  @Test
  void wrongSyntax_isToldWithItsLine() throws IOException {
    assertTrue(
        eval("\nreturn (")
            .startsWith(
                "-ERR Error compiling script (new function): user_script:2: unexpected symbol"));
    assertTrue(eval("return " + "(".repeat(5_000)).startsWith("-ERR Error compiling script"));
  }

  private String eval(String script) throws IOException {
    return client.ask("EVAL", script, "1", "k");
  }
}
