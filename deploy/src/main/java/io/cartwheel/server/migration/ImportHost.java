package io.cartwheel.server.migration;

import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.server.client.ServerUrl;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What a node gives to the migrations that run in it.
 *
 * @param self the node's client port, with its current password
 * @param directory for the jobs' files; it is created when one is written
 * @param hasDiskSpace whether a file there may grow
 */
public record ImportHost(
    Supplier<ServerUrl> self,
    CommandTable commands,
    Path directory,
    BooleanSupplier hasDiskSpace) {}
