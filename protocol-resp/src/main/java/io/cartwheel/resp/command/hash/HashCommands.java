package io.cartwheel.resp.command.hash;

import static io.cartwheel.resp.command.CommandSpec.command;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.CollectionCommand;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.strings.ExtendedFloat;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands on hashes; here are those that set, count up and delete fields. */
public final class HashCommands {
  private HashCommands() {}

  public static List<CommandSpec> specs() {
    return Stream.of(writes(), HashReads.specs(), FieldExpiryCommands.specs())
        .flatMap(List::stream)
        .toList();
  }

  private static List<CommandSpec> writes() {
    return List.of(
        CollectionCommand.of(
            command("hset", -4, "hash", "2.0.0")
                .flags("write", "denyoom", "fast")
                .key("RW", "update")
                .complexity("O(N), N the number of fields given")
                .arguments("key field value [field value ...]"),
            "Sets fields of a hash, and counts the new ones.",
            argv -> set("hset", argv, Reply::integer)),
        CollectionCommand.of(
            command("hmset", -4, "hash", "2.0.0")
                .flags("write", "denyoom", "fast")
                .key("RW", "update")
                .complexity("O(N), N the number of fields given")
                .arguments("key field value [field value ...]"),
            "Sets fields of a hash.",
            argv -> set("hmset", argv, added -> Reply.OK)),
        CollectionCommand.of(
            command("hsetnx", 4, "hash", "2.0.0")
                .flags("write", "denyoom", "fast")
                .key("RW", "insert")
                .arguments("key field value"),
            "Sets a field unless it exists.",
            argv -> step -> setIfAbsent(step, new Element(argv[2], argv[3]))),
        CollectionCommand.of(
            command("hdel", -3, "hash", "2.0.0")
                .flags("write", "fast")
                .key("RW", "delete")
                .complexity("O(N), N the number of fields given")
                .arguments("key field [field ...]"),
            "Deletes fields; the hash goes with the last.",
            argv -> step -> Reply.integer(remove(step, afterKey(argv), field -> {}))),
        CollectionCommand.of(
            command("hgetdel", -5, "hash", "8.0.0")
                .flags("write", "fast")
                .key("RW", "access", "delete")
                .complexity("O(N), N the number of fields given")
                .arguments("key FIELDS numfields field [field ...]"),
            "Deletes fields, and returns their values.",
            argv -> step -> getAndDelete(step, argv)),
        CollectionCommand.of(
            command("hincrby", 4, "hash", "2.0.0")
                .flags("write", "denyoom", "fast")
                .key("RW", "access", "update")
                .arguments("key field increment"),
            "Adds an integer to a field.",
            HashCommands::increment),
        CollectionCommand.of(
            command("hincrbyfloat", 4, "hash", "2.6.0")
                .flags("write", "denyoom", "fast")
                .key("RW", "access", "update")
                .arguments("key field increment"),
            "Adds a decimal number to a field.",
            HashCommands::incrementFloat));
  }

  private static Action set(String name, byte[][] argv, LongFunction<Reply> reply)
      throws ReplyException {
    if (argv.length % 2 != 0) {
      throw new ReplyException(Arguments.wrongArity(name));
    }
    return (Action.Overwrite)
        step -> {
          Hashes.fields(step);
          long added = Hashes.add(step.key(0), Hashes.pairs(afterKey(argv)), step.limits());
          step.tell(0, KeyEvent.HSET);
          return reply.apply(added);
        };
  }

  private static Reply setIfAbsent(Step step, Element field) throws ReplyException {
    if (Hashes.fields(step).get(field.name()) != null) {
      return Reply.ZERO;
    }
    Hashes.add(step.key(0), List.of(field), step.limits());
    step.tell(0, KeyEvent.HSET);
    return Reply.ONE;
  }

  private static Reply getAndDelete(Step step, byte[][] argv) throws ReplyException {
    Hashes.fields(step);
    List<Reply> values = new ArrayList<>();
    remove(step, FieldOptions.names(argv), field -> values.add(Hashes.shown(step, field)));
    return new Reply.Array(values);
  }

  private static long remove(Step step, List<byte[]> names, Consumer<@Nullable Element> removed)
      throws ReplyException {
    Elements fields = Hashes.fields(step);
    long before = fields.size();
    fields.expectRemovals(names);
    names.forEach(name -> removed.accept(Hashes.remove(step.key(0), name)));
    if (fields.size() < before) {
      step.tell(0, KeyEvent.HDEL);
    }
    return before - fields.size();
  }

  private static Action increment(byte[][] argv) throws ReplyException {
    long delta = Arguments.integer(argv[3]);
    return step -> {
      Element field = orZero(step, argv[2]);
      OptionalLong before = RedisNumbers.parseLong(field.value());
      if (before.isEmpty()) {
        return Reply.err("hash value is not an integer");
      }
      long sum = before.getAsLong() + delta;
      if ((sum < before.getAsLong()) != (delta < 0)) {
        return Reply.err("increment or decrement would overflow");
      }
      store(step, field, Long.toString(sum).getBytes(ISO_8859_1), KeyEvent.HINCRBY);
      return Reply.integer(sum);
    };
  }

  private static Action incrementFloat(byte[][] argv) throws ReplyException {
    ExtendedFloat delta = ExtendedFloat.parse(argv[3]);
    if (delta == null) {
      throw new ReplyException(Reply.err("value is not a valid float"));
    }
    if (!delta.isFinite()) {
      throw new ReplyException(Reply.err("value is NaN or Infinity"));
    }
    return step -> {
      Element field = orZero(step, argv[2]);
      ExtendedFloat before = ExtendedFloat.parse(field.value());
      if (before == null) {
        return Reply.err("hash value is not a float");
      }
      ExtendedFloat sum = before.plus(delta);
      if (!sum.isFinite()) {
        return Reply.err("increment would produce NaN or Infinity");
      }
      byte[] digits = sum.toBytes();
      store(step, field, digits, KeyEvent.HINCRBYFLOAT);
      return Reply.bulk(digits);
    };
  }

  private static Element orZero(Step step, byte[] name) throws ReplyException {
    Element field = Hashes.fields(step).get(name);
    return field != null ? field : new Element(name, new byte[] {'0'});
  }

  private static void store(Step step, Element field, byte[] sum, KeyEvent event) {
    Hashes.increment(
        step.key(0), new Element(field.name(), sum, field.expiryMillis()), step.limits());
    step.tell(0, event);
  }

  private static List<byte[]> afterKey(byte[][] argv) {
    return Arrays.asList(argv).subList(2, argv.length);
  }
}
