package io.cartwheel.server.cli;

import io.cartwheel.server.client.Replies;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What {@code RING TRANSFERS} says, for people.
 *
 * @param sum its last line
 * @param fetching its lines about the nodes that are fetching partitions
 */
record Moves(String sum, List<String> fetching) {
  private static final int BAR_SIGNS = 30;

  /** The last line once the ring has its planned owners. */
  private static final String ENDED = "partitions-to-move=0 nodes-to-leave=0";

  static Moves of(String answer) {
    return new Moves(
        answer.substring(answer.lastIndexOf('\n') + 1),
        answer.lines().filter(line -> line.startsWith("fetching=")).toList());
  }

  boolean haveEnded() {
    return sum.equals(ENDED) && fetching.isEmpty();
  }

  /**
   * Changes with each copy of a partition that has arrived and with whom the moves wait for, but
   * not with bytes or seconds.
   */
  String stage() {
    return sum.replaceAll(" seconds\\S*", "")
        + fetching.stream()
            .map(line -> number(line, "partitions-left") + " " + isUnreachable(line))
            .toList();
  }

  private static boolean isUnreachable(String line) {
    return line.contains(" reachable=no");
  }

  /** A bar for the ring's changes, and a line for each node that is fetching. */
  String text() {
    Stream<String> ring = sum.equals(ENDED) && !haveEnded() ? Stream.of() : Stream.of(bar());
    return Stream.concat(ring, fetching.stream().map(Moves::intake))
        .collect(Collectors.joining(System.lineSeparator()));
  }

  private String bar() {
    long moved = number(sum, "copies-moved");
    long toMove = number(sum, "copies-left");
    if (toMove <= 0) {
      return sum;
    }
    int full = (int) (BAR_SIGNS * moved / (moved + toMove));
    return "[%s%s] %s of %s copies of partitions have moved%s"
        .formatted(
            "#".repeat(full), "-".repeat(BAR_SIGNS - full), moved, moved + toMove, outlook());
  }

  private String outlook() {
    String awaited = Replies.pairs(sum).get(0).get("waiting-for");
    if (awaited != null) {
      return ", waiting for " + awaited.replace(",", ", ");
    }
    return fetching.isEmpty() ? timeLeft(sum) : "";
  }

  private static String intake(String line) {
    long bytes = number(line, "bytes");
    String member = Replies.pairs(line).get(0).get("fetching");
    if (isUnreachable(line)) {
      return "waiting for %s, which is unreachable, and has not confirmed %s of its partitions"
          .formatted(member, number(line, "partitions-left"));
    } else if (bytes + number(line, "bytes-left") == 0) {
      return "%s has %s partitions to fetch".formatted(member, number(line, "partitions-left"));
    }
    return "%s has fetched %s of about %s, at %s/s%s"
        .formatted(
            member,
            MigrationOutput.size(bytes),
            MigrationOutput.size(bytes + number(line, "bytes-left")),
            MigrationOutput.size(number(line, "bytes-per-second")),
            timeLeft(line));
  }

  private static String timeLeft(String line) {
    long seconds = number(line, "seconds-left");
    return seconds < 0 ? "" : ", about " + seconds + " s left";
  }

  private static long number(String line, String name) {
    Matcher found = Pattern.compile("(?:^| )" + name + "=(\\d+)").matcher(line);
    return found.find() ? Long.parseLong(found.group(1)) : -1;
  }
}
