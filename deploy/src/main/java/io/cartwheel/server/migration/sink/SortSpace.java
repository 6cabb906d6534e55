package io.cartwheel.server.migration.sink;

import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/**
 * Where the elements of a large key are sorted.
 *
 * @param hasDiskSpace while it is false, only as many as fit into memory are sorted at a time
 */
public record SortSpace(Path directory, BooleanSupplier hasDiskSpace) {}
