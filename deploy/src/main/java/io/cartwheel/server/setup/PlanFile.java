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
        # cartwheel init --add and --renew read this file; no node does.
        # Edit it when you change the secret or the password, or remove a machine.
        name = %s
        secret = %s
        password = %s
        consistency = %s
        caches = %s
        eventual = %s
        linearizable = %s
        nodes = [
        %s]
        """
        .formatted(
            quoteString(plan.name()),
            quoteString(plan.secret()),
            quoteString(plan.password()),
            quoteString(plan.keyspaces().level()),
            SettingsText.list(plan.keyspaces().caches()),
            SettingsText.list(plan.keyspaces().eventual()),
            SettingsText.list(plan.keyspaces().linearizable()),
            plan.nodes().stream().map(PlanFile::line).collect(joining()));
  }

  private static String line(PlannedNode node) {
    String rack = node.rack().isEmpty() ? "" : ", rack = " + quoteString(node.rack());
    return "  { %s = \"%s\"%s }\n".formatted(node.role().word(), node.address(), rack);
  }

  static ClusterPlan read(Path file) throws IOException {
    try {
      Config stored = ConfigFactory.parseString(Files.readString(file));
      for (String secret : List.of("secret", "password")) {
        if (stored.getString(secret).isEmpty()) {
          throw UserError.usage("the " + secret + " is empty");
        }
      }
      return new ClusterPlan(
          stored.getString("name"),
          stored.getString("secret"),
          stored.getString("password"),
          new KeyspacePlan(
              stored.getString("consistency"),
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

  private static PlannedNode node(Config stored) {
    Role role = stored.hasPath(Role.GATEWAY.word()) ? Role.GATEWAY : Role.MEMBER;
    return PlannedNode.parse(
        role,
        stored.getString(role.word()),
        stored.hasPath("rack") ? stored.getString("rack") : "");
  }
}
