package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.environment.Memory;
import io.cartwheel.cluster.format.StoredVersion;
import io.cartwheel.cluster.membership.stored.VersionStore;
import io.cartwheel.storage.Table;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks that no build gets or opens a format that it does not support. It assumes the worst: every
 * message and every stored byte changes with the cluster version, and a receiver stores what it
 * gets as it is.
 */
final class VersionOracle {
  private static final Table META = new Table("meta");

  private final List<Machine> machines;

  /** Whether all nodes are members, and have the disks on which they agreed to a version. */
  private final boolean membersRemember;

  VersionOracle(Plan plan, List<Machine> machines) {
    this.machines = machines;
    this.membersRemember =
        Stream.of(Fault.MOVED, Fault.LOST_DISK, Fault.OLD_COPY).noneMatch(plan::has);
  }

  /** A process has opened its directory. */
  void onOpened(Machine machine) {
    int required = synced(machine).required();
    if (required > machine.build.newest()) {
      throw new Violation(describe(machine) + " opens a directory of version " + required);
    }
  }

  void onSent(Machine from, Machine to, boolean arrives) {
    if (!from.isRunning()) {
      return;
    }
    int version = from.node.ring().admin().upgrade().active();
    checkIsFenced(from, version, "uses");
    if (arrives && to.isRunning()) {
      checkIsFenced(to, version, "gets from " + from);
    }
    for (Machine member : machines) {
      if (membersRemember && member.isRunning() && !member.build.contains(version)) {
        throw new Violation(describe(member) + " is locked out by version " + version);
      }
    }
  }

  /** Even after a loss of power, no older build may open what the node stores now. */
  private static void checkIsFenced(Machine machine, int version, String how) {
    int required = synced(machine).required();
    // The successor of a member is a gateway, and stores nothing on the machine's disk.
    if (!machine.build.contains(version) || (required < version && !machine.isSuccessor())) {
      throw new Violation(
          "%s %s version %d; its disk requires %d"
              .formatted(describe(machine), how, version, required));
    }
  }

  private static String describe(Machine machine) {
    return machine + " of build " + machine.build;
  }

  private static StoredVersion synced(Machine machine) {
    return VersionStore.read(
        new Memory() {
          @Override
          public byte[] get(String name) {
            return machine.disk.syncedRow(META, History.bytes(name));
          }

          @Override
          public void put(String name, byte[] value) {
            throw new UnsupportedOperationException();
          }
        });
  }
}
