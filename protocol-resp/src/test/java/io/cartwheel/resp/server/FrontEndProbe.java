package io.cartwheel.resp.server;

import io.cartwheel.resp.server.flow.SessionScheduler;
import io.netty.channel.Channel;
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

  /** Starts a session as a port would; on the channel's loop. False at {@code maxclients}. */
  public static boolean open(FrontEnd frontEnd, Channel channel, int loop, boolean clusterFace) {
    return frontEnd.open(channel, loop, frontEnd.face(frontEnd.services().facts(), clusterFace));
  }
}
