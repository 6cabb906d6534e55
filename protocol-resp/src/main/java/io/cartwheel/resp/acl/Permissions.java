package io.cartwheel.resp.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.resp.acl.Denial.Reason;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a user may do: whatever one of its selectors allows. Immutable. */
public final class Permissions {
  public static final Permissions ALL = new Permissions(List.of(Selector.ALL));
  static final Permissions NONE = new Permissions(List.of(Selector.NONE));

  /** The first is the root selector, whose rules stand without parentheses. */
  private final List<Selector> selectors;

  private final boolean isAll;

  /** Made at its first use. */
  private volatile byte @Nullable [] encoded;

  Permissions(List<Selector> selectors) {
    this.selectors = List.copyOf(selectors);
    this.isAll = selectors.get(0).isAll();
  }

  /** Whether no command can be denied, so that none has to be examined. */
  public boolean isAll() {
    return isAll;
  }

  public List<Selector> selectors() {
    return selectors;
  }

  /** What the selector that comes closest lacks; null if the call is allowed. */
  public @Nullable Denial check(Needs needs) {
    int furthest = Selector.COMMAND;
    for (int i = 0; i < selectors.size() && furthest < needs.all.size(); i++) {
      furthest = Math.max(furthest, selectors.get(i).firstUnmet(needs));
    }
    if (furthest == needs.all.size()) {
      return null;
    } else if (furthest == Selector.COMMAND) {
      return new Denial(Reason.COMMAND, needs.command, null);
    }
    Needs.Need unmet = needs.all.get(furthest);
    return switch (unmet) {
      case Needs.Key key -> new Denial(Reason.KEY, new String(key.name(), ISO_8859_1), null);
      case Needs.Channel channel ->
          new Denial(Reason.CHANNEL, new String(channel.name(), ISO_8859_1), null);
      case Needs.AllKeys all -> new Denial(Reason.KEY, "*", all.error());
    };
  }

  /** Whether the user has any right to a key, and so may learn that it exists. */
  public boolean coverKey(byte[] name) {
    return isAll || anyMeets(new Needs.Key(name, KeyAccess.METADATA));
  }

  /** Whether {@link #coverKey} holds for every name. */
  public boolean coverAllKeys() {
    return isAll || anyMeets(new Needs.AllKeys(KeyAccess.METADATA, ""));
  }

  /** Whether a subscription may go on. */
  public boolean coverChannel(byte[] name, boolean isPattern) {
    return isAll || anyMeets(new Needs.Channel(name, isPattern));
  }

  private boolean anyMeets(Needs.Need need) {
    return selectors.stream().anyMatch(selector -> selector.meets(need));
  }

  /** Applies a rule of the root selector, a selector in parentheses, or {@code clearselectors}. */
  Permissions with(String rule, RuleContext context) throws RuleException {
    List<Selector> next = new ArrayList<>(selectors);
    if (rule.equalsIgnoreCase("clearselectors")) {
      next.subList(1, next.size()).clear();
    } else if (rule.startsWith("(") && rule.endsWith(")")) {
      Selector added = Selector.empty(context);
      for (String word : Words.split(rule.substring(1, rule.length() - 1))) {
        added = added.with(word, context);
      }
      next.add(added);
    } else {
      next.set(0, next.get(0).with(rule, context));
    }
    return new Permissions(next);
  }

  /** Allows nothing that either denies. A further selector stays only if both have it. */
  Permissions intersection(Permissions other, CommandCatalog catalog) {
    List<Selector> common = new ArrayList<>();
    common.add(selectors.get(0).intersection(other.selectors.get(0), catalog));
    List<List<String>> theirs = other.selectors.stream().skip(1).map(Selector::rules).toList();
    selectors.stream().skip(1).filter(mine -> theirs.contains(mine.rules())).forEach(common::add);
    return new Permissions(common);
  }

  List<String> rules() {
    List<String> rules = new ArrayList<>(selectors.get(0).rules());
    selectors.stream().skip(1).forEach(one -> rules.add("(" + String.join(" ", one.rules()) + ")"));
    return rules;
  }

  /** The form in which they are stored, and travel with a script. The array must not be changed. */
  public byte[] encoded() {
    byte[] bytes = encoded;
    if (bytes == null) {
      bytes = new ByteWriter().writeList(selectors, (out, one) -> one.write(out)).finish();
      encoded = bytes;
    }
    return bytes;
  }

  /**
   * @throws MalformedException if the bytes are not from {@link #encoded}
   */
  public static Permissions read(ByteReader in) {
    List<Selector> selectors = in.readList(Selector::read);
    if (selectors.isEmpty()) {
      throw new MalformedException("a user without a selector");
    }
    return new Permissions(selectors);
  }
}
