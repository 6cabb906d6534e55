package io.cartwheel.resp.push;

import io.cartwheel.cluster.ring.EntryId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of CLIENT TRACKING ON.
 *
 * @param choice which keys are tracked
 * @param noLoop whether the connection's own writes go untold
 * @param withDatabase whether each broadcast begins with the database of its keys
 * @param redirect id of the connection that is told instead, 0 for none
 * @param prefixes of the keys for {@link Choice#BCAST}, in order, with one char for each byte; else
 *     none
 */
public record TrackingMode(
    Choice choice, boolean noLoop, boolean withDatabase, long redirect, List<String> prefixes) {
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

  boolean isBroadcast() {
    return choice == Choice.BCAST;
  }

  /** Whether a read of the key can be tracked. */
  boolean covers(EntryId key) {
    return !isBroadcast() || follows(key);
  }

  /** Whether the key has one of the prefixes. */
  boolean follows(EntryId key) {
    return prefixOf(key) != null;
  }

  /** Null if the key has none of them. It cannot have two, since they do not overlap. */
  @Nullable String prefixOf(EntryId key) {
    for (String prefix : prefixes) {
      if (begins(key.key(), prefix)) {
        return prefix;
      }
    }
    return null;
  }

  private static boolean begins(byte[] name, String prefix) {
    int same = 0;
    while (same < Math.min(name.length, prefix.length())
        && Byte.toUnsignedInt(name[same]) == prefix.charAt(same)) {
      same++;
    }
    return same == prefix.length();
  }
}
