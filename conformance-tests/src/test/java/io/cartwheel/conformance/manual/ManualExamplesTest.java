package io.cartwheel.conformance.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.LocalCluster;
import io.cartwheel.conformance.kit.TestCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Types every {@code console} block of the manual, command by command, and compares what is
 * printed. In an expected line {@code ...} stands for any text, and a line of nothing else for any
 * lines. All pages share one cluster, so each must use keys of its own.
 */
@Tag("slow")
class ManualExamplesTest {
  private static final String END = "--end-of-output--";
  private static final String TOUR = "docs/getting-started.md";

  /** They listen at 7001 and the ports after it. */
  private static final int NODES = 5;

  @TempDir Path directory;

  private record Step(ManualPage page, String command, List<String> expected) {}

  @Test
  @Tag("long")
  @Tag("manual")
  @Timeout(300)
  void examples_printWhatTheManualShows() throws IOException {
    List<Step> tour = steps(ManualPage.read(TOUR));
    assertFalse(tour.size() < 10, "a tour of " + tour.size() + " steps");
    List<Step> steps = new ArrayList<>();
    for (ManualPage page : ManualPage.all()) {
      if (!page.name().equals(TOUR)) {
        steps.addAll(steps(page));
      }
    }
    // The tour comes last, because it kills and replaces nodes.
    steps.addAll(tour);
    int port = TestCluster.freePorts(NODES).get(0);
    List<String> options =
        List.of("--port", Integer.toString(port), "--dir", directory.resolve("local").toString());
    try (LocalCluster local = new LocalCluster(options).awaitReady();
        Shell shell = new Shell()) {
      try {
        awaitInSync(shell, port);
        for (Step step : steps) {
          String command = replaceNames(step.command, port);
          List<String> printed = shell.run(command);
          assertTrue(
              matches(step.expected, printed),
              () ->
                  String.format(
                      "%s%n$ %s%nexpected %s%nprinted  %s%n%s",
                      step.page, command, step.expected, printed, local.output()));
        }
      } finally {
        shell.run("kill $(jobs -p) 2> /dev/null; wait");
      }
    }
  }

  /** New nodes first compare their partitions, and the doctor's examples would report that. */
  private static void awaitInSync(Shell shell, int firstPort) {
    for (int port = firstPort; port < firstPort + 3; port++) {
      String info = "redis-cli -p " + port + " INFO ring";
      Await.until(
          "the new node is in sync",
          120_000,
          () -> shell.run(info).toString().contains("ring_partitions_not_current:0"));
    }
  }

  @Test
  void prompts_appearOnlyInBlocksThatAreTyped() throws IOException {
    for (ManualPage page : ManualPage.all()) {
      long prompts = page.text().lines().filter(line -> line.strip().startsWith("$ ")).count();
      assertEquals(prompts, steps(page).size(), page + " has a prompt outside a console block");
    }
  }

  private String replaceNames(String command, int port) {
    return Pattern.compile("\\b700([1-" + NODES + "])\\b")
        .matcher(command)
        .replaceAll(node -> Integer.toString(port + Integer.parseInt(node.group(1)) - 1))
        .replace(".cartwheel/local", directory.resolve("local").toString());
  }

  private static List<Step> steps(ManualPage page) {
    List<Step> steps = new ArrayList<>();
    for (String line : page.codeLines("console")) {
      if (line.startsWith("$ ")) {
        steps.add(new Step(page, line.substring(2), new ArrayList<>()));
      } else {
        assertFalse(steps.isEmpty(), page + " has a console block without a prompt");
        steps.get(steps.size() - 1).expected.add(line);
      }
    }
    return steps;
  }

  private static boolean matches(List<String> expected, List<String> printed) {
    if (expected.isEmpty() || printed.isEmpty()) {
      return printed.isEmpty() && expected.stream().allMatch("..."::equals);
    }
    String first = expected.get(0);
    List<String> rest = expected.subList(1, expected.size());
    if (first.equals("...")) {
      for (int skip = 0; skip <= printed.size(); skip++) {
        if (matches(rest, printed.subList(skip, printed.size()))) {
          return true;
        }
      }
      return false;
    }
    StringBuilder pattern = new StringBuilder();
    for (String part : first.split(Pattern.quote("..."), -1)) {
      pattern.append(pattern.length() == 0 ? "" : ".*").append(Pattern.quote(part));
    }
    return printed.get(0).matches(pattern.toString())
        && matches(rest, printed.subList(1, printed.size()));
  }

  /**
   * One bash in which variables and jobs live on; redis-cli prints as on a terminal unless its
   * output is piped.
   */
  private static final class Shell implements AutoCloseable {
    private final Process process;
    private final Writer in;
    private final BufferedReader out;

    Shell() throws IOException {
      process =
          new ProcessBuilder("bash")
              .directory(LocalCluster.CHECKOUT.toFile())
              .redirectErrorStream(true)
              .start();
      in = process.outputWriter(StandardCharsets.UTF_8);
      out =
          new BufferedReader(
              new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    }

    List<String> run(String command) throws IOException {
      boolean piped = command.contains("|");
      in.write(
          (piped ? "unset FAKETTY" : "export FAKETTY=1") + "\n" + command + "\necho " + END + "\n");
      in.flush();
      List<String> lines = new ArrayList<>();
      for (String line = out.readLine(); !END.equals(line); line = out.readLine()) {
        if (line == null) {
          throw new IOException("bash has ended after " + lines);
        }
        lines.add(line);
      }
      return lines;
    }

    @Override
    public void close() throws IOException {
      in.close();
      process.destroy();
    }
  }
}
