package io.cartwheel.server.cli;

import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.doctor.Doctor;
import io.cartwheel.server.doctor.Finding;
import io.cartwheel.server.doctor.Finding.Severity;
import io.cartwheel.server.doctor.PrefixCheck;
import io.cartwheel.server.doctor.Survey;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code cartwheel doctor}: checks a node and its cluster, and says what to do. */
@Command(
    name = "doctor",
    description = {
      "Check a node and its cluster, and say what to do.",
      "Asks every member about clocks, descriptors, disk, heap, settings, hints, racks, certificates and backups, and"
          + " changes nothing. The members relay the reports of their gateways. The exit code is 1 if a check fails, as for a member or gateway that is down; warnings leave it 0.",
      NodeOptions.PASSWORD_HELP
    })
final class DoctorCommand implements Callable<Integer> {
  @Mixin private NodeOptions node = new NodeOptions();

  @Option(names = "--json", description = "Print an array with an object for each finding.")
  private boolean isJson;

  private final Supplier<Set<String>> clusterWideSettings;

  DoctorCommand(Supplier<Set<String>> clusterWideSettings) {
    this.clusterWideSettings = clusterWideSettings;
  }

  @Override
  public Integer call() throws InterruptedException {
    Survey survey = takeSurvey();
    Optional<String> obstacle = survey.obstacleBeyondGateway();
    if (obstacle.isPresent()) {
      throw new UserError(
          UserError.OTHER,
          "%s is a gateway, and no member could be checked (%s); give a member's --url and --cacert, or load the admin.env of cartwheel init"
              .formatted(node.address(), obstacle.get()));
    }
    Map<String, List<Finding>> checks = Doctor.examine(survey, clusterWideSettings.get());
    checks.put("keyspaces", checkKeyspaces(survey));
    System.out.println(isJson ? json(checks) : survey.summary() + "\n\n" + text(checks, survey));
    return count(checks, Severity.FAILURE) == 0 ? 0 : UserError.OTHER;
  }

  private Survey takeSurvey() throws InterruptedException {
    while (true) {
      try {
        return Survey.take(node.address(), node::connect);
      } catch (IOException e) {
        if (!node.failOver(e)) {
          throw node.failure(e);
        }
      }
    }
  }

  /** A scan can time out in a cluster with faults, whose other findings matter more. */
  private List<Finding> checkKeyspaces(Survey survey) {
    List<Finding> findings = new ArrayList<>(Doctor.examineKeyspaces(survey));
    try (NodeClient client = node.connect()) {
      findings.addAll(PrefixCheck.run(client));
    } catch (IOException e) {
      findings.add(
          new Finding(
              Severity.WARNING,
              "the prefixes were not checked: " + e.getMessage(),
              "Run the doctor again."));
    }
    return findings;
  }

  private static String text(Map<String, List<Finding>> checks, Survey survey) {
    StringBuilder text = new StringBuilder();
    checks.forEach((check, findings) -> {
      if (findings.isEmpty()) {
        text.append(row(check, "ok", ""));
      }
      for (Finding finding : findings) {
        text.append(row(check, finding.severity().name(), finding.problem()));
        text.append(row("", "", "-> " + finding.advice()));
      }
    });
    return "%s\n%sfailures: %d, warnings: %d"
        .formatted(
            text,
            survey.oldestScrub() + survey.latestPoint(),
            count(checks, Severity.FAILURE),
            count(checks, Severity.WARNING));
  }

  private static String row(String check, String verdict, String text) {
    return "%-12s %-8s %s".formatted(check, verdict, text).stripTrailing() + "\n";
  }

  private static String json(Map<String, List<Finding>> checks) {
    List<Map<String, String>> objects = new ArrayList<>();
    checks.forEach((check, findings) -> {
      for (Finding finding : findings) {
        objects.add(
            Map.of(
                "check", check,
                "severity", finding.severity().name().toLowerCase(Locale.ROOT),
                "problem", finding.problem(),
                "advice", finding.advice()));
      }
    });
    return JsonOutput.of(objects);
  }

  private static long count(Map<String, List<Finding>> checks, Severity severity) {
    return checks.values().stream()
        .flatMap(List::stream)
        .filter(finding -> finding.severity() == severity)
        .count();
  }
}
