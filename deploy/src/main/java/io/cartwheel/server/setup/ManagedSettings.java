package io.cartwheel.server.setup;

import static io.cartwheel.server.settings.SecuritySettings.OLD_SECRET;
import static io.cartwheel.server.settings.SecuritySettings.SECRET;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.parser.ConfigDocument;
import com.typesafe.config.parser.ConfigDocumentFactory;
import io.cartwheel.server.settings.ConfigFile;
import io.cartwheel.server.setup.History.Topic;
import io.cartwheel.server.support.UserError;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The four settings that routines change in a node's file. All else in the file is the operator's,
 * and stays as it is.
 *
 * @param seeds joined by commas
 */
public record ManagedSettings(String secret, String oldSecret, String password, String seeds) {
  public static final String PASSWORD = "requirepass";
  private static final String SEEDS = "cluster.seeds";
  private static final List<String> NAMES = List.of(SECRET, OLD_SECRET, PASSWORD, SEEDS);
  private static final String ROOT = "cartwheel.";

  /** From a file's settings by name. */
  public static ManagedSettings of(Map<String, String> settings) {
    List<String> values = NAMES.stream().map(name -> settings.getOrDefault(name, "")).toList();
    return new ManagedSettings(values.get(0), values.get(1), values.get(2), values.get(3));
  }

  static ManagedSettings of(ClusterPlan plan, PlannedNode.Role role) {
    return new ManagedSettings(
        plan.credentials().secret().current(),
        plan.credentials().oldSecretOf(role),
        plan.password(),
        String.join(",", ClusterPlan.seedsOf(plan.members())));
  }

  /**
   * What a file with these values should have. An operator may have chosen its password or its
   * seeds, or have moved the secret to the environment. That stays until a routine outdates it.
   */
  public ManagedSettings updatedTo(ManagedSettings offered, History history) {
    boolean takesSecret = !secret.isEmpty() && !secret.equals(offered.secret);
    boolean takesPassword = history.isPasswordShared() || history.isFormerPassword(password);
    boolean takesSeeds =
        Stream.of(seeds.split(",", -1)).anyMatch(history.list(Topic.REMOVED_SEEDS)::contains);
    return new ManagedSettings(
        takesSecret ? offered.secret : secret,
        takesSecret || history.isFormerSecret(oldSecret) ? offered.oldSecret : oldSecret,
        takesPassword ? offered.password : password,
        takesSeeds ? offered.seeds : seeds);
  }

  /** Edits the text of a file that has the values {@code present}, so that it has these. */
  public String replace(ManagedSettings present, String text) {
    Map<String, String> changes = inHocon();
    changes.entrySet().removeAll(present.inHocon().entrySet());
    return edit(text, changes);
  }

  /** Whether two files differ only in the managed settings and in what CONFIG REWRITE has saved. */
  public static boolean areAlike(String text, String other) {
    return handWritten(text).equals(handWritten(other));
  }

  private static String handWritten(String text) {
    String head = text.substring(0, text.length() - ConfigFile.savedPart(text).length());
    return without(head, NAMES).replaceAll("\\s+", "");
  }

  /** A file's text without some settings. */
  public static String without(String text, List<String> names) {
    String rest = text;
    for (String name : names) {
      rest = edited(rest, document -> document.withoutPath(ROOT + name));
    }
    return rest;
  }

  /** An empty text stands for a setting that is left out. */
  private Map<String, String> inHocon() {
    Map<String, String> values = new LinkedHashMap<>();
    values.put(SECRET, quoted(secret));
    values.put(OLD_SECRET, quoted(oldSecret));
    values.put(PASSWORD, quoted(password));
    values.put(SEEDS, seeds.isEmpty() ? "" : SettingsText.list(List.of(seeds.split(",", -1))));
    return values;
  }

  private static String quoted(String value) {
    return value.isEmpty() ? "" : ConfigUtil.quoteString(value);
  }

  private static String edit(String text, Map<String, String> changes) {
    String next = text;
    for (Map.Entry<String, String> change : changes.entrySet()) {
      String path = ROOT + change.getKey();
      String value = change.getValue();
      String rest = without(next, List.of(change.getKey()));
      if (value.isEmpty()) {
        next = rest;
      } else if (rest.equals(next)) {
        next += (next.endsWith("\n") ? "" : "\n") + path + " = " + value + "\n";
      } else {
        next = edited(next, document -> document.withValueText(path, value));
      }
    }
    return next;
  }

  private static String edited(String text, UnaryOperator<ConfigDocument> edit) {
    try {
      return edit.apply(ConfigDocumentFactory.parseString(text)).render();
    } catch (ConfigException e) {
      // The parser's own message may quote a secret.
      throw UserError.usage("a settings file cannot be edited; allowed: HOCON in UTF-8");
    }
  }

  @Override
  public String toString() {
    return "seeds " + seeds;
  }
}
