package io.cartwheel.server.cli;

import static java.util.stream.Collectors.joining;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.server.settings.ConfigFile;
import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Settles the consistency level of one cluster of {@code cartwheel local}, before its nodes start.
 *
 * <p>Members that all start with another level change their keys to it. So an option chooses only
 * the level of a new cluster, and a file that names none, as before release 1.7.0, gets the one
 * that the data has. An edit of all files still changes the level, as in any cluster.
 */
@NullMarked
final class LocalLevel {
  static final String VARIABLE = "CARTWHEEL_KEYSPACES_DEFAULT_CONSISTENCY";

  private static final String SETTING = "keyspaces.default.consistency";

  /**
   * A level that the user asks for.
   *
   * @param source the option or variable, for messages
   */
  record Wish(Consistency level, String source) {}

  /**
   * @param unnamed the files that have yet to get the level
   * @param note what the user should know; null if the level is the expected one
   */
  record Choice(Consistency level, List<Path> unnamed, @Nullable String note) {
    void writeToFiles() {
      for (Path file : unnamed) {
        try {
          ConfigFile.add(file, SETTING, level.word());
        } catch (IOException e) {
          throw new UserError(
              UserError.OTHER,
              "settings file '%s' cannot be written: %s; add cartwheel.%s = %s to it"
                  .formatted(file, e.getMessage(), SETTING, level.word()));
        }
      }
    }
  }

  private final Path directory;
  private final int port;
  private final List<Path> files;
  private final List<StoredLevel> stored;
  private final Map<Path, Consistency> named = new LinkedHashMap<>();

  private LocalLevel(Path directory, int port, List<Path> files, List<StoredLevel> stored) {
    this.directory = directory;
    this.port = port;
    this.files = files;
    this.stored = stored;
  }

  /**
   * @param port of the cluster's first node
   * @param files the settings of its nodes
   * @param stored what their data directories have
   * @throws UserError if a file is invalid
   */
  static LocalLevel read(Path directory, int port, List<Path> files, List<StoredLevel> stored) {
    LocalLevel cluster = new LocalLevel(directory, port, files, stored);
    for (Path file : files) {
      // The node logs the warnings.
      String word = FileSettings.read(file, warning -> {}).get(SETTING);
      if (word != null) {
        cluster.named.put(file, parse(word, "settings file '" + file + "': "));
      }
    }
    return cluster;
  }

  /** Null if the environment names no level. */
  static @Nullable Wish wishOf(Map<String, String> environment) {
    String word = environment.get(VARIABLE);
    return word == null
        ? null
        : new Wish(parse(word, "environment variable " + VARIABLE + ": "), VARIABLE);
  }

  /**
   * @param origin begins the message for an unknown word
   */
  static Consistency parse(String word, String origin) {
    try {
      return Consistency.parse(word);
    } catch (IllegalArgumentException unknown) {
      throw UserError.usage(origin + unknown.getMessage());
    }
  }

  /** A node that was down during a change has an older level. */
  private Optional<StoredLevel.Known> latest() {
    return stored.stream()
        .filter(StoredLevel.Known.class::isInstance)
        .map(StoredLevel.Known.class::cast)
        .max(Comparator.comparingLong(StoredLevel.Known::epoch));
  }

  /** Whether the nodes are about to found the cluster. */
  boolean isNew() {
    return latest().isEmpty();
  }

  /** The level of the data, or else of a file; empty if neither has one. */
  Optional<Consistency> present() {
    return latest().map(StoredLevel.Known::level).or(() -> named.values().stream().findFirst());
  }

  /**
   * Changes nothing.
   *
   * @param otherwise the level if there is neither a wish nor a {@link #present} one
   * @throws UserError if the wish and the files disagree, or the level of the data is in doubt
   */
  Choice choose(@Nullable Wish wish, Consistency otherwise) {
    StoredLevel.Known data = latest().orElse(null);
    if (data != null && !data.followsFiles()) {
      return new Choice(data.level(), List.of(), noteOnCommands(data.level(), wish));
    }
    List<Path> unnamed = files.stream().filter(file -> !named.containsKey(file)).toList();
    if (data == null && !unnamed.isEmpty()) {
      requireNoUnreadableData();
    }
    Consistency before = present().orElse(wish == null ? otherwise : wish.level());
    Consistency level = levelOfAllFiles(before);
    if (wish != null && wish.level() != level) {
      throw conflict(wish, level, data != null && data.level() == level);
    }
    String note =
        level == before
            ? noteOnKept(level, wish)
            : "the keys change from %s to %s, as the nodes' settings files say; RING KEYSPACE STATUS shows the progress"
                .formatted(before.word(), level.word());
    return new Choice(level, unnamed, note);
  }

  private void requireNoUnreadableData() {
    for (StoredLevel one : stored) {
      if (one instanceof StoredLevel.Unreadable unreadable) {
        throw new UserError(
            UserError.OTHER,
            "the consistency level of the data in '%s' cannot be read: %s; repair that, or set cartwheel.%s in each node's settings file"
                .formatted(directory, unreadable.reason(), SETTING));
      }
    }
  }

  private Consistency levelOfAllFiles(Consistency ofUnnamed) {
    List<Consistency> levels =
        files.stream().map(file -> named.getOrDefault(file, ofUnnamed)).distinct().toList();
    if (levels.size() > 1) {
      throw UserError.usage(
          "the settings files in '%s' differ in cartwheel.%s: %s; give all the same level%s"
              .formatted(
                  directory,
                  SETTING,
                  files.stream().map(this::describe).collect(joining(", ")),
                  isNew() ? "" : ". The keys are " + ofUnnamed.word()));
    }
    return levels.get(0);
  }

  private String describe(Path file) {
    Consistency level = named.get(file);
    return directory.relativize(file) + " has " + (level == null ? "none" : level.word());
  }

  private UserError conflict(Wish wish, Consistency level, boolean isOfData) {
    String conflict =
        "%s asks for %s keys, but %s %s; give --consistency %s, or another --dir"
            .formatted(
                wish.source(),
                wish.level().word(),
                (isOfData ? "those in '%s' are" : "the settings files in '%s' say")
                    .formatted(directory),
                level.word(),
                level.word());
    String change =
        ". To change the level, start the cluster and run: cartwheel ring --port %d --wait keyspace set default consistency %s"
            .formatted(port, wish.level().word());
    return UserError.usage(isOfData ? conflict + change : conflict);
  }

  /** No refusal, because the nodes ignore their files, so that no start can change the level. */
  private static @Nullable String noteOnCommands(Consistency level, @Nullable Wish wish) {
    return wish == null || wish.level() == level
        ? noteOnKept(level, wish)
        : "the keys stay %s, although %s asks for %s: since RING KEYSPACE has changed this cluster, only that command sets its level"
            .formatted(level.word(), wish.source(), wish.level().word());
  }

  private static @Nullable String noteOnKept(Consistency level, @Nullable Wish wish) {
    return wish == null && level != Consistency.TRANSACTIONAL
        ? "the keys are " + level.word() + ", the level of this directory"
        : null;
  }
}
