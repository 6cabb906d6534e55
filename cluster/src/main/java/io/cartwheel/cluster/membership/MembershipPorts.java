package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.membership.stored.VersionStore;
import io.cartwheel.cluster.version.HybridClock;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The machine, as membership sees it.
 *
 * @param hybrid follows the members' clocks
 * @param diskLow whether this node accepts no more values because its disk is low on space; asked
 *     from any thread
 * @param io runs what waits for the disk
 * @param restart must restart the node, for the reason that it is given
 */
public record MembershipPorts(
    Clock clock,
    HybridClock hybrid,
    BooleanSupplier diskLow,
    Executor io,
    VersionStore versions,
    Consumer<RuntimeException> restart) {}
