package io.cartwheel.resp.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Commands, and the keys and channels on which they may be used. Immutable. */
public final class Selector {
  static final Selector ALL = new Selector(CommandRules.ALL, Patterns.ALL, Patterns.ALL);
  static final Selector NONE = new Selector(CommandRules.NONE, Patterns.NONE, Patterns.NONE);

  /** What {@link #firstUnmet} returns if the command itself is denied. */
  static final int COMMAND = -1;

  private final CommandRules commands;
  private final Patterns keys;
  private final Patterns channels;

  Selector(CommandRules commands, Patterns keys, Patterns channels) {
    this.commands = commands;
    this.keys = keys;
    this.channels = channels;
  }

  /** What the rules of a new user, or of a new selector, start from. */
  static Selector empty(RuleContext context) {
    return context.settings().allChannelsByDefault()
        ? new Selector(CommandRules.NONE, Patterns.NONE, Patterns.ALL)
        : NONE;
  }

  boolean isAll() {
    return commands.isAll() && keys.isAll() && channels.isAll();
  }

  /** The index of the first need that is not met, their number if all are, or {@link #COMMAND}. */
  int firstUnmet(Needs needs) {
    if (!commands.allow(needs.command, needs.categories, needs.firstArgument)) {
      return COMMAND;
    }
    int index = 0;
    while (index < needs.all.size() && meets(needs.all.get(index))) {
      index++;
    }
    return index;
  }

  boolean meets(Needs.Need need) {
    return switch (need) {
      case Needs.Key key -> keys.match(key.name(), key.access());
      case Needs.Channel channel ->
          channel.isPattern()
              ? channels.hasLiterally(new String(channel.name(), ISO_8859_1), KeyAccess.READ_WRITE)
              : channels.match(channel.name(), KeyAccess.READ_WRITE);
      case Needs.AllKeys all -> keys.matchEverything(all.access());
    };
  }

  Selector intersection(Selector other, CommandCatalog catalog) {
    return new Selector(
        commands.intersection(other.commands, catalog),
        keys.intersection(other.keys),
        channels.intersection(other.channels));
  }

  /** Applies a rule on commands, keys or channels. */
  Selector with(String rule, RuleContext context) throws RuleException {
    if (rule.isEmpty() || !Words.isOne(rule)) {
      throw RuleException.syntax();
    }
    String lowerCase = rule.toLowerCase(Locale.ROOT);
    if (lowerCase.equals("resetdbs") || lowerCase.startsWith("db=")) {
      // Ignoring these rules of Valkey would widen the user's rights.
      throw new RuleException("Users cannot be limited to databases; use key patterns, or alldbs");
    }
    return switch (lowerCase) {
      case "alldbs" -> this;
      case "allcommands", "+@all" -> new Selector(CommandRules.ALL, keys, channels);
      case "nocommands", "-@all" -> new Selector(CommandRules.NONE, keys, channels);
      case "allkeys", "~*" -> new Selector(commands, Patterns.ALL, channels);
      case "resetkeys" -> new Selector(commands, Patterns.NONE, channels);
      case "allchannels", "&*" -> new Selector(commands, keys, Patterns.ALL);
      case "resetchannels" -> new Selector(commands, keys, Patterns.NONE);
      default ->
          switch (rule.charAt(0)) {
            case '+', '-' -> withCommand(rule.charAt(0) == '+', lowerCase.substring(1), context);
            case '~', '%' -> withKeys(rule);
            case '&' -> withChannels(rule.substring(1));
            default -> throw RuleException.syntax();
          };
    };
  }

  private Selector withCommand(boolean allows, String target, RuleContext context)
      throws RuleException {
    context.catalog().check(target, allows);
    return new Selector(commands.with(allows, target), keys, channels);
  }

  private Selector withKeys(String rule) throws RuleException {
    int tilde = rule.indexOf('~');
    String rights = tilde <= 0 ? "RW" : rule.substring(1, tilde).toUpperCase(Locale.ROOT);
    if (keys.isAll()) {
      throw afterStar("keys", "patterns");
    } else if (tilde < 0 || !rights.matches("[RW]+")) {
      throw RuleException.syntax();
    }
    KeyAccess access = KeyAccess.of(rights.contains("R"), rights.contains("W"));
    return new Selector(commands, keys.with(rule.substring(tilde + 1), access), channels);
  }

  private Selector withChannels(String pattern) throws RuleException {
    if (channels.isAll()) {
      throw afterStar("channels", "channels");
    }
    return new Selector(commands, keys, channels.with(pattern, KeyAccess.READ_WRITE));
  }

  private static RuleException afterStar(String kind, String items) {
    return new RuleException(
        ("Adding a pattern after the * pattern (or the 'all" + kind + "' flag) is not valid and")
            + (" does not have any effect. Try 'reset" + kind + "' to start with an empty list of ")
            + items);
  }

  public List<String> commandRules() {
    return commands.words();
  }

  public List<String> keyRules() {
    return keys.list().stream().map(pattern -> sign(pattern.access()) + pattern.text()).toList();
  }

  private static String sign(KeyAccess access) {
    return access == KeyAccess.READ ? "%R~" : access == KeyAccess.WRITE ? "%W~" : "~";
  }

  public List<String> channelRules() {
    return channels.list().stream().map(pattern -> "&" + pattern.text()).toList();
  }

  /** The rules that make this selector, whatever {@code acl-pubsub-default} is. */
  List<String> rules() {
    List<String> rules = new ArrayList<>(keyRules());
    if (!channels.isAll()) {
      rules.add("resetchannels");
    }
    rules.addAll(channelRules());
    rules.addAll(commandRules());
    return rules;
  }

  void write(ByteWriter out) {
    commands.write(out);
    keys.write(out);
    channels.write(out);
  }

  static Selector read(ByteReader in) {
    return new Selector(CommandRules.read(in), Patterns.read(in), Patterns.read(in));
  }
}
