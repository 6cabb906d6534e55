package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.cartwheel.resp.protocol.Reply;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients cannot tell that the scripts of a batch share their drafts. */
@Tag("slow")
class ScriptBatchTest {
  /** Runs each argument as a command, and answers their replies. */
  private static final String COMMANDS =
      """
      redis.setresp(3)
      local replies = {}
      for i, line in ipairs(ARGV) do
        local words = {}
        for word in line:gmatch('%S+') do words[#words + 1] = word end
        replies[i] = redis.call(unpack(words)) or {}
      end
      return replies\
      """;

  /** The sign @ stands for a prefix of the keys, # for a digit, and % for a rising number. */
  private static final List<String> TEMPLATES =
      List.of(
          """
          HSET @h# # # # #;HINCRBY @h# # #;HDEL @h# # # # #;HVALS @h#;HLEN @h#;DEL @h# @s#
          HEXPIREAT @h# 400000000# FIELDS 2 # #;HEXPIRETIME @h# FIELDS 2 # #;COPY @h0 @h1 REPLACE
          EXPIREAT @h# 400000000#;EXPIRETIME @h#;PERSIST @h#;EXISTS @h# @s# @m
          SET @s# #;INCRBY @s# #;GET @s#;GETDEL @s#;EXPIREAT @s# 400000000#;EXPIRETIME @s#
          RPUSH @l # # # #;LPUSH @l #;LPOP @l;LMOVE @l @m RIGHT LEFT;RPOP @m 2;LREM @l 1 #
          LINSERT @l AFTER # #;LRANGE @l -1# -1;SORT @m BY @s*;SORT @l LIMIT 0 2 STORE @m
          ZADD @z ## ### ## ### ## ###;ZINCRBY @z # ##;ZPOPMIN @z;ZRANGE @z 0 #;ZRANGESTORE @y @z 0 #
          ZPOPMAX @y 5;SADD @t # #;SREM @t # # #;SMOVE @t @u #;SDIFFSTORE @u @u @t;SCARD @u
          XADD @x MAXLEN 1# % f #;XADD @x % f #;XLEN @x;XREVRANGE @x + - COUNT 2
          XREADGROUP GROUP g c COUNT # NOACK STREAMS @x >\
          """
              .split("[;\n]", -1));

  private Simulation simulation;
  private SimulatedNode node;
  private Connection first;
  private Connection second;

  @BeforeEach
  void start(@TempDir Path directory) {
    simulation = Simulation.start(new Setup(1, 5, 1, Set.of(), true), directory);
    simulation.time.advanceMillis(5_000);
    connectTo(0);
  }

  @AfterEach
  void stop() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  @Test
  void randomScripts_answerWhatTheirCommandsDoInMulti() {
    SplittableRandom random = new SplittableRandom(1);
    ask(first, script("XGROUP CREATE a:x g 0 MKSTREAM", "XGROUP CREATE b:x g 0 MKSTREAM"));
    for (int round = 0; round < 25; round++) {
      connectTo(round % 5);
      List<String> lines = new ArrayList<>();
      for (int i = 1; i <= 120; i++) {
        lines.add(
            Pattern.compile("#")
                .matcher(TEMPLATES.get(random.nextInt(TEMPLATES.size())))
                .replaceAll(digit -> Integer.toString(random.nextInt(6)))
                .replace("%", round + "-" + i));
      }
      List<String> scripted = lines.stream().map(line -> line.replace("@", "a:")).toList();
      Call one = script(scripted.subList(0, 60).toArray(String[]::new));
      Call other = script(scripted.subList(60, 120).toArray(String[]::new));

      inOneBatch(one, other);

      List<Call> plain = lines.stream().map(line -> call(line.replace("@", "b:"))).toList();
      List<Reply> expected = simulation.query(Call.transaction(plain)).items();
      List<Reply> actual = Stream.concat(one.items().stream(), other.items().stream()).toList();
      for (int i = 0; i < lines.size(); i++) {
        assertEquals(
            Call.texts(expected.get(i)).toString().replace("b:", "a:"),
            Call.texts(actual.get(i)).toString(),
            "round " + round + ", command " + i + ": " + lines.get(i));
      }
    }
  }

  @Test
  void noLoop_sparesAClientOnlyIfNoOtherHasWrittenTheKey() {
    List<String> toldFirst = trackWithNoLoop(first);
    List<String> toldSecond = trackWithNoLoop(second);

    inOneBatch(
        script("HSET both f 1", "HSET one f 1", "INCR count", "EXISTS other"),
        script("HSET both f 2", "EXISTS one", "INCR count", "HSET other f 2"));
    simulation.time.advanceMillis(1_000);

    assertEquals(Set.of("both", "count", "other"), Set.copyOf(toldFirst));
    assertEquals(Set.of("both", "count", "one"), Set.copyOf(toldSecond));
  }

  private List<String> trackWithNoLoop(Connection connection) {
    List<String> told = new ArrayList<>();
    connection.onInvalidation = told::addAll;
    ask(connection, call("CLIENT TRACKING ON BCAST NOLOOP"));
    simulation.time.advanceMillis(1_000);
    return told;
  }

  @Test
  void watch_noticesAnEarlierScriptOfTheSameBatch() {
    ask(first, call("SET k 1"));
    ask(second, call("WATCH k"));
    ask(second, call("MULTI"));
    ask(second, script("SET k 3"));

    inOneBatch(script("SET k 2"), call("EXEC"));

    assertEquals(List.of("2"), ask(first, call("GET k")));
  }

  @Test
  void keyThatIsSetAndDeletedInOneBatch_getsANewVersion() {
    List<String> before = ask(first, call("GET k CONTEXT"));

    inOneBatch(script("SET k 1"), script("DEL k"));

    assertNotEquals(before, ask(first, call("GET k CONTEXT")));
  }

  @Test
  void token_coversTheEarlierWritesOfItsBatch_andNoLaterOne() {
    Call early = script("SET k 1", "GET k CONTEXT");
    Call late = script("SET k 2", "GET k CONTEXT");

    inOneBatch(early, late);

    String current = ask(first, call("GET k CONTEXT")).get(0);
    assertFalse(early.texts().contains(current));
    assertEquals(List.of("OK", current, "2"), late.texts());
  }

  private void connectTo(int index) {
    node = simulation.nodes.get(index);
    first = new Connection(simulation, node, 20_000, 0);
    second = new Connection(simulation, node, 30_000, 0);
  }

  /** The two calls wait together behind a script that arrives just before them. */
  private void inOneBatch(Call ofFirst, Call ofSecond) {
    long batches = node.samples("transaction.batch-size");
    new Connection(simulation, node, 10_000, 0).send(script("GET lane1"), () -> {});
    first.send(ofFirst, () -> {});
    ask(second, ofSecond);
    simulation.await("the first reply", () -> ofFirst.reply != null);
    assertEquals(batches + 2, node.samples("transaction.batch-size"));
  }

  /** Its declared keys have different slots, so it is a transaction. */
  private static Call script(String... lines) {
    return new Call("EVAL", COMMANDS, 2, "lane1", "lane2", List.of(lines));
  }

  private static Call call(String line) {
    return new Call(List.of(line.split(" ")));
  }

  private List<String> ask(Connection connection, Call call) {
    connection.send(call, () -> {});
    simulation.await("reply to " + call, () -> call.reply != null);
    return call.texts();
  }
}
