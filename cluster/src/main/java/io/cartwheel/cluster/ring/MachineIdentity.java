package io.cartwheel.cluster.ring;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * What a process knows of the machine on which it runs.
 *
 * @param id the same for all processes on the machine, also in containers; empty if unknown
 * @param addresses the IP addresses of its network interfaces other than loopback, spelled as in
 *     {@code host:port}
 * @param directory tells the node's data directory from a copy of it on this machine; empty if
 *     unknown
 */
@NullMarked
public record MachineIdentity(String id, Set<String> addresses, String directory) {
  public static final MachineIdentity UNKNOWN = of("");

  public MachineIdentity {
    addresses = Collections.unmodifiableSortedSet(new TreeSet<>(addresses));
  }

  /** A machine whose addresses are not known. */
  public static MachineIdentity of(String id) {
    return new MachineIdentity(id, Set.of(), "");
  }

  /** Stays the same for as long as the operating system keeps the node's unsynced writes. */
  public String pageCache() {
    return id + " " + directory;
  }
}
