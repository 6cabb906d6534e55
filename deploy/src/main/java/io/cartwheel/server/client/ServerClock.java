package io.cartwheel.server.client;

import io.cartwheel.resp.protocol.Reply;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * A server's time, by which it judges expiry. This machine's clock may be wrong, so the server is
 * asked once, and the monotonic clock counts from there.
 */
public record ServerClock(long askedMillis, long askedNanos) {
  /** Takes this machine's time if the user has no right to TIME. */
  public static ServerClock of(RedisConnection server) throws IOException {
    Reply time = server.ask("TIME");
    return new ServerClock(
        time instanceof Reply.Array ? Replies.timeMillis(time) : System.currentTimeMillis(),
        System.nanoTime());
  }

  public long nowMillis() {
    return askedMillis + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - askedNanos);
  }
}
