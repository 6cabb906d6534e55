package io.cartwheel.server.setup;

import static com.typesafe.config.ConfigUtil.quoteString;

import io.cartwheel.server.settings.ConfigFile;
import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.TextFile;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.CaBundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What all members of a linked site have in common. Its record is the members' own files, and not
 * {@code cluster.conf}, so settings that an operator has written by hand count too.
 *
 * @param shared the {@code site.} settings that are the same at each member, by name
 * @param portOffset from a member's port for tools to its site port
 * @param authorities the CAs that the members trust, with those of the other sites
 */
public record SitePlan(Map<String, String> shared, int portOffset, CaBundle authorities) {
  static final String NAME = "site.name";
  static final String SECRET = "site.secret";

  private static final String PORT = "site.port";
  private static final String BIND = "site.bind";
  private static final String ANNOUNCE = "site.announce";
  private static final int DEFAULT_PORT_OFFSET = 11_000;

  static SitePlan create(String name, String secret) {
    return new SitePlan(
        Map.of(NAME, name, SECRET, secret, "site.tls", "yes"),
        DEFAULT_PORT_OFFSET,
        CaBundle.parse(""));
  }

  /** The site's settings, read from the first member's folder that has a site port. */
  static Optional<SitePlan> inFolders(Path root, ClusterPlan plan) throws IOException {
    for (PlannedNode member : plan.members()) {
      Path file = root.resolve(member.folder()).resolve(member.role().settingsFile);
      Map<String, String> texts =
          Files.exists(file) ? FileSettings.read(file, warning -> {}) : Map.of();
      if (hasPort(texts)) {
        Path trusted = file.resolveSibling(SettingsText.CA_FILE);
        return of(texts, CaBundle.parse(Files.exists(trusted) ? TextFile.read(trusted) : ""));
      }
    }
    return Optional.empty();
  }

  /** From one member's settings by name; empty if it has no site port. */
  static Optional<SitePlan> of(Map<String, String> texts, CaBundle authorities) {
    if (!hasPort(texts)) {
      return Optional.empty();
    }
    Map<String, String> shared = siteSettings(texts);
    shared
        .keySet()
        .removeIf(name -> name.equals(PORT) || name.equals(BIND) || name.equals(ANNOUNCE));
    Settings ports =
        new Settings(
            Map.of(
                PORT,
                texts.getOrDefault(PORT, "0"),
                "tls-port",
                texts.getOrDefault("tls-port", "6380")));
    return Optional.of(
        new SitePlan(shared, ports.number(PORT) - ports.number("tls-port"), authorities));
  }

  /** Whether a member with these settings takes part in links. */
  public static boolean hasPort(Map<String, String> texts) {
    return !texts.getOrDefault(PORT, "0").equals("0");
  }

  String text(String setting) {
    return shared.getOrDefault(setting, "");
  }

  Address addressOf(PlannedNode member) {
    int port = member.port() + portOffset;
    if (port < 1 || port > 65_535) {
      throw UserError.usage(
          "%s would have the site port %d; give it another port".formatted(member, port));
    }
    return new Address(member.host(), port);
  }

  Map<String, String> settingsOf(PlannedNode member) {
    Map<String, String> texts = new TreeMap<>(shared);
    texts.put(BIND, member.bind());
    texts.put(PORT, Integer.toString(addressOf(member).port()));
    if (!member.hasIpAddress()) {
      texts.put(ANNOUNCE, addressOf(member).toString());
    }
    return texts;
  }

  /** A file's text with the {@code site.} settings among some, before what CONFIG REWRITE saved. */
  public static String addTo(String text, Map<String, String> settings) {
    String saved = ConfigFile.savedPart(text);
    StringBuilder next =
        new StringBuilder(text.substring(0, text.length() - saved.length()).stripTrailing());
    next.append("\n\n# The links to other sites.\n");
    siteSettings(settings)
        .forEach((name, value) ->
            next.append("cartwheel.%s = %s\n".formatted(name, quoteString(value))));
    return next + saved;
  }

  private static Map<String, String> siteSettings(Map<String, String> texts) {
    Map<String, String> found = new TreeMap<>(texts);
    found.keySet().removeIf(name -> !name.startsWith("site."));
    return found;
  }

  @Override
  public String toString() {
    return "site " + text(NAME);
  }
}
