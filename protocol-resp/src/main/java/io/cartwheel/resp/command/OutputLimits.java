package io.cartwheel.resp.command;

import java.util.Locale;
import java.util.Map;

/**
 * Redis's client-output-buffer-limit: how much may wait for a client that does not read, for each
 * class of clients. Immutable.
 *
 * @param normal clients that send commands
 * @param replica kept and shown: there are none here
 * @param pubsub clients that have subscribed
 */
public record OutputLimits(Limit normal, Limit replica, Limit pubsub) {
  /** Redis's own. */
  public static final OutputLimits DEFAULT =
      new OutputLimits(
          new Limit(0, 0, 0),
          new Limit(256L << 20, 64L << 20, 60),
          new Limit(32L << 20, 8L << 20, 60));

  private static final Map<String, Long> UNITS =
      Map.of(
          "",
          1L,
          "b",
          1L,
          "k",
          1_000L,
          "kb",
          1L << 10,
          "m",
          1_000_000L,
          "mb",
          1L << 20,
          "g",
          1_000_000_000L,
          "gb",
          1L << 30);

  /**
   * @param hardBytes past it the client is disconnected; 0 for no limit
   * @param softBytes past it for {@code softSeconds} the client is disconnected, too; 0 for no
   *     limit
   * @param softSeconds see {@code softBytes}
   */
  public record Limit(long hardBytes, long softBytes, long softSeconds) {
    /** Whether this is more than may wait for long. */
    public boolean isPastSoft(long bytes) {
      return softBytes > 0 && bytes > softBytes;
    }

    /**
     * Whether the client is to be disconnected.
     *
     * @param secondsPastSoft for how long {@link #isPastSoft} has held
     */
    public boolean isPassed(long bytes, long secondsPastSoft) {
      return (hardBytes > 0 && bytes > hardBytes)
          || (isPastSoft(bytes) && secondsPastSoft >= softSeconds);
    }

    private String text(String name) {
      return name + " " + hardBytes + " " + softBytes + " " + softSeconds;
    }
  }

  /**
   * These limits, changed for the classes that the text names.
   *
   * @param text one or more of {@code class hard soft seconds}, such as {@code pubsub 32mb 8mb 60}
   * @throws IllegalArgumentException if it is anything else; the message is Redis's
   */
  public OutputLimits with(String text) {
    String[] words = text.trim().toLowerCase(Locale.ROOT).split("\\s+", -1);
    if (words.length % 4 != 0) {
      throw new IllegalArgumentException(
          "Wrong number of arguments in buffer limit configuration.");
    }
    OutputLimits limits = this;
    for (int i = 0; i < words.length; i += 4) {
      Limit limit = new Limit(bytes(words[i + 1]), bytes(words[i + 2]), seconds(words[i + 3]));
      limits =
          switch (words[i]) {
            case "normal" -> new OutputLimits(limit, limits.replica, limits.pubsub);
            case "slave", "replica" -> new OutputLimits(limits.normal, limit, limits.pubsub);
            case "pubsub" -> new OutputLimits(limits.normal, limits.replica, limit);
            default ->
                throw new IllegalArgumentException(
                    "Invalid client class specified in buffer limit configuration.");
          };
    }
    return limits;
  }

  /** Those of a client that has subscribed to something, or of one that has not. */
public Limit of(boolean isSubscribed) { return isSubscribed ? pubsub : normal; }

private static long bytes(String text) {
    String unit = text.replaceFirst("^[0-9]{1,12}", "");
    Long factor = UNITS.get(unit);
    if (factor == null || unit.length() == text.length()) {
      throw wrong();
    }
    return Long.parseLong(text.substring(0, text.length() - unit.length())) * factor;
  }

  private static long seconds(String text) {
    if (!text.matches("[0-9]{1,9}")) {
      throw wrong();
    }
    return Long.parseLong(text);
  }

  private static IllegalArgumentException wrong() {
    return new IllegalArgumentException(
        "Error in hard, soft or soft_seconds setting in buffer limit configuration.");
  }

  /** As CONFIG GET shows it. */
  @Override
  public String toString() {
    return normal.text("normal") + " " + replica.text("slave") + " " + pubsub.text("pubsub");
  }
}
