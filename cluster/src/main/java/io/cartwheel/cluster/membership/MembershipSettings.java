package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.ring.FileKeyspaces;
import io.cartwheel.cluster.ring.MachineIdentity;
import io.cartwheel.cluster.ring.SharedSettings;
import java.util.List;

/**
 * What membership is told at the start.
 *
 * @param seeds {@code host:port} of all members, with or without this node
 * @param autoJoins whether waiting nodes are admitted without an operator
 * @param keyspaces of this node's configuration file
 * @param clockToleranceMillis a member's clock that is off by more is wrong
 */
public record MembershipSettings(
    List<String> seeds,
    boolean autoJoins,
    int partitions,
    FileKeyspaces keyspaces,
    int heartbeatIntervalMillis,
    int heartbeatTimeoutMillis,
    long clockToleranceMillis,
    long clockStepDelayMillis,
    SharedSettings shared,
    MachineIdentity machine) {}
