package io.cartwheel.server.doctor;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Finds a gateway through which clients get around the members' password. */
@NullMarked
final class OpenGatewayCheck {
  private static final String FIELD = "login_required";

  private OpenGatewayCheck() {}

  static List<Finding> examine(NodeReport gateway, Survey survey) {
    if (gateway.info().number(FIELD) > 0
        || survey.nodes().stream().noneMatch(member -> member.info().number(FIELD) > 0)) {
      return List.of();
    }
    return List.of(
        Finding.warning(
            "gateway %s needs no password, although the members do".formatted(gateway.name()),
            "Have its clients log in: it demands the members' password once the upgrade is finalized."));
  }
}
