package io.cartwheel.resp.command;

import io.cartwheel.resp.acl.CommandCatalog;
import io.cartwheel.resp.acl.Denial;
import io.cartwheel.resp.acl.KeyAccess;
import io.cartwheel.resp.acl.Needs;
import io.cartwheel.resp.acl.Permissions;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which rights a call needs. Most follow from the command's categories and key specifications; all
 * exceptions are here.
 */
public final class Rights {
  /** The options with which SET returns the old value, or compares it. */
  private static final List<String> READING_OPTIONS =
      List.of("get", "ifeq", "ifne", "ifdeq", "ifdne");

  private static final Set<String> WAIT_CATEGORIES = Set.of("slow", "blocking", "connection");

  private Rights() {}

  /** The commands of a table, as rules name them. */
  public static CommandCatalog catalogOf(CommandTable table) {
    return new CommandCatalog(
        table.all().stream()
            .flatMap(spec -> Stream.concat(Stream.of(spec), spec.subcommands().stream()))
            .map(spec ->
                new CommandCatalog.Command(
                    spec.name(), spec.aclCategories(), !spec.subcommands().isEmpty()))
            .toList());
  }

  /**
   * What a user lacks for a call; null if it is allowed.
   *
   * @param argv words that the command {@linkplain CommandSpec#fits fits}
   */
  public static @Nullable Denial check(Permissions permissions, CommandSpec spec, byte[][] argv) {
    if (permissions.isAll()
        || spec.has("no_auth")
        || (awaitsSites(spec, argv) && mayWait(permissions))) {
      return null;
    }
    Denial denial = permissions.check(needsOf(spec, argv));
    if (spec.handler() instanceof CompoundHandler compound) {
      for (CompoundHandler.Inner inner : compound.innerCommands(argv)) {
        denial = denial != null ? denial : check(permissions, inner.spec(), inner.argv());
      }
    }
    return denial;
  }

  /**
   * Whether the call is RING SITE WAIT, which is for applications, unlike the rest of RING SITE.
   */
  public static boolean awaitsSites(CommandSpec spec, byte[][] argv) {
    return spec.name().equals("ring|site") && argv.length > 2 && Args.is(argv[2], "wait");
  }

  private static boolean mayWait(Permissions permissions) {
    return permissions.check(new Needs("wait", WAIT_CATEGORIES, null)) == null;
  }

  private static Needs needsOf(CommandSpec spec, byte[][] argv) {
    Needs needs = new Needs(spec.name(), spec.aclCategories(), argv.length > 1 ? argv[1] : null);
    switch (spec.name()) {
      case "set" -> needs.key(argv[1], KeyAccess.of(hasReadingOption(argv), true));
      case "delex", "delifeq" -> needs.key(argv[1], KeyAccess.of(argv.length > 2, true));
      case "bitfield" -> needs.key(argv[1], KeyAccess.of(true, changesFields(argv)));
      case "publish", "spublish" -> needs.channel(argv[1], false);
      case "subscribe", "ssubscribe", "psubscribe" -> {
        for (int i = 1; i < argv.length; i++) {
          needs.channel(argv[i], spec.name().equals("psubscribe"));
        }
      }
      case "sunsubscribe", "txn" -> {
        // The first names only channels. The keys of the second are those of its inner commands.
      }
      case "sync", "snapshot|take", "snapshot|read" -> needAllKeys(needs, KeyAccess.READ, "%R~*");
      case "replicaof",
          "slaveof",
          "importer|open",
          "importer|position",
          "importer|advance",
          "importer|prune",
          "importer|close",
          "restorer|copy",
          "restorer|create",
          "restorer|part",
          "restorer|progress",
          "restorer|settle",
          "importer|release" ->
          needAllKeys(needs, KeyAccess.READ_WRITE, "~*");
      case "ring|import" -> {
        if (argv.length > 2 && !Args.is(argv[2], "status")) {
          needAllKeys(needs, KeyAccess.READ_WRITE, "~*");
        }
      }
      default -> addKeys(spec, argv, needs);
    }
    if (spec.name().startsWith("sort")) {
      addSortPatterns(argv, needs);
    }
    return needs;
  }

  private static void addKeys(CommandSpec spec, byte[][] argv, Needs needs) {
    List<KeySpec> keySpecs = spec.keySpecs();
    for (int k = 0; k < keySpecs.size(); k++) {
      if (keySpecs.get(k) instanceof KeySpec.Range range) {
        int last = range.last() < 0 ? argv.length + range.last() : range.last();
        for (int i = range.first(); i <= Math.min(last, argv.length - 1); i += range.step()) {
          needs.key(argv[i], accessOf(range.flags()));
        }
      }
    }
    if (spec.movableKeys() != null) {
      // A command treats all its movable keys alike.
      KeyAccess access =
          keySpecs.isEmpty()
              ? KeyAccess.READ_WRITE
              : accessOf(keySpecs.get(keySpecs.size() - 1).flags());
      spec.movableKeys().apply(argv).forEach(i -> needs.key(argv[i], access));
    }
  }

  private static KeyAccess accessOf(Set<String> keyFlags) {
    return KeyAccess.of(
        keyFlags.contains("access"),
        keyFlags.contains("update") || keyFlags.contains("insert") || keyFlags.contains("delete"));
  }

  private static void needAllKeys(Needs needs, KeyAccess access, String rule) {
    needs.allKeys(access, "NOPERM this command works on all keys, so the user needs " + rule);
  }

  /** As in Redis, an operand that looks like an option counts too. */
  private static boolean hasReadingOption(byte[][] argv) {
    for (int i = 3; i < argv.length; i++) {
      for (String option : READING_OPTIONS) {
        if (Args.is(argv[i], option)) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean changesFields(byte[][] argv) {
    return Stream.of(argv)
        .skip(2)
        .anyMatch(word -> Args.is(word, "set") || Args.is(word, "incrby"));
  }

  /** A pattern with a star can name any key. */
  private static void addSortPatterns(byte[][] argv, Needs needs) {
    for (int i = 2; i + 1 < argv.length; i++) {
      String option = Args.is(argv[i], "by") ? "BY" : Args.is(argv[i], "get") ? "GET" : null;
      if (option != null && Args.text(argv[i + 1]).contains("*")) {
        needs.allKeys(
            KeyAccess.READ,
            "ERR " + option + " option of SORT denied due to insufficient ACL permissions.");
      }
    }
  }
}
