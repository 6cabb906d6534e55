package io.cartwheel.resp.command.hash;

import static io.cartwheel.resp.command.CommandSpec.command;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.cluster.version.Token;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.argument.Tokens;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.CollectionCommand;
import io.cartwheel.resp.command.collection.ElementScan;
import io.cartwheel.resp.command.collection.Listing;
import io.cartwheel.resp.command.collection.RandomElements;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The commands that show fields and values. */
final class HashReads {
  private static final BiConsumer<Element, List<Reply>> NAME =
      (field, items) -> items.add(Reply.bulk(field.name()));
  private static final BiConsumer<Element, List<Reply>> VALUE =
      (field, items) -> items.add(Reply.bulk(field.value()));
  private static final ElementScan.Type TYPE =
      new ElementScan.Type(ElementKind.FIELD, Hashes::compact, NAME.andThen(VALUE));

  private HashReads() {}

  static List<CommandSpec> specs() {
    return List.of(
        CollectionCommand.of(
            command("hget", -3, "hash", "2.0.0")
                .flags("readonly", "fast")
                .key("RO", "access")
                .arguments("key field [CONTEXT]"),
            "Returns the value of a field; with CONTEXT, a token and all its concurrent values.",
            HashReads::get),
        CollectionCommand.of(
            command("hmget", -3, "hash", "2.0.0")
                .flags("readonly", "fast")
                .key("RO", "access")
                .complexity("O(N), N the number of fields given")
                .arguments("key field [field ...]"),
            "Returns the values of fields.",
            argv -> step -> getEach(step, Arrays.asList(argv).subList(2, argv.length))),
        CollectionCommand.of(
            command("hexists", 3, "hash", "2.0.0")
                .flags("readonly", "fast")
                .key("RO")
                .arguments("key field"),
            "Tells whether a field exists.",
            argv -> ofField(argv[2], Reply.ZERO, field -> Reply.ONE)),
        CollectionCommand.of(
            command("hstrlen", 3, "hash", "3.2.0")
                .flags("readonly", "fast")
                .key("RO")
                .arguments("key field"),
            "Counts the bytes of a field's value.",
            argv -> ofField(argv[2], Reply.ZERO, field -> Reply.integer(field.valueBytes()))),
        CollectionCommand.of(
            command("hlen", 2, "hash", "2.0.0")
                .flags("readonly", "fast")
                .key("RO")
                .arguments("key"),
            "Counts the fields of a hash.",
            argv -> step -> Reply.integer(Hashes.fields(step).size())),
        listing("hgetall", "Returns all fields and values.", Listing.Shape.MAP, TYPE.show()),
        listing("hkeys", "Returns all fields.", Listing.Shape.ARRAY, NAME),
        listing("hvals", "Returns all values.", Listing.Shape.ARRAY, VALUE),
        CollectionCommand.of(
            command("hrandfield", -2, "hash", "6.2.0")
                .flags("readonly")
                .key("RO", "access")
                .tips("nondeterministic_output")
                .complexity("O(log N) for each field returned")
                .arguments("key [count [WITHVALUES]]"),
            "Returns fields at random; with a negative count they may repeat.",
            RandomElements.parser(TYPE, "WITHVALUES", field -> Reply.bulk(field.value()))),
        CollectionCommand.of(
            command("hscan", -3, "hash", "2.8.0")
                .flags("readonly")
                .key("RO", "access")
                .tips("nondeterministic_output")
                .complexity("O(log N) for each call, O(N) for all")
                .arguments("key cursor [MATCH pattern] [COUNT count] [NOVALUES]"),
            "Returns some fields and a cursor for more, which any node takes.",
            ElementScan.parser(TYPE)));
  }

  private static CommandSpec listing(
      String name, String summary, Listing.Shape shape, BiConsumer<Element, List<Reply>> show) {
    return CollectionCommand.of(
        command(name, 2, "hash", "2.0.0")
            .flags("readonly")
            .key("RO", "access")
            .tips("nondeterministic_output_order")
            .complexity("O(N), N the number of fields")
            .arguments("key"),
        summary,
        argv -> step -> all(step, shape, show));
  }

  private static Action get(byte[][] argv) throws ReplyException {
    if (argv.length == 3) {
      return ofField(argv[2], Reply.NULL, field -> Reply.bulk(field.value()));
    }
    if (argv.length > 4 || !Args.is(argv[3], "CONTEXT")) {
      throw new ReplyException(Arguments.wrongArity("hget"));
    }
    return step -> tokenAndValues(Hashes.fields(step), Tokens.subject(step.key(0).key()), argv[2]);
  }

  private static Reply tokenAndValues(Elements fields, byte[] key, byte[] name) {
    // It is not the key's token: SET and DELEX must refuse it.
    byte[] stored = ElementKind.FIELD.stored(name);
    byte[] subject = ByteBuffer.allocate(key.length + stored.length).put(key).put(stored).array();
    List<Reply> items = new ArrayList<>();
    items.add(Reply.bulk(Token.encode(subject, fields.versions(name).context())));
    fields.siblings(name).forEach(sibling -> VALUE.accept(sibling, items));
    return new Reply.Array(items);
  }

  private static Action ofField(byte[] name, Reply ifAbsent, Function<Element, Reply> view) {
    return step -> {
      Element field = Hashes.fields(step).get(name);
      return field == null ? ifAbsent : view.apply(field);
    };
  }

  private static Reply getEach(Step step, List<byte[]> names) throws ReplyException {
    Elements fields = Hashes.fields(step);
    fields.expect(names);
    return new Reply.Array(
        names.stream().map(name -> Hashes.shown(step, fields.get(name))).toList());
  }

  private static Reply all(Step step, Listing.Shape shape, BiConsumer<Element, List<Reply>> show)
      throws ReplyException {
    Ranking fields = Hashes.fields(step).byName();
    List<Element> inOrder = Hashes.compact(step.key(0));
    if (inOrder == null) {
      int repliesEach = shape == Listing.Shape.MAP ? 2 : 1;
      return step.list(new Listing(fields, 0, fields.size(), false, shape, repliesEach, show));
    }
    List<Reply> items = new ArrayList<>();
    inOrder.forEach(field -> show.accept(field, items));
    return shape.of(items);
  }
}
