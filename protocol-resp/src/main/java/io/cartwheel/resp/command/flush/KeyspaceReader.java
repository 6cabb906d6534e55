package io.cartwheel.resp.command.flush;

import io.cartwheel.cluster.inspect.FlushesView;
import io.cartwheel.cluster.ring.Keyspaces;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the cluster's keyspaces, as {@link FlushesView#readKeyspaces} does. */
@FunctionalInterface
public interface KeyspaceReader {
  void read(Consumer<@Nullable Keyspaces> done);
}
