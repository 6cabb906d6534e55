package io.cartwheel.conformance.differential;

import io.cartwheel.conformance.kit.RawClient;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Where a reply may be other bytes than Redis's. Differences that would change what later commands
 * find cannot be forgiven here: {@code redis-grammar.txt} lists them, and steers clear of them.
 */
final class IntendedDifferences {
  /** Expiries from here on were given as absolute times, and owe nothing to a clock. */
  private static final long ABSOLUTE_MILLIS = 4_000_000_000_000L;

  private static final String LAST_PAGE = "*2\r\n$1\r\n0\r\n";

  private static final Pattern NATURAL = Pattern.compile(":\\d+\r\n");
  private static final Pattern DUMP_FOOT = Pattern.compile("(?s)\\A(\\$.*\r\n.*).{10}\r\n\\z");
  private static final Pattern DUMP_OF_COLLECTION =
      Pattern.compile("(?s)\\A(\\$)\\d+\r\n[^\\x00].*");
  private static final Pattern IDENTITY =
      Pattern.compile("\n(server|version|id|mode)\r\n(\\$\\d+\r\n)?.*");

  private static final Pattern WITH_SCORES = Pattern.compile("B?Z.*");
  private static final String NUMBER = "(-?\\d+(?:\\.\\d+)?(?:e[-+]\\d+)?)(?=\r\n)";
  private static final Pattern DOUBLE = Pattern.compile("(?m)^," + NUMBER);
  private static final Pattern DOUBLE_OR_BULK = Pattern.compile("(?m)^(?:,|\\$\\d+\r\n)" + NUMBER);

  private static final Pattern STREAM_FIGURES =
      Pattern.compile("(radix-tree-\\w+\r\n|idle\r\n|inactive\r\n|\n(?=:\\d{13}\r)):\\d+");
  private static final Pattern IDLE_TIME = Pattern.compile(":\\d+(\r\n:)");

  private IntendedDifferences() {}

  /**
   * Whether two replies that are not equal differ in no more than is intended.
   *
   * @param apartMillis the two servers got each command no further apart than this
   */
  static boolean explain(String[] command, String theirs, String ours, long apartMillis) {
    String name = command[0].toUpperCase(Locale.ROOT);
    return switch (name) {
      // They looked at the clock at different times.
      case "TTL" -> isNear(theirs, ours, apartMillis / 1000 + 1);
      case "PTTL" -> isNear(theirs, ours, apartMillis + 1);
      case "EXPIRETIME" ->
          isNear(theirs, ours, apartMillis / 1000 + 1) && number(theirs) < ABSOLUTE_MILLIS / 1000;
      case "PEXPIRETIME" ->
          isNear(theirs, ours, apartMillis + 1) && number(theirs) < ABSOLUTE_MILLIS;
      // An older version, for older Redises, and so another checksum, which MigrationTest checks.
      // Collections are not packed either; that test gives them to Redis.
      case "DUMP" ->
          isEqualWithout(DUMP_FOOT, theirs, ours)
              || isEqualWithout(DUMP_OF_COLLECTION, theirs, ours);
      // Both the order and the digits may differ.
      case "ZRANDMEMBER" ->
          normalized(DOUBLE_OR_BULK, theirs)
              .lines()
              .sorted()
              .toList()
              .equals(normalized(DOUBLE_OR_BULK, ours).lines().sorted().toList());
      // In RESP3 a coordinate is a double like any other.
      case "GEOPOS",
          "GEOSEARCH",
          "GEORADIUS",
          "GEORADIUS_RO",
          "GEORADIUSBYMEMBER",
          "GEORADIUSBYMEMBER_RO" ->
          isEqualAsNumbers(DOUBLE, theirs, ours);
      // Clocks again; and there is no radix tree here.
      case "XINFO" -> isEqualWithout(STREAM_FIGURES, theirs, ours);
      case "XPENDING" -> isEqualWithout(IDLE_TIME, theirs, ours);
      // The refusal of FREQ goes on to name RING HOTKEYS.
      case "OBJECT" -> theirs.startsWith("-") && ours.startsWith(theirs.strip() + " Use RING");
      // Each says who it is.
      case "HELLO" -> isEqualWithout(IDENTITY, theirs, ours);
      // No order is promised.
      case "HGETALL" -> isPermuted(theirs, ours, 2);
      case "HRANDFIELD" ->
          isPermuted(theirs, ours, command.length == 4 && !theirs.contains("\n*2\r") ? 2 : 1);
      case "HKEYS", "HVALS", "SMEMBERS", "SINTER", "SUNION", "SDIFF", "SPOP", "SRANDMEMBER" ->
          isPermuted(theirs, ours, 1);
      case "HSCAN", "SSCAN" ->
          theirs.startsWith(LAST_PAGE)
              && ours.startsWith(LAST_PAGE)
              && isPermuted(
                  theirs.substring(LAST_PAGE.length()),
                  ours.substring(LAST_PAGE.length()),
                  name.equals("HSCAN") && !List.of(command).contains("NOVALUES") ? 2 : 1);
      case "KEYS" -> theirs.lines().sorted().toList().equals(ours.lines().sorted().toList());
      // Redis does not always find the shortest digits of a score; and -0 is 0 here.
      default ->
          WITH_SCORES.matcher(name).matches() && isEqualAsNumbers(DOUBLE_OR_BULK, theirs, ours);
    };
  }

  private static boolean isEqualAsNumbers(Pattern number, String theirs, String ours) {
    return normalized(number, theirs).equals(normalized(number, ours));
  }

  /** Of each match, the type and the exact value stay. */
  private static String normalized(Pattern number, String reply) {
    return number
        .matcher(reply)
        .replaceAll(found ->
            Matcher.quoteReplacement(
                found.group().charAt(0)
                    + Double.toHexString(Double.parseDouble(found.group(1)) + 0.0)));
  }

  /** Whether both are aggregates of one kind with the same groups of so many items. */
  private static boolean isPermuted(String theirs, String ours, int width) {
    return "*~%".indexOf(theirs.charAt(0)) >= 0
        && theirs.lines().findFirst().equals(ours.lines().findFirst())
        && sortedGroups(theirs, width).equals(sortedGroups(ours, width));
  }

  private static List<String> sortedGroups(String reply, int width) {
    List<String> items = RawClient.elements(reply);
    return IntStream.range(0, items.size() / width)
        .mapToObj(i -> String.join("", items.subList(i * width, (i + 1) * width)))
        .sorted()
        .toList();
  }

  private static boolean isNear(String theirs, String ours, long tolerance) {
    return NATURAL.matcher(theirs).matches()
        && NATURAL.matcher(ours).matches()
        && Math.abs(number(theirs) - number(ours)) <= tolerance;
  }

  private static long number(String reply) {
    return Long.parseLong(RawClient.text(reply));
  }

  /** Of each match only the first group counts. */
  private static boolean isEqualWithout(Pattern part, String theirs, String ours) {
    return part.matcher(theirs).replaceAll("$1").equals(part.matcher(ours).replaceAll("$1"));
  }
}
