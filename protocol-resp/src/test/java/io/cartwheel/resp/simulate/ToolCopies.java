package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.Carrier;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.ring.Consistency;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Has each tool copy the keys into a simulated cluster of its own, over {@link LoopbackPorts}. */
@NullMarked
final class ToolCopies implements Copies, Closeable {
  private static final int TARGET_SIBLINGS = 1;

  private final List<Carrier> carriers;
  private final Path directory;
  private final LoopbackPorts ports = new LoopbackPorts();

  ToolCopies(List<Carrier> carriers, Path directory) throws IOException {
    this.carriers = carriers;
    this.directory = directory;
  }

  @Override
  public void prepare(Simulation source) {
    ports.open(source);
  }

  @Override
  public List<Copy> make(Simulation source, List<KeyView.Place> keys) {
    List<Copy> copies = new ArrayList<>();
    for (Carrier carrier : carriers) {
      try {
        copies.add(make(carrier, source));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return copies;
  }

  private Copy make(Carrier carrier, Simulation source) throws IOException {
    // With the same seed, both clusters would draw the same actors, which a stream's entries
    // record.
    Setup setup = new Setup(~source.setup.seed(), Setup.N, 1, Set.of(), true);
    Simulation target = Simulation.prepare(setup, Files.createTempDirectory(directory, "target"));
    try {
      target.nodes.forEach(ToolCopies::prepareTarget);
      ports.open(target);
      target.startAt(Consistency.EVENTUAL);
      Path files = Files.createTempDirectory(directory, "tool");
      int sourcePort =
          ports.of(source.any(source.nodes.stream().filter(SimulatedNode::takesClients).toList()));
      int targetPort = ports.of(target.nodes.get(0));
      List<Carrier.Problem> problems =
          ports.serve(
              List.of(source, target),
              carrier.name(),
              () -> carrier.carry(sourcePort, targetPort, files));
      target.awaitConvergence();
      return new Copy(
          carrier.name(),
          carrier.usesRedisFormats(),
          KeyView.read(target, KeyView.keysOf(target)),
          problems,
          KeyView.nowMillis(target));
    } finally {
      target.nodes.forEach(SimulatedNode::close);
    }
  }

  /**
   * The target lets clients make no siblings. So the few that a run leaves are beyond its limit, as
   * those of a long partition can be anywhere.
   */
  private static void prepareTarget(SimulatedNode node) {
    NodeSettings.Limits usual = node.nodeLimits;
    node.nodeLimits =
        new NodeSettings.Limits(
            usual.maxValueSizeBytes(),
            usual.vectorEntries(),
            TARGET_SIBLINGS,
            usual.tombstoneGraceMillis(),
            usual.clockToleranceMillis(),
            usual.rowCacheBytes(),
            usual.versionCacheBytes(),
            usual.waitingBytes(),
            usual.transactionBytes(),
            usual.packing(),
            usual.blocks());
    node.config.shown =
        Map.of(
            "databases", Integer.toString(node.config.databases()),
            "max-value-size", Long.toString(node.config.maxValueSizeBytes()),
            "storage.engine", "simulated",
            "version.sibling-limit", Integer.toString(TARGET_SIBLINGS));
  }

  @Override
  public boolean isDeterministic() {
    return false;
  }

  @Override
  public void close() throws IOException {
    ports.close();
  }
}
