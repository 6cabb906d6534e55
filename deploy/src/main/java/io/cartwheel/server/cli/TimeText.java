package io.cartwheel.server.cli;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Reads a point in time in ISO 8601, as {@code date} and {@code journalctl} print it, or as an age.
 */
final class TimeText {
  static final String EXAMPLES =
      "2027-01-04T14:30:00Z, '2027-01-04 15:30 +01:00', 'yesterday 14:30', '2h ago', or Unix time";

  /** Seconds, and then a fraction, or the digits of milli-, micro- or nanoseconds. */
  private static final Pattern UNIX =
      Pattern.compile("@?(\\d{10})(?:\\.(\\d{1,9})|((?:\\d{3}){0,3}))");

  /** Only in lower case, because M means months in Grafana. */
  private static final Pattern AGO =
      Pattern.compile(
          "(\\d{1,6}) ?(s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?|d|days?|w|weeks?) ago");

  /** {@code date} prints the year last. */
  private static final Pattern WITH_TIME =
      Pattern.compile(
          "(?i)(?<day>.+?)[ T](?<time>\\d\\d?:[\\d:.,]+(?: [AP]M)?) ?(?<zone>[A-Z+-]\\S*)?(?<year> \\d{4})?");

  private static final DateTimeFormatter DAY =
      strict(builder().appendPattern("[EEE[,] ][uuuu-MM-dd][MMM d[ uuuu]][d MMM uuuu]"));

  private static final DateTimeFormatter TIME =
      strict(
          builder()
              .appendPattern("[h:mm[:ss] a][H:mm[:ss")
              .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true));

  /**
   * Other abbreviations, such as CST and IST, stand for several zones; java.time would pick one.
   */
  private static final Map<String, String> ABBREVIATIONS =
      Map.of(
          "CET", "+1", "CEST", "+2", "EET", "+2", "EEST", "+3", "JST", "+9", "EST", "-5", "EDT",
          "-4", "MDT", "-6", "PST", "-8", "PDT", "-7");

  private static final ZoneId UTC = ZoneId.of("UTC");

  private TimeText() {}

  /**
   * The instants that a text can mean, each with the zone in which it does. Without a zone, that is
   * both this machine's and UTC, in which backups are named.
   *
   * @throws IllegalArgumentException with a message for users
   */
  static SortedMap<Instant, String> readings(String given, ZonedDateTime now) {
    String text = given.strip().replaceAll("\\h+", " ");
    Matcher unix = UNIX.matcher(text);
    if (unix.matches()) {
      String fraction = Objects.requireNonNullElse(unix.group(2), unix.group(3));
      return only(Instant.EPOCH.plus(Duration.parse("PT" + unix.group(1) + "." + fraction + "S")));
    }
    Matcher ago = AGO.matcher(text);
    if (ago.matches()) {
      Duration age = unit(ago.group(2)).multipliedBy(Long.parseLong(ago.group(1)));
      return only(now.toInstant().minus(age));
    }
    try {
      return calendarTimes(text, now);
    } catch (DateTimeException _) {
      throw malformed();
    }
  }

  private static SortedMap<Instant, String> only(Instant time) {
    return new TreeMap<>(Map.of(time, UTC.getId()));
  }

  private static Duration unit(String word) {
    return switch (word.charAt(0)) {
      case 's' -> Duration.ofSeconds(1);
      case 'm' -> Duration.ofMinutes(1);
      case 'h' -> Duration.ofHours(1);
      case 'd' -> Duration.ofDays(1);
      default -> Duration.ofDays(7);
    };
  }

  private static SortedMap<Instant, String> calendarTimes(String text, ZonedDateTime now) {
    String day = text;
    LocalTime time = LocalTime.MIDNIGHT;
    List<ZoneId> zones = List.of(UTC, now.getZone());
    Matcher parts = WITH_TIME.matcher(text);
    if (parts.matches()) {
      day = parts.group("day") + Objects.requireNonNullElse(parts.group("year"), "");
      time = LocalTime.parse(parts.group("time").replace(',', '.'), TIME);
      zones = parts.group("zone") == null ? zones : List.of(zone(parts.group("zone"), now));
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

  private static ZoneId zone(String name, ZonedDateTime now) {
    if (name.matches("(?i)z|utc|gmt")) {
      return UTC;
    } else if (name.equals(DateTimeFormatter.ofPattern("z", Locale.US).format(now))) {
      return now.getOffset(); // As date prints it on this machine.
    } else if (name.matches("[A-Z]+") && !ABBREVIATIONS.containsKey(name)) {
      throw new IllegalArgumentException(
          "has the unknown or ambiguous zone "
              + name
              + "; allowed: UTC, an offset such as +01:00, a name such as Europe/Berlin");
    }
    return ZoneId.of(name, ABBREVIATIONS);
  }

  private static LocalDate date(String text, LocalDate today) {
    if (text.equalsIgnoreCase("today")) {
      return today;
    } else if (text.equalsIgnoreCase("yesterday")) {
      return today.minusDays(1);
    }
    TemporalAccessor day = DAY.parse(text);
    return day.isSupported(ChronoField.YEAR)
        ? LocalDate.from(day)
        : latest(MonthDay.from(day), today);
  }

  /**
   * A log's day has passed, but it may be tomorrow's date in a zone further west than the log's.
   */
  private static LocalDate latest(MonthDay day, LocalDate today) {
    LocalDate tomorrow = today.plusDays(1);
    return IntStream.of(tomorrow.getYear(), tomorrow.getYear() - 1)
        .filter(day::isValidYear)
        .mapToObj(day::atYear)
        .filter(date -> !date.isAfter(tomorrow))
        .findFirst()
        .orElseThrow(TimeText::malformed);
  }

  private static DateTimeFormatterBuilder builder() {
    return new DateTimeFormatterBuilder().parseCaseInsensitive();
  }

  private static DateTimeFormatter strict(DateTimeFormatterBuilder format) {
    return format.toFormatter(Locale.ENGLISH).withResolverStyle(ResolverStyle.STRICT);
  }

  private static IllegalArgumentException malformed() {
    return new IllegalArgumentException("is not a time; allowed: " + EXAMPLES);
  }
}
