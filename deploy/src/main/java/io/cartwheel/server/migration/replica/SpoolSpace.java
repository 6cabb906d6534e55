package io.cartwheel.server.migration.replica;

import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/**
 * Where a spool is, and how large it may become.
 *
 * @param hasDiskSpace while it is false, the spool takes only what its reader is waiting for
 */
public record SpoolSpace(Path directory, long maxBytes, BooleanSupplier hasDiskSpace) {}
