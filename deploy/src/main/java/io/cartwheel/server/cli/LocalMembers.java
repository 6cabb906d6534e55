package io.cartwheel.server.cli;

import io.cartwheel.cluster.ring.Consistency;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The members of one site of {@code cartwheel local}, whose files have the same level. */
@NullMarked
record LocalMembers(List<LocalNode> nodes, boolean awaitsLevel) {
  /** The nodes of a site that have yet to be prepared, and their peer addresses. */
  record Site(List<LocalNode> nodes, List<String> seeds, String secret) {}

  /**
   * Writes the nodes' settings files, with the level that {@link LocalLevel} chooses for each site.
   * A conflict at one site leaves the levels in all files as they are.
   */
  static List<LocalMembers> prepare(
      Path directory, List<Site> sites, LocalLevel.@Nullable Wish wish) {
    List<LocalLevel> levels = sites.stream().map(site -> writeAndRead(directory, site)).toList();
    // A site whose directories have been deleted comes back with the level of the others.
    Consistency otherwise =
        levels.stream()
            .flatMap(level -> level.present().stream())
            .findFirst()
            .orElse(Consistency.TRANSACTIONAL);
    List<LocalLevel.Choice> choices =
        levels.stream().map(level -> level.choose(wish, otherwise)).toList();
    List<LocalMembers> members = new ArrayList<>();
    for (int site = 0; site < sites.size(); site++) {
      LocalLevel.Choice choice = choices.get(site);
      choice.writeToFiles();
      if (choice.note() != null) {
        System.out.println((sites.size() == 1 ? "" : LocalSites.name(site) + ": ") + choice.note());
      }
      // A change of an existing cluster can wait for a member that its user has yet to start.
      boolean awaitsLevel = levels.get(site).isNew() && choice.level().isTransactional();
      members.add(new LocalMembers(sites.get(site).nodes(), awaitsLevel));
    }
    return members;
  }

  private static LocalLevel writeAndRead(Path directory, Site site) {
    boolean isUsed = site.nodes().stream().anyMatch(LocalNode::hasDirectory);
    site.nodes().forEach(node -> node.prepare(site.seeds(), site.secret()));
    List<Path> files = site.nodes().stream().map(LocalNode::settings).toList();
    return LocalLevel.read(
        directory,
        site.nodes().get(0).port(),
        files,
        isUsed ? StoredLevel.readAll(LocalNode.java(), files) : List.of());
  }

  void awaitServing() {
    nodes.forEach(node -> node.awaitServing(awaitsLevel));
  }
}
