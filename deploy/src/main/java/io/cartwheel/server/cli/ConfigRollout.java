package io.cartwheel.server.cli;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.doctor.SettingsSurvey;
import io.cartwheel.server.doctor.SettingsSurvey.Node;
import io.cartwheel.server.settings.LiveSettings;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The work of {@code cartwheel config set}: CONFIG SET and CONFIG REWRITE at each member. Both are
 * idempotent, so a second run completes one that was interrupted or has missed a member.
 */
@NullMarked
final class ConfigRollout {
  /** The members pass a change on within a round trip; this allows for a busy gateway. */
  private static final Duration INHERITANCE_LIMIT = Duration.ofSeconds(3);

  private static final Duration POLL = Duration.ofMillis(200);

  private enum State {
    /** The node has the values, and keeps them at a restart. */
    SAVED,
    /** The node has refused the values, and is unchanged. */
    REFUSED,
    /** The node lacks the values, or would lose them at a restart. */
    INCOMPLETE
  }

  private record Outcome(State state, String text) {}

  private final NodeOptions node;
  private final Map<String, String> changes;

  /** The new values as a changed member shows them, which may be another spelling. */
  private final Map<String, String> shown = new LinkedHashMap<>();

  ConfigRollout(NodeOptions node, Map<String, String> changes) {
    this.node = node;
    this.changes = changes;
  }

  /** Returns whether the node has saved the values. */
  boolean toOneNode() {
    node.pinToOneNode();
    node.requireAnswer();
    return report(Map.of(node.address().toString(), change(node.address())));
  }

  /** Returns whether all members have saved the values. */
  boolean toMembers(SettingsSurvey survey) throws InterruptedException {
    requireKnown(survey.members());
    Map<String, Outcome> outcomes = new TreeMap<>();
    for (Node member : survey.members()) {
      outcomes.put(
          member.name(),
          member.values().keySet().containsAll(changes.keySet())
              ? change(survey.addressOf(member))
              : new Outcome(
                  State.INCOMPLETE,
                  "unchanged: release %s lacks such a setting; run this again after its upgrade"
                      .formatted(member.version())));
    }
    requireNotRefusedByAll(outcomes);
    survey
        .silentMembers()
        .forEach((name, reason) ->
            outcomes.put(
                name,
                new Outcome(
                    State.INCOMPLETE,
                    "not reached (" + reason + "); run this again when it is back")));
    boolean isComplete = report(outcomes);
    reportGateways(survey);
    return isComplete;
  }

  private void requireKnown(List<Node> members) {
    for (String name : changes.keySet()) {
      if (members.stream().noneMatch(member -> member.values().containsKey(name))) {
        throw UserError.usage(
            "unknown setting '%s'; %s"
                .formatted(
                    name,
                    Typos.question(name, members.getFirst().values().keySet())
                        .orElse("cartwheel config get '*' lists all")));
      }
    }
  }

  /** A wrong value, or a setting that is not live, is one error and not one for each member. */
  private static void requireNotRefusedByAll(Map<String, Outcome> outcomes) {
    if (outcomes.values().stream().allMatch(outcome -> outcome.state == State.REFUSED)) {
      throw UserError.usage(outcomes.values().iterator().next().text);
    }
  }

  private Outcome change(Address address) {
    List<String> command = new ArrayList<>(List.of("CONFIG", "SET"));
    changes.forEach((name, value) -> command.addAll(List.of(name, value)));
    // One connection, because a changed setting may keep the next one out.
    try (NodeClient client = node.connect(address)) {
      try {
        client.text(command.toArray(String[]::new));
      } catch (ErrorReplyException refusal) {
        State state = refusal.code().equals("ERR") ? State.REFUSED : State.INCOMPLETE;
        return new Outcome(state, "unchanged: " + explained(refusal));
      }
      Outcome outcome = save(client);
      for (String name : changes.keySet()) {
        List<String> pair = client.items("CONFIG", "GET", name);
        if (pair.size() == 2) {
          shown.putIfAbsent(name, pair.get(1));
        }
      }
      return outcome;
    } catch (IOException e) {
      return new Outcome(
          State.INCOMPLETE, "perhaps unchanged (" + e.getMessage() + "); run this again");
    }
  }

  /** Turns Redis's wording of a refused CONFIG SET into "NAME: reason". */
  private static String explained(ErrorReplyException refusal) {
    return refusal
        .text()
        .replaceFirst("^ERR CONFIG SET failed \\(possibly related to argument '(.*?)'\\) -", "$1:");
  }

  private Outcome save(NodeClient client) throws IOException {
    try {
      client.text("CONFIG", "REWRITE");
    } catch (ErrorReplyException refusal) {
      return new Outcome(
          State.INCOMPLETE,
          "set, but not saved (%s); put the value into its settings too".formatted(refusal.text()));
    }
    String overridden =
        Replies.infoFields(client.text("INFO", "ring")).getOrDefault("overridden_settings", "");
    for (String name : overridden.split(",", -1)) {
      if (changes.containsKey(name)) {
        return new Outcome(
            State.INCOMPLETE,
            "set, but at its next start a variable or a -D option gives it its own %s; remove that"
                .formatted(name));
      }
    }
    return new Outcome(State.SAVED, "set and saved");
  }

  private static boolean report(Map<String, Outcome> outcomes) {
    outcomes.forEach((name, outcome) -> System.out.println(name + ": " + outcome.text));
    return outcomes.values().stream().allMatch(outcome -> outcome.state == State.SAVED);
  }

  /** Gateways listen on loopback as a rule, so the tool can only tell what they have. */
  private void reportGateways(SettingsSurvey survey) throws InterruptedException {
    // A gateway fetches no data.
    shown.remove("transfer.max-rate");
    if (shown.isEmpty()) {
      return;
    }
    List<String> silent = new ArrayList<>(survey.silentGateways());
    survey.gateways().forEach(gateway -> silent.add(gateway.name()));
    for (Node gateway : awaitInheritance(survey)) {
      silent.remove(gateway.name());
      Map<String, String> own = new LinkedHashMap<>();
      Map<String, String> wanted = new LinkedHashMap<>();
      for (String name : differing(gateway)) {
        own.put(name, gateway.values().getOrDefault(name, "none"));
        wanted.put(name, changes.get(name));
      }
      System.out.println(
          own.isEmpty()
              ? "gateway %s: has the same value".formatted(gateway.name())
              : "gateway %s: keeps its own %s; to change that, run on its machine: cartwheel config set --one-node -h 127.0.0.1 -p %s %s"
                  .formatted(
                      gateway.name(),
                      ConfigWords.typed(own),
                      gateway.values().get("port"),
                      ConfigWords.typed(wanted)));
    }
    silent.forEach(name -> System.out.println("gateway " + name + ": not reached"));
  }

  private List<Node> awaitInheritance(SettingsSurvey survey) throws InterruptedException {
    long deadline = System.nanoTime() + INHERITANCE_LIMIT.toNanos();
    while (true) {
      List<Node> gateways = survey.gatewaysNow();
      boolean mayFollow =
          gateways.stream()
              .flatMap(gateway -> differing(gateway).stream())
              .anyMatch(LiveSettings.INHERITED::contains);
      if (!mayFollow || System.nanoTime() - deadline > 0) {
        return gateways;
      }
      Thread.sleep(POLL.toMillis());
    }
  }

  private List<String> differing(Node gateway) {
    return shown.entrySet().stream()
        .filter(setting -> !setting.getValue().equals(gateway.values().get(setting.getKey())))
        .map(Map.Entry::getKey)
        .toList();
  }
}
