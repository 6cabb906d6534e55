package io.cartwheel.resp.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.lua.library.Libraries;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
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

  @Test
  void sizeOfAChunk_includesTheNamesOfItsVariables() {
    try (Meter meter = new Meter(0)) {
      String name = "a".repeat(5_000);
      byte[] source = ("local " + name + " return " + name + ".x").getBytes(ISO_8859_1);

      assertTrue(Chunk.compile(source, meter).sizeBytes() > 5_000);
    }
  }

  @Test
  void smallRun_mayBeSlow() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    try (Meter meter = new Meter(0)) {
      meter.onWork(2_000);
      long untilNanos = threads.getCurrentThreadCpuTime() + 250_000_000;
      while (threads.getCurrentThreadCpuTime() < untilNanos) {
        Thread.onSpinWait();
      }

      assertDoesNotThrow(() -> meter.onWork(2_000));
    }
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
    try (Meter meter = new Meter(0)) {
      meter.leave(1_000);
      Sandbox sandbox = new Sandbox(meter, 0, Libraries.STRING_METATABLE);

      assertThrows(Halt.class, () -> sandbox.put(table, LuaValue.TRUE, LuaValue.TRUE));
    }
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

  /** A new thread also has its full allowance of time. */
  private static String runOnASmallStack(String script) throws Exception {
    FutureTask<String> run =
        new FutureTask<>(
            () -> {
              try (Meter meter = new Meter(0)) {
                Chunk chunk = Chunk.compile(script.getBytes(ISO_8859_1), meter);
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
