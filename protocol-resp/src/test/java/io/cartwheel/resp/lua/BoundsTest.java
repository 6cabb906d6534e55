package io.cartwheel.resp.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.lua.library.Libraries;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client could show only with much time or memory. */
class BoundsTest {
  /** Three quarters of what a thread has by default. */
  private static final long STACK_BYTES = 768 << 10;

  private static final Meter.Supervisor LITTLE_MEMORY =
      new Meter.Supervisor() {
        @Override
        public void onWork(long work) {}

        @Override
        public void onMemory(long bytes) {
          if (bytes > 6 << 20) {
            throw Halt.beyond("its memory");
          }
        }
      };

  @Test
  void sizeOfAChunk_includesTheNamesOfItsVariables() {
    String name = "a".repeat(5_000);
    byte[] source = ("local " + name + " return " + name + ".x").getBytes(ISO_8859_1);

    assertTrue(Chunk.compile(source, Chunk.SCRIPT).sizeBytes() > 5_000);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "local s = big(i)",
        "local t = {big(i)} t.self = t",
        "pcall(function() error(big(i)) end)",
        "coroutine.wrap(function(s) coroutine.yield() end)(big(i))",
        "cjson.decode(cjson.encode({big(i)}))"
      })
  void garbage_doesNotCountAsMemory(String body) throws Exception {
    assertEquals("done", runOnASmallStack(repeating(body)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kept[i] = big(i)",
        "kept[big(i)] = true",
        "kept = setmetatable({big(i)}, kept)",
        "local s = big(i) kept[i] = function() return s end",
        "kept[i] = big(i):gmatch('x')",
        "kept[i] = loadstring('return \"' .. big(i) .. '\"')",
        "kept[i] = coroutine.create(function(s) coroutine.yield() end) coroutine.resume(kept[i], big(i))",
        "kept[i] = coroutine.wrap(function(...) coroutine.yield() end) kept[i](big(i))",
        "coroutine.wrap(function() for k = 1, 600 do kept[k] = big(k) end end)()",
        "local function f(n, s) return n > 0 and f(n - 1, big(n)) and s end f(600)",
        "('x'):rep(600):gsub('x', function() return big(i) end)"
      })
  void whatAScriptHolds_countsAsMemory(String body) throws Exception {
    assertEquals(
        "ERR script exceeds its memory; nothing was written", runOnASmallStack(repeating(body)));
  }

  /** Its strings add up to twice the limit. */
  private static String repeating(String body) {
    return "local kept, pad = {}, ('x'):rep(2e4) local function big(i) return pad .. i end"
        + " for i = 1, 600 do "
        + body
        + " end return 'done'";
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 100, 197, 200})
  void longSimilarKeys_spreadOverATable(int differingAt) {
    long slots =
        IntStream.range(0, 4_096)
            .mapToObj(i -> "x".repeat(differingAt) + (1_000 + i) + "x".repeat(200 - differingAt))
            .map(key -> LuaValue.valueOf(key).hashCode() & 4_095)
            .distinct()
            .count();

    assertTrue(slots > 1_000, slots + " slots");
  }

  /** These keys get one slot as soon as the table has 2^17, and moving them takes seconds. */
  @Test
  void growingATableOfCollidingKeys_canBeEndedHalfway() {
    LuaTable table = new LuaTable(0, 1 << 16);
    for (long i = 0; i < 1 << 16; i++) {
      table.put(
          LuaValue.valueOf(1 + Math.scalb((double) (i * ((1 << 17) - 1)), -52)),
          LuaValue.TRUE,
          () -> {});
    }
    Meter meter =
        new Meter(work -> {
          throw Halt.beyond("its time");
        });
    Sandbox sandbox = new Sandbox(meter, 0, Libraries.STRING_METATABLE);

    assertThrows(Halt.class, () -> sandbox.put(table, LuaValue.TRUE, LuaValue.TRUE));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "local function f() return 1 + f() end f() | 20000 nested calls",
        "local function f() pcall(f) end f() | 200 nested calls",
        "local function f() error(xpcall(error, f)) end f() | 200 nested calls",
        "local function f() for _ in f do end end f() | 200 nested calls",
        "local function f() coroutine.wrap(f)() end f() | 200 nested calls",
        "local function f() table.sort({1, 2}, f) end f() | 200 nested calls",
        "local function f() ('a'):gsub('a', f) end f() | 200 nested calls",
        "local function f() load(f) end f() | 200 nested calls",
        "local t = setmetatable({}, {__index = function(t) return t.x end}) return t.x | 200 nested calls",
        "local t = setmetatable({}, {__concat = function(t) return t .. 1 end}) return t .. 1 | 200 nested calls",
        "tostring(setmetatable({}, {__tostring = tostring})) | 200 nested calls"
      })
  void endlessRecursion_meetsABoundBeforeTheEndOfTheStack(String script, String bound)
      throws Exception {
    String outcome = runOnASmallStack(script);

    assertTrue(outcome.startsWith("ERR script exceeds " + bound), outcome);
  }

  @ParameterizedTest
  @CsvSource({
    "'(', ')', 197",
    "'{', '}', 197",
    "'f(', ')', 197",
    "'t[', ']', 197",
    "'- ', '', 197",
    "'f ^ ', '', 197",
    "'(', ')() ^ a * a + a .. a < a and a or a', 49",
    "'function() return ', ' end', 98"
  })
  void deepestSource_compiles_butNotInsideTheDeepestCalls(String opening, String closing, int depth)
      throws Exception {
    String script =
        """
        local function f(n)
          if n == 0 then return type(loadstring('return %s')) end
          return (string.gsub('a', 'a', function() return f(n - 1) end))
        end
        return f(0) .. ' ' .. f(199)
        """
            .formatted(opening.repeat(depth) + "a" + closing.repeat(depth));

    assertEquals("function nil", runOnASmallStack(script));
  }

  @Test
  void treeDeeperThanItsSource_isRefused() throws Exception {
    String source = "(".repeat(190) + "a" + ")() ^ a * a + a .. a < a and a or a".repeat(190);

    assertEquals(
        "x:1: function or expression too complex",
        runOnASmallStack("return select(2, loadstring('return " + source + "', '=x'))"));
  }

  private static String runOnASmallStack(String script) throws Exception {
    FutureTask<String> run =
        new FutureTask<>(() -> {
          Meter meter = new Meter(LITTLE_MEMORY);
          try {
            Chunk chunk = Chunk.compile(script.getBytes(ISO_8859_1), Chunk.SCRIPT);
            Sandbox sandbox = new Sandbox(meter, 0, Libraries.STRING_METATABLE);
            return Coercion.text(sandbox.run(chunk, Libraries.globals()));
          } catch (Halt halt) {
            return halt.getMessage();
          }
        });
    new Thread(null, run, "script", STACK_BYTES).start();
    return run.get();
  }
}
