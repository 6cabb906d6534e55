package io.cartwheel.resp.server;

import io.cartwheel.resp.server.flow.SessionScheduler;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Looks into a front end, which shows this to its own package only. */
@NullMarked
public final class FrontEndProbe {
  private FrontEndProbe() {}

  /** What it still keeps of its clients, in words; null for nothing. */
  public static @Nullable String holdings(FrontEnd frontEnd) {
    for (SessionScheduler scheduler : frontEnd.schedulers()) {
      if (!scheduler.isIdle()) {
        return "sessions, or places under the concurrency limit";
      } else if (scheduler.budget.lackingBytes() > 0) {
        return "places in the queue for memory";
      }
    }
    return null;
  }
}
