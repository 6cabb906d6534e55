package io.cartwheel.server.setup;

import static java.util.stream.Collectors.joining;

import io.cartwheel.cluster.site.Site;
import io.cartwheel.server.support.UserError;
import io.cartwheel.server.tls.CaBundle;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Prepares the directories of several clusters for linking: each member gets a site port and the
 * sites' secret, and each machine the CAs of all sites. What a directory has already stays, so a
 * run can be repeated, and a further site added.
 */
public final class SiteLinking {
  private static final int MAX_SITES = 8;

  private record Linked(OpenDirectory directory, SitePlan site) {}

  private SiteLinking() {}

  /**
   * @param sites by name
   * @return the operator's next steps
   */
  public static String run(Map<String, SetupDirectory> sites) throws IOException {
    if (sites.size() < 2 || sites.size() > MAX_SITES) {
      throw UserError.usage(
          "option --link must name 2 to " + MAX_SITES + " sites, each as NAME=DIR");
    } else if (!sites.keySet().stream().allMatch(Site::isValidName)) {
      throw UserError.usage(
          "a site's name is wrong; allowed: up to 32 lower-case letters, digits and dashes, beginning with a letter");
    }
    Map<String, OpenDirectory> opened = new LinkedHashMap<>();
    try {
      for (Map.Entry<String, SetupDirectory> site : sites.entrySet()) {
        opened.put(site.getKey(), site.getValue().open());
      }
      return link(plan(opened));
    } finally {
      for (OpenDirectory directory : opened.values()) {
        directory.close();
      }
    }
  }

  private static List<Linked> plan(Map<String, OpenDirectory> directories) throws IOException {
    Map<String, SitePlan> present = new LinkedHashMap<>();
    for (Map.Entry<String, OpenDirectory> entry : directories.entrySet()) {
      entry.getValue().site().ifPresent(site -> present.put(entry.getKey(), site));
    }
    List<String> secrets =
        present.values().stream().map(site -> site.text(SitePlan.SECRET)).distinct().toList();
    if (secrets.size() > 1 || secrets.contains("")) {
      throw UserError.usage(
          "the members' folders of %s lack a common site.secret; write it into them"
              .formatted(String.join(", ", present.keySet())));
    }
    String secret = secrets.isEmpty() ? Rotating.newSecret() : secrets.getFirst();
    List<Linked> all = new ArrayList<>();
    directories.forEach((name, directory) -> {
      SitePlan site = present.getOrDefault(name, SitePlan.create(name, secret));
      if (!site.text(SitePlan.NAME).equals(name)) {
        throw UserError.usage(
            "%s is %s, and a site keeps its name".formatted(directory.root(), site));
      }
      // Refuses a port that is too high before any directory has changed.
      directory.plan().members().forEach(site::addressOf);
      all.add(new Linked(directory, site));
    });
    return all;
  }

  private static String link(List<Linked> all) throws IOException {
    CaBundle authorities = CaBundle.parse("");
    for (Linked one : all) {
      authorities = authorities.plus(one.directory.trusted());
    }
    StringBuilder steps = new StringBuilder();
    for (Linked one : all) {
      one.directory.link(one.site, authorities);
      String seeds =
          one.directory.plan().members().stream()
              .map(member -> one.site.addressOf(member).toString())
              .collect(joining(","));
      steps.append("The seeds of %s are %s\n\n".formatted(one.site, seeds));
      steps.append(
          new NextSteps(one.directory.root(), one.directory.plan()).afterLinking(one.site));
      steps.append('\n');
    }
    return steps
        + """
        Restart the members that have new settings, one at a time. For each new site, read the id in its
        RING SITE STATUS. Send RING SITE ADD NAME ID SEEDS at an existing site, and then RING SITE JOIN
        with that site's seeds at the new one.
        """;
  }
}
