package io.cartwheel.conformance.differential;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Redis's own tests, unpacked from its source archive, and run by its own {@code runtest}. */
final class RedisUnits {
  /** Where {@code deploy/bin/test --only compatibility} puts it. */
  static final Path ARCHIVE = LocalCluster.CHECKOUT.resolve(".cartwheel/redis_7.0.15.orig.tar.gz");

  private static final String OPTIONS = "--host 127.0.0.1 --durable --timeout 900";

  /**
   * Redis's tags for tests that use DEBUG, read the stream that it sends to its replicas, set
   * maxmemory, or need a standalone server or a replica.
   */
  private static final String DENIED_TAGS =
      "-needs:debug -needs:repl -needs:config-maxmemory -cluster:skip -masterauth";

  /** The first line of each block on users that needs no server of its own, around its tag. */
  private static final Pattern BLOCK_ON_USERS =
      Pattern.compile("(?m)^(start_server \\{tags \\{\"\\w+) external:skip(\".*)$");

  private final Path directory;

  /**
   * What became of a unit.
   *
   * @param failed the names of the tests
   * @param different how many were skipped as intended differences
   * @param leftOut how many tests, or blocks of tests, were not run because of their tags
   */
  record Outcome(List<String> failed, int passed, int different, int leftOut) {}

  /** Unpacks into an empty directory, which the caller removes. */
  RedisUnits(Path directory) throws IOException, InterruptedException {
    this.directory = directory;
    ProcessBuilder tar =
        new ProcessBuilder("tar", "xzf", ARCHIVE.toString(), "--strip-components=1");
    Path log = directory.resolve("tar.log");
    assertEquals(0, await(tar, log), Files.readString(log));
    Files.writeString(
        directory.resolve("tests/support/redis.tcl"),
        resource("redis-units-prelude.tcl"),
        StandardOpenOption.APPEND);
    for (String unit : List.of("acl", "acl-v2", "auth")) {
      allowExternalServer(directory.resolve("tests/unit/" + unit + ".tcl"));
    }
    for (String file :
        List.of("support/test", "unit/acl", "unit/acl-v2", "unit/type/stream-cgroups")) {
      expectRedis74(directory.resolve("tests/" + file + ".tcl"));
    }
  }

  private static void expectRedis74(Path file) throws IOException {
    String text = Files.readString(file, ISO_8859_1);
    for (String update : Script.lines("redis-units-updates.txt")) {
      String[] sides = update.split(" => ", 2);
      text = text.replaceAll(sides[0], sides[1]);
    }
    Files.writeString(file, text, ISO_8859_1);
  }

  /**
   * An external server gets its {@code requirepass} from a client that is already connected. RESET
   * makes that client a stranger, as it is to a server that starts with the password. For MIGRATE,
   * see the list of differences.
   */
  private static void allowExternalServer(Path unit) throws IOException {
    String text =
        BLOCK_ON_USERS
            .matcher(Files.readString(unit, ISO_8859_1))
            .replaceAll(block -> block.group(2).contains("requirepass") ? "$1$2\nr reset" : "$1$2");
    Files.writeString(unit, text.replaceAll(".*ACL DRYRUN \\S+ MIGRATE .*", ""), ISO_8859_1);
  }

  /**
   * Runs one of {@code tests/unit}, mostly in database 9. It deletes all keys and changes settings.
   *
   * @throws AssertionError if the unit does not come to its end
   */
  Outcome run(String unit, int port, int seed, Path log) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("sh", "runtest", "--single", "unit/" + unit));
    command.addAll(List.of("--port", Integer.toString(port), "--tags", DENIED_TAGS));
    command.addAll(List.of(OPTIONS.split(" ")));
    // Skipped, not forgiven: a test that fails leaves blocked clients to the next ones.
    resource("redis-units-differences.txt")
        .lines()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .forEach(name -> command.addAll(List.of("--skiptest", name)));
    ProcessBuilder runtest = new ProcessBuilder(command);
    runtest.environment().putAll(Map.of("TERM", "dumb", "SEED", Integer.toString(seed)));
    await(runtest, log);

    String output = Files.readString(log, ISO_8859_1);
    assertTrue(output.contains("[1/1 done]"), "the unit was broken off; see " + log);
    return new Outcome(

        // An error between two tests has no name, and counts under its message.
        find("^\\[err\\]: (.*?)(?: in tests/\\S+)?$", output),
        find("^\\[ok\\]: (.*)$", output).size(),
        find("^\\[skip\\]: (.*)$", output).size(),
        find("^\\[ignore\\]: (.*)$", output).size());
  }

  private static String resource(String name) throws IOException {
    try (InputStream in = RedisUnits.class.getResourceAsStream(name)) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private static List<String> find(String line, String output) {
    return Pattern.compile(line, Pattern.MULTILINE)
        .matcher(output)
        .results()
        .map(match -> match.group(1).strip())
        .toList();
  }

  private int await(ProcessBuilder command, Path log) throws IOException, InterruptedException {
    Process process =
        command
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      return process.waitFor();
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
