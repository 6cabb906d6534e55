package io.cartwheel.server.doctor;

import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Names the members that nobody reaches, but that have not left the ring and still own data. */
@NullMarked
final class MissingMembers {
  private MissingMembers() {}

  static List<String> of(Survey survey) {
    return survey.members().stream()
        .filter(line -> line.text("reachable").equals("no"))
        .map(line -> line.text("name"))
        .filter(survey.silent()::containsKey)
        .toList();
  }

  /** One finding for all, since what is safe to do depends on their number. */
  static List<Finding> examine(Survey survey) {
    List<String> missing = of(survey);
    if (missing.isEmpty()) {
      return List.of();
    }
    String problem =
        (missing.size() == 1
                ? "%s is down or cut off: %d of %d members is missing, and has not left the ring"
                : "%s are down or cut off: %d of %d members are missing, and have not left the ring")
            .formatted(String.join(", ", missing), missing.size(), survey.members().size());
    return List.of(
        Finding.failure(problem, howToReturn(survey, missing) + " " + ifLost(survey, missing)));
  }

  private static String howToReturn(Survey survey, List<String> missing) {
    String start = missing.size() == 1 ? "Start it on its data." : "Start them on their data.";
    OptionalInt replicas = replicasBeforeScaling(survey, missing);
    return replicas.isEmpty()
        ? start
        : start
            + " If a StatefulSet was scaled down, keep the volumes and set its replicas back to %d;"
                .formatted(replicas.getAsInt())
            + " a member must leave the ring while it runs.";
  }

  private static String ifLost(Survey survey, List<String> missing) {
    return missing.size() >= survey.copies()
        ? "Some keys may have no other copy, so cartwheel ring replace or ring remove can lose them."
        : "Run cartwheel ring replace or ring remove only for a member that is lost for good;"
            + " no tombstone is purged while one is down.";
  }

  /**
   * Empty unless the members are named like the pods of a StatefulSet, from NAME-0 on, and the last
   * of them is missing.
   */
  private static OptionalInt replicasBeforeScaling(Survey survey, List<String> missing) {
    List<String> names = survey.members().stream().map(line -> line.text("name")).toList();
    String prefix = missing.get(0).substring(0, missing.get(0).lastIndexOf('-') + 1);
    int count = names.size();
    return IntStream.range(0, count).allMatch(ordinal -> names.contains(prefix + ordinal))
            && missing.contains(prefix + (count - 1))
        ? OptionalInt.of(count)
        : OptionalInt.empty();
  }
}
