package io.cartwheel.resp.fake;

import io.cartwheel.cluster.format.NodeVersions;
import io.cartwheel.cluster.format.StoredVersion;
import io.cartwheel.cluster.format.VersionRange;
import io.cartwheel.cluster.node.admin.UpgradeAdmin;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import java.util.function.Consumer;
import org.openjdk.jmh.annotations.State;

/** Node a has been upgraded, and b has been down since before. */
final class FixedUpgrade implements UpgradeAdmin {
  @Override
  public int active() {
    return 1;
  }

  @Override
  public boolean isFounding() {
    return false;
  }

  @Override
  public Status status() {
    NodeVersions upgraded = new NodeVersions(new VersionRange(1, 2), StoredVersion.at(1));
    NodeName down = new NodeName("b");
    return new Status(
        State.MIXED,
        2,
        List.of(
            new MemberStatus(new NodeName("a"), true, upgraded),
            new MemberStatus(down, false, null)),
        List.of(down));
  }

  @Override
  public void finalizeUpgrade(Consumer<String> done) {
    done.accept("b is unreachable");
  }
}
