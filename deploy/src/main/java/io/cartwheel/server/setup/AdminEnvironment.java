package io.cartwheel.server.setup;

import static java.util.stream.Collectors.joining;

import io.cartwheel.server.support.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes {@code admin.env}, and updates it without losing what an operator has changed there. */
final class AdminEnvironment {
  static final String FILE = "admin.env";

  private static final String URL = "CARTWHEEL_CLI_URL";
  private static final String MEMBERS = "CARTWHEEL_CLI_MEMBERS";
  private static final String CA = "CARTWHEEL_CLI_CACERT";
  private static final String PASSWORD = "REDISCLI_AUTH";

  private AdminEnvironment() {}

  static String of(ClusterPlan plan, Path root) {
    String text =
        """
        # Source this file, and cartwheel doctor, ring, backup and import need no options.
        # While the URL's member is down, they use another.
        """;
    for (Map.Entry<String, String> variable : variables(plan, root).entrySet()) {
      text = with(text, variable.getKey(), variable.getValue());
    }
    return text;
  }

  /**
   * @param hasNewMembers whether members have been added
   */
  static String updated(String text, ClusterPlan plan, Path root, boolean hasNewMembers) {
    History history = plan.credentials().history();
    Map<String, String> wanted = variables(plan, root);
    if (!password(text).map(history::isFormerPassword).orElse(false)) {
      wanted.remove(PASSWORD);
    }
    if (!namesRemovedMember(text, URL, history)) {
      wanted.remove(URL);
    }
    if (!hasNewMembers && !namesRemovedMember(text, MEMBERS, history)) {
      wanted.remove(MEMBERS);
    }
    if (!value(text, CA).map(AdminEnvironment::isOfMovedDirectory).orElse(false)) {
      wanted.remove(CA);
    }
    String next = text;
    for (Map.Entry<String, String> variable : wanted.entrySet()) {
      next = with(next, variable.getKey(), variable.getValue());
    }
    return next;
  }

  static Optional<String> password(String text) {
    return value(text, PASSWORD);
  }

  /** Whether a path is gone, or leads into a directory of init; any other is the operator's. */
  private static boolean isOfMovedDirectory(String path) {
    return path.startsWith("/")
        && path.endsWith("/" + SettingsText.CA_FILE)
        && (!Files.exists(Path.of(path))
            || Files.exists(Path.of(path).resolveSibling(OpenDirectory.PLAN_FILE)));
  }

  private static boolean namesRemovedMember(String text, String name, History history) {
    return Pattern.compile(",|//")
        .splitAsStream(value(text, name).orElse(""))
        .map(PlannedNode::seedOf)
        .anyMatch(history.list(History.Topic.REMOVED_SEEDS)::contains);
  }

  private static Map<String, String> variables(ClusterPlan plan, Path root) {
    Map<String, String> variables = new LinkedHashMap<>();
    variables.put(URL, "rediss://" + plan.members().get(0).address());
    variables.put(
        MEMBERS,
        plan.members().stream().map(member -> member.address().toString()).collect(joining(",")));
    variables.put(CA, root.resolve(SettingsText.CA_FILE).toString());
    variables.put(PASSWORD, plan.password());
    return variables;
  }

  private static Optional<String> value(String text, String name) {
    Matcher line = lineOf(text, name);
    return line.find()
        ? Optional.of(line.group(1).strip().replaceFirst("^(['\"])(.*)\\1$", "$2"))
        : Optional.empty();
  }

  private static String with(String text, String name, String value) {
    String assignment = "export " + name + "=" + Shell.quote(value);
    Matcher line = lineOf(text, name);
    return line.find()
        ? line.replaceAll(Matcher.quoteReplacement(assignment))
        : text + (text.endsWith("\n") ? "" : "\n") + assignment + "\n";
  }

  private static Matcher lineOf(String text, String name) {
    return Pattern.compile("(?m)^export " + name + "=(.*)$").matcher(text);
  }
}
