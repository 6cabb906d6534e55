package io.cartwheel.resp.command.connection;

import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.KeySpec;
import io.cartwheel.resp.command.connection.ArgumentSyntax.Argument;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** One command as COMMAND INFO and COMMAND DOCS tell it, in Redis's shapes. */
final class CommandDescription {
  /** Flags, categories, key flags: each kind in the order of Redis's own tables. */
  private static final List<String> ORDER =
      List.of(
          "RO",
          "RW",
          "OW",
          "RM",
          "keyspace",
          "read",
          "write",
          "readonly",
          "denyoom",
          "string",
          "admin",
          "noscript",
          "loading",
          "stale",
          "fast",
          "slow",
          "dangerous",
          "connection",
          "no_auth",
          "allow_busy",
          "access",
          "update",
          "insert",
          "delete");

  private CommandDescription() {}

  /** Ten items: name, arity, flags, three of key positions, categories, tips, keys, subcommands. */
  static Reply info(CommandSpec spec) {
    List<Reply> items = new ArrayList<>();
    items.add(Reply.bulk(spec.name()));
    items.add(Reply.integer(spec.arity()));
    items.add(words("", spec.flags()));
    items.add(Reply.integer(spec.firstKey()));
    items.add(Reply.integer(spec.lastKey()));
    items.add(Reply.integer(spec.keyStep()));
    items.add(words("@", spec.aclCategories()));
    items.add(new Reply.Set(spec.tips().stream().map(Reply::bulk).toList()));
    items.add(new Reply.Set(spec.keySpecs().stream().map(CommandDescription::keySpec).toList()));
    items.add(new Reply.Set(spec.subcommands().stream().map(CommandDescription::info).toList()));
    return new Reply.Array(items);
  }

  /** A set of simple strings, in Redis's order. */
  static Reply words(String prefix, Collection<String> words) {
    List<Reply> items = new ArrayList<>();
    words.stream()
        .sorted(Comparator.comparingInt(CommandDescription::rank).thenComparing(w -> w))
        .forEach(word -> items.add(new Reply.Simple(prefix + word)));
    return new Reply.Set(items);
  }

  private static int rank(String word) {
    int rank = ORDER.indexOf(word);
    return rank < 0 ? ORDER.size() : rank;
  }

  private static Reply keySpec(KeySpec keys) {
    Reply begin = typed("unknown");
    Reply find = typed("unknown");
    switch (keys) {
      case KeySpec.Range fixed -> {
        begin = atIndex(fixed.first());
        find =
            range(fixed.last() < 0 ? fixed.last() : fixed.last() - fixed.first(), fixed.step(), 0);
      }
      case KeySpec.Counted counted -> {
        begin = atIndex(counted.at());
        find =
            typed(
                "keynum",
                "keynumidx",
                Reply.ZERO,
                "firstkey",
                Reply.ONE,
                "keystep",
                Reply.integer(counted.step()));
      }
      case KeySpec.AfterKeyword one -> {
        begin = afterKeyword(one.keyword(), one.from());
        find = range(0, 1, 0);
      }
      case KeySpec.HalfAfterKeyword half -> {
        begin = afterKeyword(half.keyword(), half.from());
        find = range(-1, 1, 2);
      }
      case KeySpec.Unknown _ -> {}
    }
    return map("flags", words("", keys.flags()), "begin_search", begin, "find_keys", find);
  }

  private static Reply atIndex(int index) {
    return typed("index", "index", Reply.integer(index));
  }

  private static Reply afterKeyword(String keyword, int from) {
    return typed("keyword", "keyword", Reply.bulk(keyword), "startfrom", Reply.integer(from));
  }

  private static Reply range(int last, int step, int divisor) {
    return typed(
        "range",
        "lastkey",
        Reply.integer(last),
        "keystep",
        Reply.integer(step),
        "limit",
        Reply.integer(divisor));
  }

  private static Reply typed(String type, Object... namesAndValues) {
    return map("type", Reply.bulk(type), "spec", map(namesAndValues));
  }

  /** The documentation of one command: a map. */
  static Reply docs(CommandSpec spec) {
    List<Reply> items = new ArrayList<>();
    CommandSpec.Docs docs = spec.docs();
    put(items, "summary", Reply.bulk(docs.summary()));
    put(items, "since", Reply.bulk(docs.since()));
    put(items, "group", Reply.bulk(docs.group()));
    put(items, "complexity", Reply.bulk(docs.complexity()));
    if (!docs.arguments().isEmpty()) {
      List<Argument> arguments = ArgumentSyntax.parse(docs.arguments());
      put(
          items,
          "arguments",
          arguments(arguments, keySpecIndexes(arguments, spec.keySpecs().size())));
    }
    if (!spec.subcommands().isEmpty()) {
      List<Reply> parts = new ArrayList<>();
      for (CommandSpec part : spec.subcommands()) {
        put(parts, part.name(), docs(part));
      }
      put(items, "subcommands", new Reply.Map(parts));
    }
    return new Reply.Map(items);
  }

  /** The first key has the first specification, and the others have the last ones. */
  private static Map<Argument, Integer> keySpecIndexes(List<Argument> arguments, int specCount) {
    List<Argument> keys = keysAmong(arguments).toList();
    Map<Argument, Integer> indexes = new HashMap<>();
    for (int i = 0; i < keys.size() && specCount > 0; i++) {
      indexes.put(keys.get(i), i == 0 ? 0 : Math.max(0, specCount - keys.size() + i));
    }
    return indexes;
  }

  private static Stream<Argument> keysAmong(List<Argument> arguments) {
    return arguments.stream()
        .flatMap(one -> one.type().equals("key") ? Stream.of(one) : keysAmong(one.parts()));
  }

  private static Reply arguments(List<Argument> arguments, Map<Argument, Integer> keySpecs) {
    return new Reply.Array(arguments.stream().map(one -> argument(one, keySpecs)).toList());
  }

  private static Reply argument(Argument argument, Map<Argument, Integer> keySpecs) {
    List<Reply> items = new ArrayList<>();
    put(items, "name", Reply.bulk(argument.name()));
    put(items, "type", Reply.bulk(argument.type()));
    Integer keySpec = keySpecs.get(argument);
    if (keySpec != null) {
      put(items, "key_spec_index", Reply.integer(keySpec));
    }
    if (argument.token() != null) {
      put(items, "token", Reply.bulk(argument.token()));
    }
    List<String> flags = new ArrayList<>();
    if (argument.optional()) {
      flags.add("optional");
    }
    if (argument.multiple()) {
      flags.add("multiple");
    }
    if (!flags.isEmpty()) {
      put(items, "flags", words("", flags));
    }
    if (!argument.parts().isEmpty()) {
      put(items, "arguments", arguments(argument.parts(), keySpecs));
    }
    return new Reply.Map(items);
  }

  private static void put(List<Reply> items, String name, Reply value) {
    items.add(Reply.bulk(name));
    items.add(value);
  }

  private static Reply map(Object... namesAndValues) {
    List<Reply> items = new ArrayList<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      put(items, (String) namesAndValues[i], (Reply) namesAndValues[i + 1]);
    }
    return new Reply.Map(items);
  }
}
