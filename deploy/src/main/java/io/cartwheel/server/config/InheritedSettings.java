package io.cartwheel.server.config;

import io.cartwheel.cluster.ring.ClusterLimits;
import io.cartwheel.resp.push.EventFilter;
import io.cartwheel.server.settings.ConfigValues;
import io.cartwheel.server.settings.LiveSettings;
import io.cartwheel.server.settings.Setting;
import io.cartwheel.server.settings.SettingTable;
import io.cartwheel.server.settings.Settings;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The settings that a gateway has taken from its members; none at a member. Immutable. */
@NullMarked
final class InheritedSettings {
  static final String EVENTS = "notify-keyspace-events";

  /** A gateway needs the first two to connect, and has no site port. */
  private static final Set<String> NEVER =
      Set.of("cluster.name", "cluster.partitions", "site.name");

  static final List<String> NAMES =
      Stream.concat(
              LiveSettings.INHERITED.stream(),
              SettingTable.ALL.stream().filter(Setting::clusterWide).map(Setting::name))
          .filter(name -> !NEVER.contains(name))
          .toList();

  private static final Logger log = LoggerFactory.getLogger(InheritedSettings.class);
  private static final String MAX_VALUE_SIZE = "max-value-size";

  /** A value of this share of the heap still fits into the transport's longest message. */
  private static final int VALUES_PER_HEAP = 6;

  private final Settings own;
  private final Map<String, String> texts;
  private final int databases;
  private final ClusterLimits limits;

  InheritedSettings(Settings own) {
    this(own, Map.of());
  }

  private InheritedSettings(Settings own, Map<String, String> texts) {
    this.own = own;
    this.texts = texts;
    this.databases = (int) number("databases");
    this.limits =
        new ClusterLimits(
            (int) number(MAX_VALUE_SIZE),
            (int) number("version.sibling-limit"),
            number("clock.tolerance"),
            number("reap.floor"));
  }

  /** Chooses anew from the members' settings, which are in order of the members' names. */
  InheritedSettings from(List<Map<String, String>> members, long heapBytes) {
    Map<String, String> next = new TreeMap<>(texts);
    for (String name : NAMES) {
      List<String> values = validValues(name, members);
      if (!own.isGiven(name) && !values.isEmpty()) {
        next.put(name, name.equals(EVENTS) ? union(values) : mostCommon(values));
      }
    }
    next.computeIfPresent(MAX_VALUE_SIZE, (name, text) -> fitted(text, heapBytes));
    return new InheritedSettings(own, next);
  }

  /** A member of a later release may allow values that this one does not. */
  private static List<String> validValues(String name, List<Map<String, String>> members) {
    Setting setting = ConfigNames.setting(name);
    return members.stream()
        .flatMap(member -> Stream.ofNullable(member.get(name)))
        .map(value -> ConfigValues.ownSpelling(setting, value))
        .filter(value -> ConfigValues.wrong(setting, value) == null)
        .toList();
  }

  private static String union(List<String> events) {
    return new EventFilter(String.join("", events)).toString();
  }

  /** The first member wins a tie, so that all gateways choose alike. */
  private static String mostCommon(List<String> values) {
    return Collections.max(
        values, Comparator.comparingInt(value -> Collections.frequency(values, value)));
  }

  private String fitted(String maxValueSize, long heapBytes) {
    long mostBytes = Math.max(own.bytes(MAX_VALUE_SIZE), heapBytes / VALUES_PER_HEAP);
    if (ConfigNames.parseNumber(MAX_VALUE_SIZE, maxValueSize) <= mostBytes) {
      return maxValueSize;
    }
    log.warn(
        "max-value-size is {} at the members, but this gateway's heap allows only {}; raise -Xmx in CARTWHEEL_JAVA_OPTS",
        maxValueSize,
        mostBytes);
    return Long.toString(mostBytes);
  }

  /** The inherited values alone. */
  Map<String, String> texts() {
    return texts;
  }

  /** The inherited value, or else the node's own. */
  String text(String name) {
    return texts.getOrDefault(name, own.text(name));
  }

  private long number(String name) {
    String text = texts.get(name);
    return text == null ? own.bytes(name) : ConfigNames.parseNumber(name, text);
  }

  int databases() {
    return databases;
  }

  ClusterLimits limits() {
    return limits;
  }
}
