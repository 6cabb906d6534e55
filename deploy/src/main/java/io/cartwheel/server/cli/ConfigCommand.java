package io.cartwheel.server.cli;

import io.cartwheel.server.doctor.SettingsSurvey;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code cartwheel config}: shows or changes settings on all members. */
@NullMarked
@Command(
    name = "config",
    customSynopsis = {
      "cartwheel config get PATTERN... [OPTION...]",
      "       cartwheel config set NAME VALUE [NAME VALUE...] [OPTION...]"
    },
    description = {
      "Show settings, or change live ones on all members and save them.",
      "Names each node that was not reached, or that has a value of its own. The exit code is 1"
          + " unless every member has answered, and with set has saved the value.",
      NodeOptions.PASSWORD_HELP
    })
final class ConfigCommand implements Callable<Integer> {
  @Mixin private NodeOptions node = new NodeOptions();

  @Option(
      names = "--one-node",
      description =
          "With set, change only the member or gateway that the connection options name; by"
              + " default this machine's member.")
  private boolean isForOneNode;

  @Option(names = "--json", description = "With get, print an array with an object for each value.")
  private boolean isJson;

  @Parameters(
      paramLabel = "WORD",
      description =
          "get, and names or patterns such as 'slowlog*'; or set, and names with their values.")
  private List<String> words = new ArrayList<>();

  @Override
  public Integer call() throws InterruptedException {
    List<String> arguments = words.stream().skip(1).toList();
    String action = words.isEmpty() ? "" : words.getFirst();
    boolean isComplete =
        switch (action) {
          case "get" -> get(arguments);
          case "set" -> set(arguments);
          default ->
              throw UserError.usage(
                  "config: "
                      + Typos.question(action, List.of("get", "set"))
                          .orElse("allowed: get PATTERN..., set NAME VALUE..."));
        };
    return isComplete ? 0 : UserError.OTHER;
  }

  private boolean get(List<String> arguments) throws InterruptedException {
    if (isForOneNode) {
      throw UserError.usage("option --one-node does not apply to config get");
    }
    List<String> patterns = ConfigWords.patterns(arguments);
    SettingsSurvey survey = survey();
    ConfigListing listing = new ConfigListing(survey, patterns);
    System.out.println(isJson ? listing.json() : listing.text());
    survey
        .silentMembers()
        .forEach((name, reason) -> System.err.println(name + ": not reached (" + reason + ")"));
    survey
        .silentGateways()
        .forEach(name -> System.err.println("gateway " + name + ": not reached"));
    return survey.silentMembers().isEmpty();
  }

  private boolean set(List<String> arguments) throws InterruptedException {
    if (isJson) {
      throw UserError.usage("option --json does not apply to config set");
    }
    ConfigRollout rollout = new ConfigRollout(node, ConfigWords.changes(arguments, isForOneNode));
    return isForOneNode ? rollout.toOneNode() : rollout.toMembers(survey());
  }

  private SettingsSurvey survey() throws InterruptedException {
    while (true) {
      try {
        SettingsSurvey survey = SettingsSurvey.take(node.address(), node::connect);
        if (survey.members().isEmpty()) {
          throw new UserError(
              UserError.OTHER,
              "no member answers behind %s; give a member's --url and --cacert, or load the admin.env of cartwheel init"
                  .formatted(node.address()));
        }
        return survey;
      } catch (IOException e) {
        if (!node.failOver(e)) {
          throw node.failure(e);
        }
      }
    }
  }
}
