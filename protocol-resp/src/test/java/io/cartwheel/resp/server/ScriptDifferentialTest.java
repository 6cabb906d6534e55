package io.cartwheel.resp.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.ScriptCache;
import io.cartwheel.resp.fake.RealRedis;
import io.cartwheel.resp.rdb.FunctionPayload;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Scripts get the same bytes from this server and from {@code redis-server}. */
class ScriptDifferentialTest {
  private static final String PRELUDE =
      "local R = redis.call local function S(...) local t = {} for i = 1, select('#', ...) do"
          + " t[i] = tostring((select(i, ...))) end return t end\n";

  @TempDir Path directory;
  private final List<String[]> commands = new ArrayList<>();

  @Test
  void languageLibrariesAndErrors_areThoseOfRedis() throws IOException {
    for (String script : cases("/lua-cases.txt")) {
      add("EVAL", PRELUDE + script, "2", "{k}a", "{k}b", "one", "2");
      add("DEL", "{k}a", "{k}b");
    }
    compare();
  }

  @Test
  void commandsFlagsAndTransactions_areThoseOfRedis() throws IOException {
    String write = "return redis.call('incr', KEYS[1])";
    String sha = ScriptCache.sha1(write.getBytes(ISO_8859_1));
    addLines(
"""
EVALSHA SHA 1 k; EVALSHA short x; SCRIPT LOAD WRITE; SCRIPT EXISTS SHA none; EVALSHA SHA 1 k
EVALSHA_RO SHA 1 k; EVAL_RO WRITE 1 k; EVAL WRITE -1; EVAL WRITE 2 k; EVAL WRITE x; EVAL WRITE 2 k k
SCRIPT KILL; SCRIPT FLUSH x; SCRIPT FLUSH ASYNC; SCRIPT EXISTS SHA; COMMAND GETKEYS EVAL x 0
MULTI; SCRIPT LOAD WRITE; SET k 5; EVALSHA SHA 1 k; EVAL error(1) 0; EVAL return{1} 0; GET k; EXEC
MULTI; EVAL return{2} 0; EXEC; WATCH k; EVAL WRITE 1 k; MULTI; EVAL WRITE 1 k; EXEC; SCRIPT FLUSH
EVAL redis.call('set','k',1) 0; EVAL_RO return(redis.call('get','k')) 0
""",
        Map.of("SHA", sha.toUpperCase(Locale.ROOT), "WRITE", write));
    for (String first :
        List.of(
            "lua", "js", "lua x", "lua flags=", "lua flags=x", "lua flags=allow-oom,no-writes")) {
      add("EVAL", "#!" + first + "\n" + write, "1", "k");
      add("EVAL_RO", "#!" + first + "\nreturn 1", "0");
    }
    compare();
  }

  @Test
  void libraries_loadAndRunAsInRedis() throws IOException {
    add("FUNCTION", "LOAD", "#!lua name=other\nredis.register_function('taken', function() end)");
    for (String line : cases("/function-libraries.txt")) {
      String code = line.startsWith("#!") ? line.replace("\\n", "\n") : "#!lua name=lib\n" + line;
      add("FUNCTION", "LOAD", code.replaceAll("\\bR\\b", "redis.register_function"));
      addLines(
"""
FUNCTION LIST LIBRARYNAME l?b WITHCODE; FCALL f 1 k one 2; FCALL_RO f 2 a b; FUNCTION DELETE lib; FUNCTION DELETE LIB
""",
          Map.of());
    }
    add("FUNCTION", "FLUSH");
    compare();
  }

  @Test
  void functionCommands_areThoseOfRedis_alsoInTransactions() throws IOException {
    String library = "#!lua name=%s\nredis.register_function('f', function(k) return %s end)";
    String one = library.formatted("lib", "redis.call('incr', k[1])");
    Map<String, String> words =
        Map.of(
            "ONE", one,
            "TWO", library.formatted("lib", "2"),
            "CLASH", library.formatted("other", "3"),
            "DUMPED", Args.text(FunctionPayload.encode(List.of(one.getBytes(ISO_8859_1)))));
    addLines(
"""
FUNCTION STATS; FUNCTION KILL; FUNCTION LIST; FUNCTION DUMP x; FUNCTION OTHER; FUNCTION LOAD x; FCALL f 0; FCALL f x
FUNCTION LOAD x ONE; FUNCTION LOAD ONE; FUNCTION LOAD ONE; FUNCTION LOAD CLASH; FUNCTION LOAD replace CLASH
FCALL f x; FCALL f -1; FCALL f 2 k; FCALL F 1 k; FCALL_RO f 1 k; EVAL ONE 0; SCRIPT LOAD ONE; COMMAND GETKEYS FCALL f 1 k
FUNCTION LIST x; FUNCTION LIST LIBRARYNAME; FUNCTION LIST WITHCODE WITHCODE; FUNCTION LIST LIBRARYNAME a LIBRARYNAME b
FLUSHALL; SCRIPT FLUSH; FUNCTION STATS; FUNCTION FLUSH x; FUNCTION FLUSH SYNC x; FUNCTION DELETE none
FUNCTION LOAD REPLACE TWO; FUNCTION RESTORE DUMPED; FCALL f 0; FUNCTION RESTORE DUMPED REPLACE; FCALL f 1 k
FUNCTION RESTORE x; FUNCTION RESTORE DUMPED x; FUNCTION RESTORE DUMPED FLUSH x; FUNCTION FLUSH ASYNC; FUNCTION LOAD CLASH
FUNCTION RESTORE DUMPED APPEND; FUNCTION RESTORE DUMPED REPLACE; FUNCTION RESTORE DUMPED FLUSH; FUNCTION LIST WITHCODE
MULTI; FUNCTION LIST; FCALL f 1 k; FUNCTION LOAD REPLACE TWO; FCALL f 0; FUNCTION STATS; FUNCTION FLUSH; FCALL f 0; EXEC
MULTI; FUNCTION LOAD ONE; FUNCTION LOAD ONE; FCALL f 1 a; FCALL f 1 b; FUNCTION LIST; FUNCTION DELETE lib; EXEC
WATCH k; SET k 1; MULTI; FUNCTION LOAD ONE; EXEC; FUNCTION LIST; FLUSHALL
""",
        words);
    compare();
  }

  @Test
  void dumpOfLibraries_goesToRedisAndBack() throws IOException {
    // Redis compresses the comment.
    String code =
        "#!lua name=lib\nredis.register_function('f', function() end) --" + "x".repeat(99);
    try (RealRedis redis = RealRedis.start(directory);
        TestServer server = new TestServer();
        RawClient theirs = new RawClient(redis.address());
        RawClient ours = server.client()) {
      ours.ask("FUNCTION", "LOAD", code);

      assertEquals("+OK", theirs.ask("FUNCTION", "RESTORE", ours.call("FUNCTION", "DUMP").bulk()));
      ours.ask("FUNCTION", "FLUSH");
      assertEquals("+OK", ours.ask("FUNCTION", "RESTORE", theirs.call("FUNCTION", "DUMP").bulk()));

      assertTrue(ours.ask("FUNCTION", "LIST", "WITHCODE").endsWith(code));
    }
  }

  /** The lines of a resource, without its comments. */
  private List<String> cases(String resource) throws IOException {
    try (InputStream in = getClass().getResourceAsStream(resource)) {
      return new String(in.readAllBytes(), ISO_8859_1)
          .lines()
          .filter(line -> !line.isEmpty() && (!line.startsWith("#") || line.startsWith("#!")))
          .toList();
    }
  }

  /**
   * @param replacements for single words
   */
  private void addLines(String lines, Map<String, String> replacements) {
    for (String command : lines.strip().split("; |\n", -1)) {
      add(
          Stream.of(command.split(" "))
              .map(word -> replacements.getOrDefault(word, word))
              .toArray(String[]::new));
    }
  }

  private void add(String... words) {
    commands.add(words);
  }

  private void compare() throws IOException {
    Set<String> differences = new LinkedHashSet<>();
    try (RealRedis redis = RealRedis.start(directory);
        TestServer server = new TestServer();
        RawClient theirs = new RawClient(redis.address());
        RawClient ours = server.client()) {
      for (String version : List.of("2", "3")) {
        theirs.ask("HELLO", version);
        ours.ask("HELLO", version);
        for (String[] command : commands) {
          String expected = theirs.ask(command);
          String actual = ours.ask(command);
          if (!expected.equals(actual)) {
            differences.add(
                String.join(" ", command).replace(PRELUDE, "")
                    + "\n  "
                    + actual
                    + ", not\n  "
                    + expected);
          }
        }
      }
    }
    assertEquals("", String.join("\n", differences));
  }
}
