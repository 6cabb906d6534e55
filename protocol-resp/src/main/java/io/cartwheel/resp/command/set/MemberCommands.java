package io.cartwheel.resp.command.set;

import static io.cartwheel.resp.command.CommandSpec.command;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.CollectionCommand;
import io.cartwheel.resp.command.collection.ElementScan;
import io.cartwheel.resp.command.collection.Listing;
import io.cartwheel.resp.command.collection.RandomElements;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The commands on sets; here are those that add, remove and show members. */
public final class MemberCommands {
  private static final ElementScan.Type TYPE =
      new ElementScan.Type(
          ElementKind.MEMBER,
          Sets::onePage,
          (member, items) -> items.add(Reply.bulk(member.name())));

  private MemberCommands() {}

  public static List<CommandSpec> specs() {
    return Stream.of(writes(), reads(), AlgebraCommands.specs()).flatMap(List::stream).toList();
  }

  private static List<CommandSpec> writes() {
    return List.of(
        CollectionCommand.of(
            command("sadd", -3, "set", "1.0.0")
                .flags("write", "denyoom", "fast")
                .key("RW", "insert")
                .complexity("O(N), N the number of members given")
                .arguments("key member [member ...]"),
            "Adds members to a set, and counts the new ones.",
            argv -> (Action.Overwrite) step -> Reply.integer(addTo(step, 0, afterKey(argv)))),
        CollectionCommand.of(
            command("srem", -3, "set", "1.0.0")
                .flags("write", "fast")
                .key("RW", "delete")
                .complexity("O(N), N the number of members given")
                .arguments("key member [member ...]"),
            "Removes members; the set goes with the last.",
            argv -> step -> Reply.integer(removeAs(KeyEvent.SREM, step, afterKey(argv)))),
        CollectionCommand.of(
            command("spop", -2, "set", "1.0.0")
                .flags("write", "fast")
                .key("RW", "access", "delete")
                .tips("nondeterministic_output")
                .complexity("O(log N) for each member returned")
                .arguments("key [count]"),
            "Removes members at random, and returns them.",
            MemberCommands::pop),
        CollectionCommand.of(
            command("smove", 4, "set", "1.0.0")
                .flags("write", "fast")
                .key("RW", "access", "delete")
                .thenKeys(2, "RW", "insert")
                .arguments("source destination member"),
            "Moves a member to another set.",
            argv -> step -> move(step, argv[3])));
  }

  private static List<CommandSpec> reads() {
    return List.of(
        CollectionCommand.of(
            command("scard", 2, "set", "1.0.0")
                .flags("readonly", "fast")
                .key("RO")
                .arguments("key"),
            "Counts the members of a set.",
            argv -> step -> Reply.integer(members(step, 0).size())),
        CollectionCommand.of(
            command("sismember", 3, "set", "1.0.0")
                .flags("readonly", "fast")
                .key("RO")
                .arguments("key member"),
            "Tells whether a set has a member.",
            argv -> step -> has(members(step, 0), argv[2])),
        CollectionCommand.of(
            command("smismember", -3, "set", "6.2.0")
                .flags("readonly", "fast")
                .key("RO", "access")
                .complexity("O(N), N the number of members given")
                .arguments("key member [member ...]"),
            "Tells which of some members a set has.",
            argv -> step -> hasEach(members(step, 0), afterKey(argv))),
        CollectionCommand.of(
            command("smembers", 2, "set", "1.0.0")
                .flags("readonly")
                .key("RO", "access")
                .tips("nondeterministic_output_order")
                .complexity("O(N), N the number of members")
                .arguments("key"),
            "Returns all members.",
            argv -> MemberCommands::all),
        CollectionCommand.of(
            command("srandmember", -2, "set", "1.0.0")
                .flags("readonly")
                .key("RO", "access")
                .tips("nondeterministic_output")
                .complexity("O(log N) for each member returned")
                .arguments("key [count]"),
            "Returns members at random; with a negative count they may repeat.",
            RandomElements.parser(TYPE)),
        CollectionCommand.of(
            command("sscan", -3, "set", "2.8.0")
                .flags("readonly")
                .key("RO", "access")
                .tips("nondeterministic_output")
                .complexity("O(log N) for each call, O(N) for all")
                .arguments("key cursor [MATCH pattern] [COUNT count]"),
            "Returns some members and a cursor for more, which any node takes.",
            ElementScan.parser(TYPE)));
  }

  private static Elements members(Step step, int key) throws ReplyException {
    return step.elements(key, ElementKind.MEMBER);
  }

  private static long addTo(Step step, int key, List<byte[]> names) throws ReplyException {
    members(step, key);
    long added = Sets.add(step.key(key), names, step.limits());
    if (added > 0) {
      step.tell(key, KeyEvent.SADD);
    }
    return added;
  }

  private static long removeAs(KeyEvent event, Step step, List<byte[]> names)
      throws ReplyException {
    Elements members = members(step, 0);
    long before = members.size();
    members.expect(names);
    names.forEach(members::remove);
    if (members.size() < before) {
      step.tell(0, event);
    }
    return before - members.size();
  }

  private static Action pop(byte[][] argv) throws ReplyException {
    if (argv.length == 2) {
      return step -> take(step, 1).stream().findAny().map(Reply::bulk).orElse(Reply.NULL);
    }
    if (argv.length > 3) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    long count = RedisNumbers.parseLong(argv[2]).orElse(-1);
    if (count < 0) {
      throw new ReplyException(Reply.err("value is out of range, must be positive"));
    }
    return step -> {
      List<byte[]> taken = take(step, Math.min(count, slice(step)));
      long size = members(step, 0).size();
      // A part of a set comes in random order; all of it, as SMEMBERS shows it.
      Reply reply =
          size == 0
              ? Sets.reply(taken, step.limits())
              : new Reply.Set(taken.stream().map(Reply::bulk).toList());
      long left = Math.min(count - taken.size(), size);
      return left == 0
          ? reply
          : step.goOn(
              reply, new byte[][] {argv[0], argv[1], Long.toString(left).getBytes(ISO_8859_1)});
    };
  }

  /** How many members of the usual length a step takes. */
  private static long slice(Step step) throws ReplyException {
    Ranking members = members(step, 0).byName();
    long usualBytes = 1 + members.keyBytes(0, members.size()) / Math.max(1, members.size());
    return Math.min(step.slice(), Math.max(1, step.sliceBytes() / usualBytes));
  }

  private static List<byte[]> take(Step step, long atMost) throws ReplyException {
    Ranking members = members(step, 0).byName();
    List<byte[]> names =
        RandomElements.distinct(step, members, Math.min(atMost, members.size())).stream()
            .map(Element::name)
            .toList();
    removeAs(KeyEvent.SPOP, step, names);
    return names;
  }

  private static Reply move(Step step, byte[] name) throws ReplyException {
    if (members(step, 0).size() == 0) {
      return Reply.ZERO;
    }
    Elements destination = members(step, 1);
    if (step.key(0) == step.key(1)) {
      return has(destination, name);
    }
    if (removeAs(KeyEvent.SREM, step, List.of(name)) == 0) {
      return Reply.ZERO;
    }
    addTo(step, 1, List.of(name));
    return Reply.ONE;
  }

  private static Reply has(Elements members, byte[] name) {
    return members.get(name) == null ? Reply.ZERO : Reply.ONE;
  }

  private static Reply hasEach(Elements members, List<byte[]> names) {
    BitSet present = members.present(names);
    return new Reply.Array(
        IntStream.range(0, names.size())
            .mapToObj(i -> present.get(i) ? Reply.ONE : Reply.ZERO)
            .toList());
  }

  private static Reply all(Step step) throws ReplyException {
    Ranking members = members(step, 0).byName();
    List<Element> ascending = Sets.compact(step.key(0));
    return ascending == null
        ? step.list(
            new Listing(members, 0, members.size(), false, Listing.Shape.SET, 1, TYPE.show()))
        : new Reply.Set(ascending.stream().map(member -> Reply.bulk(member.name())).toList());
  }

  private static List<byte[]> afterKey(byte[][] argv) {
    return Arrays.asList(argv).subList(2, argv.length);
  }
}
