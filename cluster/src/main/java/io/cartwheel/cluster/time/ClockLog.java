package io.cartwheel.cluster.time;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.TimeSource;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the operator of wrong clocks, and of what cluster time does about them. */
final class ClockLog {
  private static final Logger log = LoggerFactory.getLogger(ClockLog.class);

  private final ClockSettings settings;

  ClockLog(ClockSettings settings) {
    this.settings = settings;
  }

  void onSource(TimeSource source, long nowMillis) {
    long gapHours = TimeUnit.MILLISECONDS.toHours(nowMillis - settings.storedMillis());
    if (source == TimeSource.OWN_CLOCK) {
      log.warn("no peer tells the time: using this machine's clock, and removing no expired data");
    } else if (source == TimeSource.DISPUTED) {
      log.warn("the only two clocks disagree: using one of them, and removing no expired data");
    } else if (settings.storedMillis() > 0 && gapHours != 0) {
      log.info(
          "the time is {} hours {} than when this node was last in sync",
          Math.abs(gapHours),
          gapHours > 0 ? "later" : "earlier");
    }
  }

  void onStepDelayed() {
    log.warn(
        "most clocks have been set: cluster time follows if that lasts for clock.step-delay ({} ms)",
        settings.stepDelayMillis());
  }

  void onStep(long millis) {
    log.warn("cluster time steps {} ms {}", Math.abs(millis), millis > 0 ? "forward" : "back");
  }

  void onVerdict(ClockVerdict before, ClockVerdict after, long toleranceMillis) {
    for (NodeName name : after.wrong()) {
      if (!before.wrong().contains(name) || before.isAhead(name) != after.isAhead(name)) {
        log.warn(
            "the clock of node {} is {} ms {} cluster time, more than clock.tolerance ({} ms): set"
                + " it right",
            name,
            Math.abs(after.aheadMillis().getOrDefault(name, 0L)),
            after.isAhead(name) ? "ahead of" : "behind",
            toleranceMillis);
      }
    }
    for (NodeName name : before.wrong()) {
      if (!after.wrong().contains(name) && after.aheadMillis().containsKey(name)) {
        log.info("the clock of node {} is right again", name);
      }
    }
  }
}
