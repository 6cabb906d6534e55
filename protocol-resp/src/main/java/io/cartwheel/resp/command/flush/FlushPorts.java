package io.cartwheel.resp.command.flush;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.resp.metrics.FrontMetrics;

/** What all flushes of a node share. */
record FlushPorts(
    Coordinator coordinator,
    KeyspaceReader keyspaces,
    EventLoop loop,
    Clock clock,
    FrontMetrics metrics,
    PageQueue pages) {}
