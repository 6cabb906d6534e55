package io.cartwheel.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.command.ring.RingCommands;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The flags, messages and exit codes that scripts rely on. */
class CliTest {
  private final List<String> started = new ArrayList<>();

  private record Ended(int code, String out, String err) {}

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          server --frob           | option '--frob'; allowed: --config FILE, -Dkey=value, --check, --check-start, --help
          server --frob --help    | option '--frob'; allowed: --config FILE, -Dkey=value, --check, --check-start, --help
          server --conf x         | option '--conf'; did you mean '--config'?
          doctor --jsno           | option '--jsno'; did you mean '--json'?
          docter                  | unknown command 'docter'; did you mean 'doctor'?
          --verison               | unknown command '--verison'; did you mean '--version'?
          ring stauts             | ring: unknown action; did you mean 'status'?
          backup lsit d           | backup: unknown action; did you mean 'list'?
          backup secret d         | backup: unknown action; allowed: create, list, verify, prune, point, points, drop-points
          config ste a b          | config: did you mean 'set'?
          import verfy            | import: no such file or action; did you mean 'verify'?
          rotate pasword d        | rotate: what is to change? did you mean 'password'?
          config get fsync        | fsync is a setting of each keyspace; run cartwheel ring keyspace list
          config set fsync always | fsync is a setting of each keyspace; run cartwheel ring keyspace set default fsync VALUE, or give a prefix in place of default
          server --pass=secret    | option '--pass'; allowed: --config FILE, -Dkey=value, --check, --check-start, --help
          server -psecret         | option '-p'; allowed: --config FILE, -Dkey=value, --check, --check-start, --help
          server -host            | option '-h'; allowed: --config FILE, -Dkey=value, --check, --check-start, --help
          server -Dpass secret    | an argument belongs to no option; allowed: --config FILE, -Dkey=value, --check, --check-start, --help
          server --config         | option --config has no value
          local --frob            | option '--frob'; allowed: --recommended, --nodes N, --port PORT, --dir DIR, --standalone, --sentinel, --tls, --consistency LEVEL, --fsync MODE, --sites N, --gateway PORT, --help
          local --nodes           | option --nodes has no value
          local --nodes 0         | option --nodes is '0'; allowed: a whole number from 1 to 9
          local --nodes -1        | option --nodes is '-1'; allowed: a whole number from 1 to 9
          local --port 0x10       | option --port is '0x10'; allowed: a whole number from 1 to 65535
          local --port 55534      | option --port is '55534'; allowed: up to 55533, because each node also uses its port + 10000
          local --consistency x   | option --consistency must be one of: eventual, transactional, linearizable
          ring                    | ring: no word given; allowed: status, nodes, partitions, where KEY, help
          ring -a secret nodes    | option '-a'; allowed: --url URL, --host HOST, --port PORT, --user NAME, --tls, --cacert FILE, --cert FILE, --key FILE, --json, --wait, --help
          ring -1 nodes           | option '-1'; allowed: --url URL, --host HOST, --port PORT, --user NAME, --tls, --cacert FILE, --cert FILE, --key FILE, --json, --wait, --help
          ring --host u:secret@h  | option --host has a user or password; allowed: a password in REDISCLI_AUTH
          import                  | import: no source given; allowed: a file, a directory, redis://host:port, status, stop, resume, verify [URL]
          import u:secret@h       | import: no such file; a URL begins with redis://
          import redis://:secret@ | the URL is malformed; allowed: redis://[user:password@]host[:port][/db], or rediss:// for TLS
          import a.rdb --once     | option --once does not apply to the import of a file
          import a --on-conflict x | option --on-conflict is 'x'; allowed: keep, replace
          export a.rdb --follow   | option --follow does not apply to the export to a file
          ring oktostop -h        | option --host has no value
          backup create d -h -p 1 | option --host is '-p'; allowed: a host name or an IP address
          local -h 127.0.0.1      | local takes no host; -h alone prints its help
          doctor -psecret         | option '-p'; allowed: --url URL, --host HOST, --port PORT, --user NAME, --tls, --cacert FILE, --cert FILE, --key FILE, --json, --help
          doctor -u redis://:secret@127.0.0.1/1 | option --url names a database, but stands for the whole cluster
          ring --port u:secret@1  | option --port has a user or password; allowed: a password in REDISCLI_AUTH
          """)
  void wrongUsage_isOneLineWithoutPasswords(String words, String message) throws Exception {
    assertEquals(new Ended(2, "", "cartwheel: " + message + "\n"), run(words.split(" ")));
  }

  @Test
  void unknownCommand_listsTheVisibleOnes() throws Exception {
    Ended ended = run("frob");
    assertEquals(2, ended.code);
    assertTrue(
        ended.err.startsWith(
            "cartwheel: unknown command 'frob'; allowed: server, gateway, local, "));
    assertFalse(ended.err.contains("man-page"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--help",
        "-h",
        "help",
        "help ring",
        "server -h",
        "ring -h",
        "-h ring",
        "backup create -h",
        "ring nodes --help",
        "local --help --frob"
      })
  void help_goesToStandardOutput(String words) throws Exception {
    Ended ended = run(words.split(" "));
    assertEquals(0, ended.code);
    assertTrue(ended.out.startsWith("usage: cartwheel"), ended.out);
    assertEquals(List.of(), started);
  }

  @Test
  void everyCommand_hasItsOwnHelp_withExamplesThatParse() throws Exception {
    List<String> commands =
        Pattern.compile("(?m)^  ([a-z]+)  ")
            .matcher(run("--help").out)
            .results()
            .map(m -> m.group(1))
            .toList();
    assertTrue(commands.containsAll(List.of("server", "ring", "completion")), commands::toString);
    for (String command : commands) {
      assertHelpOf(command);
      for (HelpTopics.Topic action : new HelpTopics().actionsOf(command)) {
        String help = assertHelpOf(command + " " + action.action());
        action.options().forEach(option -> assertTrue(help.contains("  " + option), help));
      }
    }
    assertEquals(List.of(), started);
  }

  private String assertHelpOf(String words) throws Exception {
    Ended help = run((words + " --help").split(" "));
    assertEquals(new Ended(0, run(("help " + words).split(" ")).out, ""), help);
    assertTrue(help.out.matches("(?s)usage: (sudo )?cartwheel " + words + "\\b.*"), help.out);
    String examples = help.out.split("\nexamples:\n", 2)[1].split("\n\n", 2)[0];
    for (String example : examples.lines().toList()) {
      assertTrue(example.contains("cartwheel " + words), example);
      // The parser refuses a wrong option before it prints the help.
      String typed = example.replaceAll("^.*?cartwheel |[')]", "") + " --help";
      assertEquals(0, run(typed.split(" ")).code, example);
    }
    return help.out;
  }

  @Test
  void everySubcommandOfRing_isAnActionWithHelp() {
    Set<String> actions = new TreeSet<>(Set.of("status"));
    RingCommands.specs()
        .getFirst()
        .subcommands()
        .forEach(one -> actions.add(one.name().replace("ring|", "")));

    assertEquals(List.copyOf(actions), RingWords.all());
    assertEquals(
        List.copyOf(actions),
        new HelpTopics()
            .actionsOf("ring").stream().map(HelpTopics.Topic::action).sorted().toList());
  }

  @Test
  void noArguments_isWrongUsage() throws Exception {
    assertEquals(new Ended(2, "", run("--help").out), run());
  }

  @Test
  void version_namesTheCommit() throws Exception {
    String out = run("--version").out;
    assertTrue(
        out.matches("cartwheel \\d\\S+ \\(commit ([0-9a-f]{12,}(-dirty)?|unknown)\\)\n"), out);
  }

  /** The second form is not plain, and goes through picocli. */
  @ParameterizedTest
  @ValueSource(strings = {"server --config", "server --config -h --config"})
  void server_getsItsArgumentsAsTyped(String start, @TempDir Path directory) throws Exception {
    String file = "@" + Files.writeString(directory.resolve("arguments"), "--help");
    List<String> overrides =
        List.of("keyspaces.\"a:\".n=1", "requirepass=${x} -h,'y'=z", "a=", "a=");
    List<String> words = new ArrayList<>(List.of(start.split(" ")));
    words.add(file);
    overrides.forEach(override -> words.add("-D" + override));

    assertEquals(new Ended(0, "", ""), run(words.toArray(String[]::new)));
    assertEquals(List.of(file + " " + overrides), started);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ring -h 127.0.0.1 -p PORT nodes        | RING nodes
          -h 127.0.0.1 -p PORT --json ring nodes | RING nodes
          ring oktostop --wait -p PORT           | RING oktostop
          ring status -u redis://127.0.0.1:PORT  | RING NODES
          ring where --json -p PORT              | RING where --json
          ring explain -p -f -p PORT             | RING explain -p -f
          ring -p PORT where --                  | RING where --
          ring -p PORT -- where --help           | RING where --help
          ring keyspace set -h n 1 -p PORT       | RING keyspace set -h n 1
          ring -p PORT -- join --json -h         | RING join --json -h
          """)
  void options_standAnywhere_andKeysStayKeys(String words, String command) throws Exception {
    assertEquals(
        new Ended(1, "", "cartwheel: the node answers: ERR no\n"),
        runAgainstRefusal(words, command, "ERR no"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          backup create unused -p PORT   | PING         | NOAUTH
          export unused.rdb -p PORT      | PING         | NOAUTH
          --user ring doctor -p PORT     | 'AUTH ring ' | WRONGPASS
          import status --user u -p PORT | 'AUTH u '    | WRONGPASS
          """)
  void missingPassword_namesItsVariable(String words, String command, String error)
      throws Exception {
    Ended ended = runAgainstRefusal(words, command, error);
    assertEquals(1, ended.code);
    assertTrue(ended.err.contains("no password was given; set REDISCLI_AUTH"), ended.err);
  }

  @Test
  void waitForASafeStop_failsIfNoWaitingCanHelp() throws Exception {
    String error =
        "UNSAFE keyspace a has no second copy; the quorums of keyspace b need every node";
    assertEquals(
        new Ended(1, "", "cartwheel: the node answers: " + error + "\n"),
        runAgainstRefusal("ring oktostop --wait -p PORT", "RING oktostop", error));
  }

  /** Runs a tool against a node that expects one command, and answers it with an error. */
  private Ended runAgainstRefusal(String words, String command, String error) throws Exception {
    String[] expected = command.split(" ", -1);
    StringBuilder request = new StringBuilder("*" + expected.length + "\r\n");
    for (String word : expected) {
      request.append("$" + word.length() + "\r\n" + word + "\r\n");
    }
    try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CompletableFuture<String> received = answerOnce(node, request.length(), "-" + error + "\r\n");
      Ended ended = run(words.replace("PORT", "" + node.getLocalPort()).split(" "));
      assertTrue(ended.err.contains(error), ended.err);
      assertEquals(request.toString(), received.get());
      return ended;
    }
  }

  @Test
  void ring_atAPortOfAnotherProtocol_saysSo() throws Exception {
    try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      answerOnce(node, "*2\r\n$4\r\nRING\r\n$1\r\nx\r\n".length(), "HTTP/1.1 400\r\n");

      Ended ended = run("ring", "--port", "" + node.getLocalPort(), "x");

      assertEquals(1, ended.code);
      assertTrue(ended.err.contains("not in the Redis protocol"), ended.err);
    }
  }

  @Test
  void manPageAndCompletion_coverTheOptionsOfAllCommands() throws Exception {
    String page = run("man-page").out.replace("\\", "");
    String script = run("completion").out;
    for (String option : List.of("--config", "--nodes", "--json")) {
      assertTrue(page.contains(option) && script.contains(option), option);
    }
  }

  private static CompletableFuture<String> answerOnce(ServerSocket node, int bytes, String reply) {
    return CompletableFuture.supplyAsync(() -> {
      try (Socket client = node.accept()) {
        byte[] request = client.getInputStream().readNBytes(bytes);
        client.getOutputStream().write(reply.getBytes(UTF_8));
        return new String(request, UTF_8);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }

  @Test
  void serverCheck_printsWarnings_andStartsNothing() throws Exception {
    assertEquals(
        new Ended(0, "The settings are valid.\n", "warning: about a.conf\n"),
        run("server", "--config", "a.conf", "--check"));
    assertEquals(List.of(), started);
  }

  private Ended run(String... words) throws Exception {
    PrintStream stdout = System.out;
    PrintStream stderr = System.err;
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    System.setOut(new PrintStream(out, true, UTF_8));
    System.setErr(new PrintStream(err, true, UTF_8));
    try {
      Cli cli =
          new Cli(
              CliTest.class,
              new Cli.NodeActions(
                  (file, overrides) -> started.add(file + " " + overrides),
                  (file, overrides, isStopped) -> List.of("about " + file),
                  (file, overrides, mode, isDryRun) -> Salvager.Result.NOTHING),
              settings -> () -> {},
              Set::of);
      return new Ended(cli.run(words), out.toString(UTF_8), err.toString(UTF_8));
    } finally {
      System.setOut(stdout);
      System.setErr(stderr);
    }
  }
}
