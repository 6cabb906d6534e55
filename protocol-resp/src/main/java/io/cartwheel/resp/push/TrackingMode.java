package io.cartwheel.resp.push;

import java.util.List;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import io.cartwheel.cluster.ring.EntryId;
/**
 * The options of CLIENT TRACKING ON.
 *
 * @param choice which keys are tracked
 * @param noLoop whether the connection's own writes go untold
 * @param redirect id of the connection that is told instead, 0 for none
 * @param prefixes of the keys for {@link Choice#BCAST}, in order, with one char for each byte; else none
 */
public record TrackingMode(Choice choice, boolean noLoop, long redirect, List<String> prefixes) {
  /** Which keys are tracked. */
  public enum Choice {
    /** Those that it reads. */
    READ,
    /** Those that it reads after CLIENT CACHING YES. */
    OPTIN,
    /** Those that it reads, but not after CLIENT CACHING NO. */
    OPTOUT,
    /** All with one of the prefixes. */
    BCAST
  }

  /** Whether the key has one of the prefixes. */
  boolean follows(EntryId key) {
    return prefixes.stream().anyMatch(new String(key.key(), ISO_8859_1)::startsWith);
  }
}
