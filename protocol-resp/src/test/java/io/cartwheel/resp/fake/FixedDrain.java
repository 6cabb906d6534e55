package io.cartwheel.resp.fake;

import io.cartwheel.cluster.node.admin.DrainAdmin;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import java.util.function.Consumer;

/** Node a drains at once, and nobody else may stop meanwhile. */
final class FixedDrain implements DrainAdmin {
  private boolean isDrained;

  @Override
  public void drain(Runnable done) {
    isDrained = true;
    done.run();
  }

  @Override
  public void undrain(Runnable done) {
    isDrained = false;
    done.run();
  }

  @Override
  public boolean isDrained(NodeName member) {
    return isDrained && member.value().equals("a");
  }

  @Override
  public List<String> obstaclesToStopping(NodeName node) {
    return isDrained && !isDrained(node) ? List.of("a is drained or stopping") : List.of();
  }

  @Override
  public void checkStop(NodeName node, Consumer<List<String>> done) {
    done.accept(obstaclesToStopping(node));
  }

  @Override
  public String reason() {
    return DRAINED;
  }
}
