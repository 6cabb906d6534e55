package io.cartwheel.resp.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.catalogue.Commands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Walks the whole command table, so that a new command is covered without a new test. */
class EveryCommandRightsTest {
  private static final List<CommandSpec> COMMANDS =
      Commands.table().all().stream()
          .flatMap(spec -> Stream.concat(Stream.of(spec), spec.subcommands().stream()))
          .filter(spec -> spec.handler() != null)
          .toList();

  /** Where words that are all {@code 1} would name no key. */
  private static final Map<String, String> CALLS =
      Map.of(
          "txn", "txn SET 1 1",
          "xread", "xread STREAMS 1 0",
          "xreadgroup", "xreadgroup GROUP g c STREAMS 1 >",
          "eval", "eval 1 1 1",
          "eval_ro", "eval_ro 1 1 1",
          "evalsha", "evalsha 1 1 1",
          "evalsha_ro", "evalsha_ro 1 1 1",
          "fcall", "fcall 1 1 1",
          "fcall_ro", "fcall_ro 1 1 1");

  private static final String NOT_IN_SCRIPTS = "-ERR This Redis command is not allowed from script";

  private static TestServer server;
  private static RawClient admin;
  private static RawClient user;

  @BeforeAll
  static void start() throws IOException {
    server = new TestServer();
    admin = server.client();
    user = server.client();
    assertEquals("+OK", admin.ask("ACL", "SETUSER", "u", "on", "nopass"));
    assertEquals("+OK", user.ask("AUTH", "u", ""));
  }

  @AfterAll
  static void stop() throws IOException {
    admin.close();
    user.close();
    server.close();
  }

  private static void grant(String rules) throws IOException {
    assertEquals("+OK", admin.ask(("ACL SETUSER u reset on nopass " + rules).split(" ")));
  }

  private static String[] callOf(CommandSpec spec) {
    List<String> words =
        new ArrayList<>(List.of(CALLS.getOrDefault(spec.name(), spec.name()).split("[ |]")));
    while (words.size() < Math.abs(spec.arity())) {
      words.add("1");
    }
    return words.toArray(String[]::new);
  }

  private static String fromScript(CommandSpec spec) throws IOException {
    String eval = spec.name().equals("eval") ? "EVAL_RO" : "EVAL";
    return user.ask(
        Stream.concat(
                Stream.of(eval, "return redis.pcall(unpack(ARGV))", "0"), Stream.of(callOf(spec)))
            .toArray(String[]::new));
  }

  private static void assertRefused(CommandSpec spec, String directly, String inScript)
      throws IOException {
    String reply = user.ask(callOf(spec));
    assertTrue(reply.matches(directly), spec.name() + " answers " + reply);
    assertEquals(
        spec.has("noscript") ? NOT_IN_SCRIPTS : "-ERR ACL failure in script: " + inScript,
        fromScript(spec),
        spec.name());
  }

  private static List<CommandSpec> onKeys() {
    return COMMANDS.stream()
        .filter(spec -> spec.hasKeys() && !spec.keyFlags().contains("not_key"))
        .toList();
  }

  @Test
  void userWithoutTheCommand_isRefused_directlyAndFromAScript() throws IOException {
    List<String> open = new ArrayList<>();
    for (CommandSpec spec : COMMANDS) {
      if (spec.has("no_auth")) {
        open.add(spec.name());
        continue;
      }
      grant("~* &* +@all -" + spec.name());
      assertRefused(
          spec,
          "-(EXECABORT .*)?NOPERM User \\w+ has no permissions to run the '\\Q"
              + spec.name()
              + "\\E' command",
          "User u has no permissions to run the '" + spec.name() + "' command");
    }
    assertEquals(List.of("auth", "hello", "quit", "reset"), open);
  }

  @Test
  void userWithoutTheKey_isRefused_directlyAndFromAScript() throws IOException {
    grant("~other &* +@all");
    for (CommandSpec spec : onKeys()) {
      assertRefused(
          spec, "-NOPERM No permissions to access a key", "No permissions to access a key");
    }
  }

  @Test
  void everyKeyOfACall_isChecked() throws IOException {
    grant("~1 &* +@all");
    for (CommandSpec spec : onKeys()) {
      byte[][] argv =
          Stream.of(callOf(spec)).map(word -> word.getBytes(ISO_8859_1)).toArray(byte[][]::new);
      for (int position : spec.keyPositions(argv).toArray()) {
        String[] words = callOf(spec);
        words[position] = "foreign";
        assertTrue(user.ask(words).startsWith("-NOPERM"), String.join(" ", words));
      }
    }
  }

  @Test
  void userWhoMayOnlyRead_cannotWrite() throws IOException {
    // As in Redis: the first four write only with an option, and a consumer counts as a reader.
    Set<String> reading =
        Set.of("sort", "georadius", "georadiusbymember", "bitfield", "xreadgroup");
    grant("%R~* &* +@all");
    for (CommandSpec spec : onKeys()) {
      if (spec.isWrite() && !reading.contains(spec.name())) {
        assertTrue(user.ask(callOf(spec)).startsWith("-NOPERM"), spec.name());
      }
    }
  }

  /** {@code -@all +@slow} aside, no category grants these, and {@code -@dangerous} leaves them. */
  @Test
  void onlyHarmlessCommands_haveNoCategoryButTheirSpeed() {
    String harmless =
        ".*\\|help|time|acl\\|(cat|genpass|whoami)|memory\\|(stats|doctor|purge|malloc-stats)"
            + "|cluster\\|(slots|shards|nodes|info|myid|myshardid|keyslot|(count|get)keysinslot)"
            + "|ring\\|(nodes|partitions|where|plan|transfers|sync)";
    assertEquals(
        List.of(),
        COMMANDS.stream()
            .filter(spec -> Set.of("fast", "slow").containsAll(spec.aclCategories()))
            .map(CommandSpec::name)
            .filter(name -> !name.matches(harmless))
            .toList(),
        "give these a category with acl(...), or the flag admin");
  }

  @Test
  void changesOfTheRing_areAdminAndDangerous() throws IOException {
    for (String category : List.of("admin", "dangerous")) {
      grant("~* +@all -@" + category);
      for (String change :
          "JOIN n,LEAVE n,REMOVE n,REPLACE a b,WEIGHT n 1,COMMIT,CLEAR,HINTS PAUSE,REPAIR,COMPACT,SCRUB,IMPORT STOP"
              .split(",", -1)) {
        assertTrue(user.ask(("RING " + change).split(" ")).startsWith("-NOPERM"), change);
      }
    }
  }
}
