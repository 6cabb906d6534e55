package io.cartwheel.conformance.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.kit.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Runs Helm on the checkout's chart, for the release "shop" in the namespace "shop". */
@NullMarked
final class Chart {
  static final Path DIRECTORY = LocalCluster.CHECKOUT.resolve("deploy/helm/cartwheel");
  static final String NAME = "shop-cartwheel";

  private static final Path HELM = LocalCluster.CHECKOUT.resolve(".cartwheel/helm-4.2.0/bin/helm");

  /** The objects that the chart has rendered. */
  record Release(List<Manifest> objects) {
    List<Manifest> all(String kind) {
      return objects.stream().filter(object -> object.text("kind").equals(kind)).toList();
    }

    /** The templates of all pods. */
    List<Manifest> pods() {
      List<Manifest> pods = new ArrayList<>();
      for (String kind : List.of("StatefulSet", "DaemonSet", "Job")) {
        all(kind).forEach(object -> pods.add(object.at("spec.template")));
      }
      all("CronJob").forEach(job -> pods.add(job.at("spec.jobTemplate.spec.template")));
      return pods;
    }

    /** The one object of a kind whose name begins with the release's, and goes on as given. */
    Manifest get(String kind, String suffixPattern) {
      List<Manifest> found =
          all(kind).stream()
              .filter(object -> object.text("metadata.name").matches(NAME + suffixPattern))
              .toList();
      assertEquals(1, found.size(), kind + " " + NAME + suffixPattern);
      return found.get(0);
    }
  }

  private final Path scratch;
  private final List<String> options;

  /**
   * @param options for each run; the only cluster that Helm may see is one that they name
   */
  Chart(Path scratch, String... options) {
    assumeTrue(Files.isExecutable(HELM), "needs Helm, which deploy/bin/test installs");
    this.scratch = scratch;
    this.options = List.of(options);
  }

  /**
   * @param values in YAML
   */
  Release render(String values, String... more) throws Exception {
    return new Release(Manifest.parse(Job.run(command("template shop", values, more))));
  }

  void assertRefuses(String values, String reason, String... more) throws Exception {
    try (Job helm = new Job(command("template shop", values, more))) {
      assertEquals(1, helm.exitCode(), values);
      assertTrue(helm.output().contains(reason), helm.output());
    }
  }

  void lint(String values) throws Exception {
    Job.run(command("lint --strict", values));
  }

  /** What a user reads after an installation. */
  String notes(String values) throws Exception {
    String output = Job.run(command("install shop", values));
    return output.substring(output.indexOf("\nNOTES:"));
  }

  private List<String> command(String verb, String values, String... more) throws Exception {
    Path image = Files.writeString(scratch.resolve("image.yaml"), "image: {repository: cartwheel}");
    Path file = Files.writeString(scratch.resolve("values.yaml"), values);
    List<String> line = new ArrayList<>(List.of("env", "-i", "HOME=" + scratch, HELM.toString()));
    line.addAll(List.of(verb.split(" ", -1)));
    line.addAll(List.of(DIRECTORY.toString(), "-n", "shop", "-f", "" + image, "-f", "" + file));
    line.addAll(options);
    line.addAll(List.of(more));
    return line;
  }
}
