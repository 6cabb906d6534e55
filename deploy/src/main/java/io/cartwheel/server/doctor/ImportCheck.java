package io.cartwheel.server.doctor;

import java.util.List;

/** Checks a running import. Every node reports on the same one, so there is at most one finding. */
final class ImportCheck {
  private static final long LAG_WARNING_SECONDS = 60;

  private ImportCheck() {}

  static List<Finding> examine(Survey survey) {
    List<Fields> infos = survey.nodes().stream().map(NodeReport::info).toList();
    long lagSeconds =
        infos.stream().mapToLong(info -> info.number("import_lag_seconds")).max().orElse(0);
    if (infos.stream().anyMatch(info -> info.number("import_stalled") == 1)) {
      return List.of(
          Finding.failure(
              "the import is stalled %d s behind its source, and imported keys do not expire"
                  .formatted(lagSeconds),
              "cartwheel import status says why. If the source is gone for good, run cartwheel import stop."));
    } else if (lagSeconds > LAG_WARNING_SECONDS
        && infos.stream().anyMatch(info -> info.text("import_state").equals("following"))) {
      return List.of(
          Finding.warning(
              "the import is %d s behind its source".formatted(lagSeconds),
              "Let it catch up before you cut over; if the lag grows, reduce the source's writes."));
    }
    return List.of();
  }
}
