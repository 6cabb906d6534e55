package io.cartwheel.resp.command.ring;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.CollectionCommand;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.protocol.Reply;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * RING EXPLAIN: the versions behind what a read shows. A line for the key, and one for each version
 * of it or of an element.
 */
final class ExplainCommand {

  /** The kinds whose names clients choose. */
  private static final List<ElementKind> NAMED =
      List.of(ElementKind.MEMBER, ElementKind.FIELD, ElementKind.SCORE);

  private ExplainCommand() {}

  static CommandSpec spec() {
    return CollectionCommand.of(
        CommandSpec.subcommand("ring", "explain", -3)
            .group("ring")
            .flags("readonly")
            .keys(2, 2, 1, "RO")
            .complexity("O(N), N the number of versions")
            .arguments("key [field]"),
        "Shows the concurrent versions of a key, or of a field or member.",
        ExplainCommand::parse);
  }

  private static Action parse(byte[][] argv) throws ReplyException {
    if (argv.length > 4) {
      throw new ReplyException(Arguments.wrongArity("ring|explain"));
    }
    return step -> {
      Draft key = step.key(0);
      return explain(
          key, argv.length == 3 ? key.original().liveAndHidden() : versions(key, argv[3]));
    };
  }

  private static List<Sibling> versions(Draft key, byte[] name) throws ReplyException {
    for (ElementKind kind : NAMED) {
      if (kind.type() == key.type()) {
        return key.elements(kind).versions(name).siblings();
      }
    }
    if (key.type() != Draft.NONE) {
      throw new ReplyException(KeyUpdate.WRONG_TYPE);
    }
    return List.of();
  }

  private static Reply explain(Draft key, List<Sibling> versions) {
    StringBuilder text = new StringBuilder();
    new Line(text)
        .pair("type", DataTypes.nameOf(key.type()))
        .pair("hidden-types", hiddenTypes(key))
        .pair("versions", versions.size())
        .end();
    for (Sibling version : versions) {
      new Line(text)
          .pair("dot", version.dot())
          .pair("time", Instant.ofEpochMilli(HybridClock.millisOf(version.time())))
          .pair("is", version.form() == Sibling.Form.VALUE ? "value" : "removal")
          .pair("bytes", version.valueBytes())
          .end();
    }
    return new Reply.Verbatim(text.toString());
  }

  /** Of the collections that were written concurrently with the one that is shown. */
  private static String hiddenTypes(Draft key) {
    return Stream.of(ElementKind.values())
        .filter(kind -> kind.type() != key.type() && key.elements(kind).size() > 0)
        .map(kind -> DataTypes.nameOf(kind.type()))
        .distinct()
        .collect(Collectors.joining(","));
  }
}
