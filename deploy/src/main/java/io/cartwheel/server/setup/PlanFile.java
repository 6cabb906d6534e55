package io.cartwheel.server.setup;

import static com.typesafe.config.ConfigUtil.quoteString;
import static java.util.stream.Collectors.joining;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Stores a {@link ClusterPlan} in HOCON, so that later runs can build on it. */
final class PlanFile {
  private PlanFile() {}

  static String render(ClusterPlan plan) {
    return """
    # cartwheel init and rotate keep this file, and make the others from it. No node reads it.
    name = %s
    %sconsistency = %s
    %scaches = %s
    eventual = %s
    linearizable = %s
    nodes = [
    %s]
    """
        .formatted(
            quoteString(plan.name()),
            credentials(plan.credentials()),
            quoteString(plan.keyspaces().level()),
            plan.keyspaces().fsync().isEmpty()
                ? ""
                : "fsync = " + quoteString(plan.keyspaces().fsync()) + "\n",
            SettingsText.list(plan.keyspaces().caches()),
            SettingsText.list(plan.keyspaces().eventual()),
            SettingsText.list(plan.keyspaces().linearizable()),
            plan.nodes().stream().map(PlanFile::line).collect(joining()));
  }

  /** What no routine has touched is left out, as in the files of earlier releases. */
  private static String credentials(Credentials credentials) {
    History history = credentials.history();
    return rotating("secret", credentials.secret())
        + rotating("password", credentials.password())
        + stage("ca", credentials.ca())
        + (history.equals(History.NONE) ? "" : "history {\n" + history.entries().indent(2) + "}\n");
  }

  private static String rotating(String name, Rotating value) {
    return name
        + (" = " + quoteString(value.current()) + "\n")
        + (value.old().isEmpty() ? "" : "old-" + name + " = " + quoteString(value.old()) + "\n")
        + stage(name, value.stage());
  }

  private static String stage(String name, Stage stage) {
    return stage == Stage.SETTLED ? "" : name + "-stage = " + stage + "\n";
  }

  private static String line(PlannedNode node) {
    String rack = node.rack().isEmpty() ? "" : ", rack = " + quoteString(node.rack());
    return "  { %s = \"%s\"%s }\n".formatted(node.role().word(), node.address(), rack);
  }

  static ClusterPlan read(Path file) throws IOException {
    try {
      Config stored = ConfigFactory.parseString(Files.readString(file));
      return new ClusterPlan(
          stored.getString("name"),
          new Credentials(
              rotating(stored, "secret"),
              rotating(stored, "password"),
              stage(stored, "ca"),
              stored.hasPath("history") ? History.of(stored.getConfig("history")) : History.NONE),
          new KeyspacePlan(
              stored.getString("consistency"),
              stored.hasPath("fsync") ? stored.getString("fsync") : "",
              stored.getStringList("caches"),
              // Releases up to 1.6.0 wrote no such list.
              stored.hasPath("eventual") ? stored.getStringList("eventual") : List.of(),
              stored.getStringList("linearizable")),
          stored.getConfigList("nodes").stream().map(PlanFile::node).toList());
    } catch (ConfigException.Missing | UserError e) {
      throw UserError.usage(file + ": " + e.getMessage());
    } catch (ConfigException e) {
      // The parser's own message may quote a secret.
      String line = e.origin() == null ? "" : " at line " + e.origin().lineNumber();
      throw UserError.usage(file + " is malformed" + line + "; put each text in double quotes");
    }
  }

  private static Rotating rotating(Config stored, String name) {
    if (stored.getString(name).isEmpty()) {
      throw UserError.usage("the " + name + " is empty");
    }
    Stage stage = stage(stored, name);
    return new Rotating(
        stored.getString(name),
        stage == Stage.SETTLED ? "" : stored.getString("old-" + name),
        stage);
  }

  private static Stage stage(Config stored, String name) {
    String path = name + "-stage";
    return stored.hasPath(path) ? stored.getEnum(Stage.class, path) : Stage.SETTLED;
  }

  private static PlannedNode node(Config stored) {
    Role role = stored.hasPath(Role.GATEWAY.word()) ? Role.GATEWAY : Role.MEMBER;
    return PlannedNode.parse(
        role,
        stored.getString(role.word()),
        stored.hasPath("rack") ? stored.getString("rack") : "");
  }
}
