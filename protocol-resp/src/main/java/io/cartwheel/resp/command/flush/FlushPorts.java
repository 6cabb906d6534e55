package io.cartwheel.resp.command.flush;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.resp.metrics.FrontMetrics;
import java.util.function.Supplier;

/** What all flushes of a node share. */
record FlushPorts(
    Coordinator coordinator,
    Supplier<Keyspaces> keyspaces,
    EventLoop loop,
    Clock clock,
    FrontMetrics metrics,
    PageQueue pages) {}
