package io.cartwheel.server.cli;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads a point in time as people, logs, {@code date} and {@code git log} write it. Pure. */
final class TimeText {
  static final String EXAMPLES =
      "2027-01-04T14:30:00Z, '2027-01-04 15:30 +01:00', 'yesterday 14:30', '2h ago', or Unix time";

  private static final Pattern UNIX =
      Pattern.compile("@?(\\d{10})(?:\\.|(?=(?:\\d{3})*$))(\\d{1,9})?");
  private static final String AMOUNT =
      "(\\d{1,6}) ?(s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?|d|days?|w|weeks?)(?![a-z])";
  private static final Pattern AGO = Pattern.compile("(?:now ?)?-? ?(?:" + AMOUNT + " ?)+(?:ago)?");

  /** The basic format of ISO 8601, which the IDs of backups have. */
  private static final Pattern COMPACT = Pattern.compile("(?i)^(\\d{8})T(\\d\\d)(\\d\\d)(\\d\\d)");

  /** As in the access logs of Apache and nginx. */
  private static final Pattern ACCESS_LOG = Pattern.compile("^(\\d\\d)/([A-Za-z]{3})/(\\d{4}):");

  /**
   * Go, and so Helm and Docker, print the zone's name after its offset; Java adds it in brackets.
   */
  private static final Pattern NAMED_OFFSET =
      Pattern.compile("( [+-]\\d{4}|[+-]\\d\\d:\\d\\d)(?: [A-Z]{3,5}| [+-]\\d{2,4}|\\[.+])$");

  private static final Pattern FULL_HOUR = Pattern.compile("(?i)(?<!\\S)(\\d{1,2}) ?([ap]m)\\b");

  private static final Pattern CLOCK =
      Pattern.compile(
          "(?i)(?:^| |(?<=\\d)T)(\\d{1,2}):(\\d\\d)(?::(\\d\\d)(?:[.,](\\d{1,9}))?)?(?: ?([ap])m\\b)?");

  /** Searched for after the time of day. */
  private static final Pattern ZONE =
      Pattern.compile(
          "(?:UTC|GMT)?[+-]\\d{1,2}(?::?\\d\\d)?(?![\\d-])|[A-Za-z]+/[\\w/+-]+|\\b(?:(?i:z|utc|gmt)|[A-Z]{3,5})\\b");

  /** Other abbreviations, such as CST and IST, stand for several zones. */
  private static final Map<String, Integer> ZONE_HOURS =
      Map.of(
          "CET", 1, "CEST", 2, "EET", 2, "EEST", 3, "JST", 9, "EST", -5, "EDT", -4, "MDT", -6,
          "PST", -8, "PDT", -7);

  /** As journalctl and syslog write a day. */
  private static final Pattern WITHOUT_YEAR = Pattern.compile("[A-Za-z]{3,9} \\d{1,2}");

  private static final Pattern CAPITAL_M = Pattern.compile("\\d ?M(?![A-Za-z])");

  private static final List<String> DATES =
      List.of(
          "[EEE ]uuuu-M-d",
          "uuuu/M/d",
          "uuuuMMdd",
          "d.M.uuuu",
          "M/d/uuuu",
          "d/M/uuuu",
          "[EEE ]d MMM uuuu",
          "[EEE ]MMM d uuuu",
          "d MMMM uuuu",
          "MMMM d uuuu");

  private TimeText() {}

  /**
   * The instants that a text can mean, each with the zone in which it does. Without a zone, that is
   * both this machine's and UTC, in which backups are named.
   *
   * @throws IllegalArgumentException with a message for users
   */
  static SortedMap<Instant, String> readings(String given, ZonedDateTime now) {
    String text = given.strip();
    Instant exact =
        exactTime(text.toLowerCase(Locale.ROOT).replaceFirst("^an? ", "1 "), now.toInstant());
    try {
      return exact != null
          ? new TreeMap<>(Map.of(exact, "UTC"))
          : calendarTimes(normalized(text), now);
    } catch (DateTimeException e) {
      throw malformed();
    }
  }

  /** Whether the text has the unit M, which means minutes here and months in Grafana. */
  static boolean hasCapitalM(String text) {
    return CAPITAL_M.matcher(text).find();
  }

  /** Rewrites other notations into those of {@link #CLOCK}, {@link #ZONE} and {@link #DATES}. */
  private static String normalized(String given) {
    String text = COMPACT.matcher(given).replaceFirst("$1 $2:$3:$4");
    text = ACCESS_LOG.matcher(text).replaceFirst("$1 $2 $3 ");
    text = NAMED_OFFSET.matcher(text).replaceFirst("$1");
    return FULL_HOUR.matcher(text).replaceFirst("$1:00 $2");
  }

  private static @Nullable Instant exactTime(String text, Instant now) {
    Matcher unix = UNIX.matcher(text);
    if (unix.matches()) {
      return Instant.ofEpochSecond(Long.parseLong(unix.group(1))).plusNanos(nanos(unix.group(2)));
    } else if (!text.equals("now") && !AGO.matcher(text).matches()) {
      return null;
    }
    return now.minus(
        Pattern.compile(AMOUNT)
            .matcher(text)
            .results()
            .map(
                amount -> unit(amount.group(2)).getDuration().multipliedBy(number(amount.group(1))))
            .reduce(Duration.ZERO, Duration::plus));
  }

  private static ChronoUnit unit(String word) {
    return switch (word.charAt(0)) {
      case 's' -> ChronoUnit.SECONDS;
      case 'm' -> ChronoUnit.MINUTES;
      case 'h' -> ChronoUnit.HOURS;
      case 'd' -> ChronoUnit.DAYS;
      default -> ChronoUnit.WEEKS;
    };
  }

  private static SortedMap<Instant, String> calendarTimes(String text, ZonedDateTime now) {
    Matcher clock = CLOCK.matcher(text);
    LocalTime time = LocalTime.MIDNIGHT;
    List<ZoneId> zones = List.of(ZoneId.of("UTC"), now.getZone());
    String day = text;
    if (clock.find()) {
      time = timeOfDay(clock);
      Matcher zone = ZONE.matcher(text.substring(clock.end()));
      zones = zone.find() ? List.of(zone(zone.group(), now)) : zones;
      day = (text.substring(0, clock.start()) + " " + zone.replaceFirst("")).strip();
      if (day.isEmpty()) {
        requirePassed(time, now.withZoneSameInstant(zones.get(zones.size() - 1)));
        day = "today";
      }
    }
    SortedMap<Instant, String> readings = new TreeMap<>();
    for (ZoneId zone : zones) {
      LocalDateTime local = date(day, now.withZoneSameInstant(zone).toLocalDate()).atTime(time);
      // When summer time ends, an hour occurs twice.
      for (ZoneOffset offset : zone.getRules().getValidOffsets(local)) {
        readings.putIfAbsent(
            local.toInstant(offset),
            zone.getRules().isFixedOffset() ? zone.getId() : zone + " at " + offset);
      }
    }
    if (readings.isEmpty()) {
      throw new IllegalArgumentException(
          "does not exist, because the clocks were put forward then");
    }
    return readings;
  }

  /** Just after midnight, today's 23:50 would select the latest backup, which has the damage. */
  private static void requirePassed(LocalTime time, ZonedDateTime now) {
    if (time.isAfter(now.toLocalTime())) {
      throw new IllegalArgumentException(
          "is ambiguous: %s is still to come in %s; add the day, as in 'yesterday %s'"
              .formatted(time, now.getZone(), time));
    }
  }

  private static LocalTime timeOfDay(Matcher clock) {
    int hour = number(clock.group(1));
    if (clock.group(5) != null) {
      if (hour > 12) {
        throw malformed();
      }
      hour = hour % 12 + (clock.group(5).equalsIgnoreCase("p") ? 12 : 0);
    }
    return LocalTime.of(
        hour, number(clock.group(2)), number(clock.group(3)), nanos(clock.group(4)));
  }

  private static ZoneId zone(String name, ZonedDateTime now) {
    Integer hours = ZONE_HOURS.get(name);
    if (name.matches("(?i)z|utc|gmt")) {
      return ZoneId.of("UTC");
    } else if (name.equals(DateTimeFormatter.ofPattern("z", Locale.US).format(now))) {
      return now.getOffset(); // As date prints it on this machine.
    } else if (hours != null) {
      return ZoneOffset.ofHours(hours);
    } else if (name.matches("[A-Z]+")) {
      throw new IllegalArgumentException(
          "has the unknown or ambiguous zone "
              + name
              + "; allowed: UTC, an offset such as +01:00, a name such as Europe/Berlin");
    }
    return ZoneId.of(name);
  }

  private static LocalDate date(String text, LocalDate today) {
    if (text.equalsIgnoreCase("today")) {
      return today;
    } else if (text.equalsIgnoreCase("yesterday")) {
      return today.minusDays(1);
    }
    String words = text.replaceAll("[,\\s]+", " ").strip();
    if (WITHOUT_YEAR.matcher(words).matches()) {
      return latestDate(words, today);
    }
    List<LocalDate> dates = parseDates(words);
    if (dates.isEmpty()) {
      throw malformed();
    } else if (dates.size() > 1) {
      throw new IllegalArgumentException(
          "is ambiguous: the day can be "
              + dates.get(0)
              + " or "
              + dates.get(1)
              + "; write it that way");
    }
    return dates.get(0);
  }

  /**
   * A log's day has passed, but it may be tomorrow's date in a zone further west than the log's.
   */
  private static LocalDate latestDate(String monthAndDay, LocalDate today) {
    LocalDate latest = today.plusDays(1);
    return Stream.of(latest.getYear(), latest.getYear() - 1)
        .flatMap(year -> parseDates(monthAndDay + " " + year).stream())
        .filter(date -> !date.isAfter(latest))
        .findFirst()
        .orElseThrow(TimeText::malformed);
  }

  private static List<LocalDate> parseDates(String text) {
    return DATES.stream().flatMap(pattern -> parseDate(text, pattern).stream()).distinct().toList();
  }

  private static Optional<LocalDate> parseDate(String text, String pattern) {
    DateTimeFormatter format =
        new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .appendPattern(pattern)
            .toFormatter(Locale.ENGLISH)
            .withResolverStyle(ResolverStyle.STRICT);
    try {
      return Optional.of(LocalDate.parse(text, format));
    } catch (DateTimeException otherPattern) {
      return Optional.empty();
    }
  }

  private static int nanos(@Nullable String fraction) {
    return number((Objects.requireNonNullElse(fraction, "") + "0".repeat(9)).substring(0, 9));
  }

  private static int number(@Nullable String digits) {
    return digits == null ? 0 : Integer.parseInt(digits);
  }

  private static IllegalArgumentException malformed() {
    return new IllegalArgumentException("is not a time; allowed: " + EXAMPLES);
  }
}
