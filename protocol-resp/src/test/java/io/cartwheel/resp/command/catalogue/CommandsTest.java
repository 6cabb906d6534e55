package io.cartwheel.resp.command.catalogue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.fake.Console;
import io.cartwheel.resp.fake.RealRedis;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.protocol.ReplyReader;
import io.cartwheel.resp.protocol.RespEncoder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandsTest {
  /** Not Redis's. */
  private static final Set<String> OURS = Set.of("importer", "restorer", "ring", "snapshot", "txn");

  /** From later versions of Redis, or from Valkey. */
  private static final Set<String> NEWER =
      Set.of(
          "client|capa",
          "increx",
          "delex",
          "delifeq",
          "digest",
          "hgetdel",
          "hgetex",
          "hsetex",
          "msetex",
          "xackdel",
          "xdelex");

  /** PFCOUNT stores nothing here, and the flags of BITFIELD do not vary. */
  private static final Set<String> OTHER_KEY_FLAGS = Set.of("pfcount", "bitfield");

  /** Refused in MULTI here, so that a Sentinel cannot start an import. */
  private static final Set<String> NOT_IN_MULTI = Set.of("replicaof", "slaveof");

  /** They take options here. */
  private static final Set<String> OTHER_ARITY = Set.of("get", "hget");

  @Test
  void everyCommand_hasDocsAndAHandler() {
    for (CommandSpec spec : all()) {
      assertTrue(spec.docs().summary().length() > 10, spec.name());
      assertTrue(
          spec.docs().complexity().startsWith("O(") || !spec.subcommands().isEmpty(), spec.name());
      assertTrue(spec.handler() != null || !spec.subcommands().isEmpty(), spec.name());
    }
  }

  @Test
  void everyCommandOfRedis_isDescribedAsThere(@TempDir Path directory) throws IOException {
    List<String> ours = new ArrayList<>();
    List<String> theirs = new ArrayList<>();
    try (RealRedis redis = RealRedis.start(directory)) {
      redis.run("HELLO", "3");
      for (CommandSpec spec : all()) {
        if (OURS.contains(spec.name().split("\\|", -1)[0]) || isRefused(spec)) {
          continue;
        }
        String raw = redis.run("COMMAND", "INFO", spec.name());
        Reply info = items(ReplyReader.read(raw.getBytes(ISO_8859_1))).get(0);
        if (info instanceof Reply.Null || info instanceof Reply.NullArray) {
          assertTrue(
              NEWER.contains(spec.name()) || spec.name().matches("(json|bf)\\..*"),
              "not of Redis: " + spec.name());
        } else {
          theirs.add(theirs(items(info), spec));
          ours.add(ours(spec));
        }
      }
    }
    assertEquals(
        theirs.stream().filter(line -> !ours.contains(line)).toList(),
        ours.stream().filter(line -> !theirs.contains(line)).toList());
  }

  @Test
  void keySpecifications_areThoseOfRedis(@TempDir Path directory) throws IOException {
    Console console = new Console(3);
    List<String> differences = new ArrayList<>();
    try (RealRedis redis = RealRedis.start(directory)) {
      redis.run("HELLO", "3");
      for (CommandSpec spec : all()) {
        String info = redis.run("COMMAND", "INFO", spec.name());
        if (!info.equals("*1\r\n_\r\n") && !OTHER_KEY_FLAGS.contains(spec.name())) {
          String theirs = keySpecs(info);
          String ours = keySpecs(console.run("COMMAND", "INFO", spec.name()));
          if (!theirs.equals(ours)) {
            differences.add(spec.name() + " has " + ours + ", not " + theirs);
          }
        }
      }
    }
    assertEquals("", String.join("\n", differences));
  }

  @Test
  void getKeysAndFlags_tellsDestinationsFromSources() {
    Console console = new Console();

    assertEquals(
        "*2 *2 $1 d *2 +OW +update *2 $1 s *2 +RO +access ",
        console.line("COMMAND GETKEYSANDFLAGS ZUNIONSTORE d 1 s WEIGHTS 2").replace("\r\n", " "));
    assertEquals(
        "-ERR Invalid arguments specified for command\r\n",
        console.line("COMMAND GETKEYS ZUNION 2 s"));
  }

  /** Those of a reply to COMMAND INFO, without the notes for people. */
  private static String keySpecs(String raw) {
    Reply info = items(ReplyReader.read(raw.getBytes(ISO_8859_1))).get(0);
    List<Reply> parts = new ArrayList<>();
    for (Reply keySpec : items(items(info).get(8))) {
      List<Reply> fields = ((Reply.Map) keySpec).keysAndValues();
      parts.addAll(fields.subList(text(fields.get(0)).equals("notes") ? 2 : 0, fields.size()));
    }
    return new String(RespEncoder.encode(new Reply.Array(parts), 3), ISO_8859_1)
        .replace("\r\n", " ");
  }

  /** Whether the command exists only to be refused with a reason. */
  private static boolean isRefused(CommandSpec spec) {
    return spec.name().startsWith("cluster|") && spec.docs().summary().startsWith("Not supported");
  }

  private static List<CommandSpec> all() {
    List<CommandSpec> all = new ArrayList<>();
    for (CommandSpec spec : Commands.table().all()) {
      all.add(spec);
      all.addAll(spec.subcommands());
    }
    return all;
  }

  private static String ours(CommandSpec spec) {
    return String.join(
        " ",
        spec.name(),
        arity(spec, spec.arity()),
        new TreeSet<>(spec.flags()).toString(),
        spec.firstKey() + "," + spec.lastKey() + "," + spec.keyStep(),
        new TreeSet<>(spec.aclCategories()).toString(),
        new TreeSet<>(spec.tips()).toString());
  }

  private static String theirs(List<Reply> info, CommandSpec spec) {
    Set<String> flags = words(info.get(2));
    if (NOT_IN_MULTI.contains(spec.name())) {
      flags.add("no_multi");
    }
    return String.join(
        " ",
        text(info.get(0)),
        arity(spec, (int) number(info.get(1))),
        flags.toString(),
        number(info.get(3)) + "," + number(info.get(4)) + "," + number(info.get(5)),
        words(info.get(6)).toString().replace("@", ""),
        words(info.get(7)).toString());
  }

  private static String arity(CommandSpec spec, int arity) {
    return OTHER_ARITY.contains(spec.name()) ? "any" : Integer.toString(arity);
  }

  private static long number(Reply reply) {
    return ((Reply.Int) reply).value();
  }

  private static Set<String> words(Reply reply) {
    Set<String> words = new TreeSet<>();
    items(reply).forEach(item -> words.add(text(item)));
    return words;
  }

  private static List<Reply> items(Reply reply) {
    return reply instanceof Reply.Set set ? set.items() : ((Reply.Array) reply).items();
  }

  private static String text(Reply reply) {
    return reply instanceof Reply.Simple simple
        ? simple.text()
        : new String(((Reply.Bulk) reply).bytes(), ISO_8859_1);
  }
}
