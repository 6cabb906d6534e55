package io.cartwheel.server.setup;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueFactory;
import io.cartwheel.server.support.Fingerprint;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What the routines of a directory have replaced. Each folder carries a copy, by which {@code
 * install} tells a machine's older value from one that is newer than the folder. The machine keeps
 * the copy of its latest folder. Secrets and CAs are listed by their {@link Fingerprint}.
 *
 * @param revision rises with each stage of a rotation and each removal; 0 before the first
 * @param isPasswordShared whether a rotation has made the password an ACL rule, which overrides a
 *     password that a gateway had of its own
 */
public record History(long revision, boolean isPasswordShared, Map<Topic, List<String>> lists) {
  public static final String FILE = "history.conf";
  public static final History NONE = new History(0, false, Map.of());

  /** What a list holds. */
  public enum Topic {
    FORMER_SECRETS,
    FORMER_PASSWORDS,
    /** The CAs that are or were the directory's, unlike those of linked sites. */
    OWN_CAS,
    /** The CAs that no node is to trust any more. */
    RETIRED_CAS,
    /** The peer addresses of removed members. */
    REMOVED_SEEDS;

    String key() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  public List<String> list(Topic topic) {
    return lists.getOrDefault(topic, List.of());
  }

  public boolean isFormerSecret(String secret) {
    return list(Topic.FORMER_SECRETS).contains(Fingerprint.of(secret));
  }

  public boolean isFormerPassword(String password) {
    return list(Topic.FORMER_PASSWORDS).contains(Fingerprint.of(password));
  }

  History plus(Topic topic, Collection<String> items) {
    return with(topic, Stream.concat(list(topic).stream(), items.stream()).distinct().toList());
  }

  History minus(Topic topic, Collection<String> items) {
    return with(topic, list(topic).stream().filter(item -> !items.contains(item)).toList());
  }

  private History with(Topic topic, List<String> items) {
    Map<Topic, List<String>> next = new EnumMap<>(Topic.class);
    next.putAll(lists);
    next.put(topic, items);
    next.values().removeIf(List::isEmpty);
    return new History(revision, isPasswordShared, next);
  }

  History withRevision(long next) {
    return new History(next, isPasswordShared, lists);
  }

  History withSharedPassword() {
    return new History(revision, true, lists);
  }

  /** The text of {@link #FILE}. */
  public String render() {
    return "# cartwheel install refuses an outdated folder by this file. No node reads it.\n"
        + entries();
  }

  String entries() {
    StringBuilder text =
        new StringBuilder("revision = " + revision + "\n")
            .append("shared-password = " + isPasswordShared + "\n");
    for (Topic topic : Topic.values()) {
      text.append(
          topic.key()
              + " = "
              + ConfigValueFactory.fromIterable(list(topic)).render(ConfigRenderOptions.concise())
              + "\n");
    }
    return text.toString();
  }

  /**
   * That of a folder or a machine; {@link #NONE} if its directory has no such file.
   *
   * @throws UserError if the file is damaged
   */
  public static History read(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    try {
      return Files.exists(file) ? of(ConfigFactory.parseString(Files.readString(file))) : NONE;
    } catch (ConfigException | CharacterCodingException e) {
      throw UserError.usage(file + " is damaged; copy it again from a current folder");
    }
  }

  static History of(Config stored) {
    History history =
        new History(stored.getLong("revision"), stored.getBoolean("shared-password"), Map.of());
    for (Topic topic : Topic.values()) {
      history = history.plus(topic, stored.getStringList(topic.key()));
    }
    return history;
  }
}
