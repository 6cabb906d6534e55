package io.cartwheel.conformance.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.LocalCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import org.junit.jupiter.api.Test;

/** Checks the manual's links. Of a link to the web it checks only the form, so it runs offline. */
class ManualLinksTest {
  @Test
  void links_leadToFilesAndHeadingsThatExist() throws IOException {
    List<String> broken = new ArrayList<>();
    int checked = 0;
    for (ManualPage page : ManualPage.all()) {
      broken.addAll(brokenLinks(page));
      checked += links(page).size();
    }
    assertEquals(List.of(), broken);
    assertTrue(checked > 100, "only " + checked + " links were found");
  }

  @Test
  void missingFilesAndHeadings_areFound() throws IOException {
    ManualPage page =
        new ManualPage(
            "docs/sample.md",
            """
            # `WAIT`, pub/sub and read-modify-write
            [a](#wait-pubsub-and-read-modify-write) [b](../README.md#licence) [c](../LICENSE)
            [d](#wait) [e](../README.md#none) [f](none.md) [g](../LICENSE#licence)
            [h](/README.md#licence) [i](/getting-started.md)
            """);
    assertEquals(
        List.of(
            "docs/sample.md: #wait",
            "docs/sample.md: ../README.md#none",
            "docs/sample.md: none.md",
            "docs/sample.md: ../LICENSE#licence",
            "docs/sample.md: /getting-started.md"),
        brokenLinks(page));
  }

  @Test
  void index_linksToEveryPage() throws IOException {
    assertEquals(List.of(), unlinked(ManualPage.under("docs"), "docs/README.md"));
  }

  @Test
  void pagesBesideTheCode_areListedInTheInternals() throws IOException {
    assertEquals(
        List.of(), unlinked(ManualPage.besideCode("main"), "docs/internals/architecture.md"));
    assertEquals(List.of(), unlinked(ManualPage.besideCode("test"), "docs/internals/testing.md"));
  }

  private static List<ManualPage> unlinked(List<ManualPage> pages, String indexName)
      throws IOException {
    assertFalse(pages.isEmpty(), "no pages were found for " + indexName);
    ManualPage index = ManualPage.read(indexName);
    Set<Path> linked = new HashSet<>(Set.of(index.file()));
    links(index).forEach(link -> linked.add(target(index, link)));
    return pages.stream().filter(page -> !linked.contains(page.file())).toList();
  }

  /** As on GitHub, a path with a leading slash begins at the top of the checkout. */
  private static Path target(ManualPage page, URI link) {
    String path = link.getPath();
    return path.startsWith("/")
        ? LocalCluster.CHECKOUT.resolve(path.substring(1)).normalize()
        : page.file().resolveSibling(path).normalize();
  }

  private static List<URI> links(ManualPage page) {
    return page.find("]\\(([^)]*)\\)").stream().map(link -> URI.create(link.group(1))).toList();
  }

  private static List<String> brokenLinks(ManualPage page) throws IOException {
    List<String> broken = new ArrayList<>();
    for (URI link : links(page)) {
      if (!resolves(page, link)) {
        broken.add(page + ": " + link);
      }
    }
    return broken;
  }

  private static boolean resolves(ManualPage page, URI link) throws IOException {
    if (link.isAbsolute()) {
      return link.getScheme().equals("https") && link.getHost() != null;
    }
    if (link.getPath().isEmpty()) {
      return anchors(page).contains(link.getFragment());
    }
    Path target = target(page, link);
    return target.startsWith(LocalCluster.CHECKOUT)
        && Files.exists(target)
        && (link.getFragment() == null
            || anchors(ManualPage.read(target.toString())).contains(link.getFragment()));
  }

  /** The anchors that GitHub gives to a page's headings; it numbers repeated ones. */
  private static Set<String> anchors(ManualPage page) {
    Set<String> anchors = new HashSet<>();
    for (MatchResult heading : page.find("(?m)^#+ (.+)$")) {
      String base =
          heading.group(1).toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
      String anchor = base;
      for (int repeat = 1; !anchors.add(anchor); repeat++) {
        anchor = base + "-" + repeat;
      }
    }
    return anchors;
  }
}
