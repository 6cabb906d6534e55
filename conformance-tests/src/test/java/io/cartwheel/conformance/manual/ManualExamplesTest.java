package io.cartwheel.conformance.manual;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.bench.server.FreePorts;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Types every {@code console} block of the manual, command by command, and compares what is
 * printed. A page gets the cluster that it tells its reader to start, or else the one that the
 * index names: with a gateway if an example uses its port, and otherwise a plain one. Pages with
 * the same cluster share it, so each must use keys of its own, and leave three nodes running.
 * {@code -Dcartwheel.pages=REGEX} selects pages.
 */
@Tag("slow")
class ManualExamplesTest {
  private static final String START = "deploy/bin/cartwheel local";
  private static final String START_WITH_GATEWAY = START + " --recommended";

  private static final String TOUR = "docs/getting-started.md";

  /** {@code ContainerTest} types the examples of these pages. */
  private static final Set<String> IN_CONTAINERS =
      Set.of("docs/operating/containers.md", "docs/operating/kubernetes.md");

  private static final int FIRST_PORT = 7001;
  private static final int PORTS = 13;

  /** The ports 7001 to 7013, and their counterparts for cluster clients, HTTP and Sentinel. */
  private static final Pattern PORT = Pattern.compile("\\b(7|8|9|27)0(0[1-9]|1[0-3])\\b");

  private final int port = FreePorts.lowRow(PORTS).get(0);
  private final List<String> failures = new ArrayList<>();

  @TempDir Path directory;

  static Stream<Arguments> pagesByCluster() throws IOException {
    Pattern selected = Pattern.compile(System.getProperty("cartwheel.pages", ""));
    return ManualPage.all().stream()
        .filter(page -> selected.matcher(page.name()).find() && !Example.allOf(page).isEmpty())
        .filter(page -> !IN_CONTAINERS.contains(page.name()))
        .collect(groupingBy(ManualExamplesTest::startCommand, TreeMap::new, toList()))
        .entrySet()
        .stream()
        .map(group -> Arguments.of(group.getKey(), group.getValue()));
  }

  private static String startCommand(ManualPage page) {
    return page.codeLines("sh").stream()
        .filter(line -> line.startsWith(START))
        .map(line -> line.replaceAll(" *#.*", ""))
        .findFirst()
        .orElse(usesGateway(page) ? START_WITH_GATEWAY : START);
  }

  private static boolean usesGateway(ManualPage page) {
    return Example.allOf(page).stream().anyMatch(example -> example.command().contains("-p 7010"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("pagesByCluster")
  @Tag("long")
  @Tag("manual")
  @Timeout(900)
  void examples_printWhatTheManualShows(String start, List<ManualPage> pages) throws IOException {
    String options = withPortsAndDirectory(start);
    try (LocalCluster local =
            new LocalCluster(Stream.of(options.split(" ")).map(this::relocate).toList());
        Terminal terminal = new Terminal(directory.resolve("screen"))) {
      try {
        local.awaitReady();
        for (ManualPage page : pages) {
          // A plain redis-cli cannot ask a TLS port.
          if (!start.contains("--tls")) {
            awaitCalm(terminal);
          }
          type(page, terminal);
        }
      } finally {
        Terminal.killWithDescendants(local.process());
      }
      assertTrue(failures.isEmpty(), () -> String.join("\n", failures) + "\n" + local.output());
    }
  }

  /** A command's options, with the defaults spelled out that {@link #relocate} has to replace. */
  private static String withPortsAndDirectory(String start) {
    boolean isRecommended = start.contains("--recommended");
    String directory = isRecommended ? ".cartwheel/app" : ".cartwheel/local";
    return start.replace(START, "--port 7001")
        + (isRecommended && !start.contains("--gateway") ? " --gateway 7010" : "")
        + (start.contains("--dir") ? "" : " --dir " + directory);
  }

  private void type(ManualPage page, Terminal terminal) throws IOException {
    for (Example written : Example.allOf(page)) {
      Example example = written.map(this::relocate);
      Terminal.Result result = terminal.type(example.command());
      if (result.exitCode() != 0 || !example.shows(result.lines())) {
        failures.add(
            "%s%n$ %s%nexpected %s%nprinted  %s, exit code %d"
                .formatted(
                    page, example.command(), example.output(), result.lines(), result.exitCode()));
      }
    }
    // Otherwise bash would print a notice when a later page kills a node that this one has started.
    terminal.type("disown -a");
  }

  /** Waits until the nodes have caught up with their start, or with the previous page's changes. */
  private void awaitCalm(Terminal terminal) {
    for (int node = port; node < port + 3; node++) {
      String ask = "redis-cli -p " + node + " RING OKTOSTOP";
      Await.quietly(ask, 120_000, () -> terminal.type(ask).lines().equals(List.of("OK")));
    }
  }

  /** Replaces the manual's ports and directory with those of this test. */
  private String relocate(String text) {
    return PORT.matcher(text)
        .replaceAll(found -> Integer.toString(Integer.parseInt(found.group()) - FIRST_PORT + port))
        .replace(".cartwheel/", directory + "/");
  }

  @Test
  void pagesForUsersAndOperators_haveAnExampleNearTheirTop() throws IOException {
    for (ManualPage page : ManualPage.all()) {
      if (page.name().matches(TOUR + "|docs/(using|operating)/.*")) {
        assertTrue(
            Stream.of(page.text().split("\n## ")).limit(2).anyMatch(s -> s.contains("```console")),
            page + " has no tested example in its introduction or its first section");
      }
    }
  }

  @Test
  void readmeAndPagesForUsers_runOnTheClusterThatTheIndexRecommends() throws IOException {
    assertEquals(START_WITH_GATEWAY, startCommand(ManualPage.read("docs/README.md")));
    for (ManualPage page : ManualPage.all()) {
      if (page.name().matches("README.md|" + TOUR + "|docs/using/.*")) {
        assertEquals(START_WITH_GATEWAY, startCommand(page), page.name());
      }
    }
  }

  @Test
  void prompts_appearOnlyInBlocksThatAreTyped() throws IOException {
    for (ManualPage page : ManualPage.all()) {
      long prompts = page.text().lines().filter(line -> line.strip().startsWith("$ ")).count();
      assertEquals(
          prompts, Example.allOf(page).size(), page + " has a prompt outside a console block");
    }
  }

  @Test
  void dots_standForAnyTextOrLines_andAllElseMustBeEqual() {
    Example example = new Example("count", List.of("...", "1 of ...", "2"));

    assertTrue(example.shows(List.of("1 of 2", "2")));
    assertTrue(example.shows(List.of("a", "b", "1 of 2", "2")));
    assertFalse(example.shows(List.of("1 of 2")));
    assertFalse(example.shows(List.of("1 of 2", "3")));
    assertFalse(example.shows(List.of("1 of 2", "2", "2")));
  }
}
