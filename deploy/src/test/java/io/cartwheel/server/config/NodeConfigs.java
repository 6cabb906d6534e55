package io.cartwheel.server.config;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.ring.Defaults;
import io.cartwheel.server.settings.Settings;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Makes the live settings of a node that does not run. */
@NullMarked
public final class NodeConfigs {
  private NodeConfigs() {}

  public static NodeConfig of(Settings settings) {
    return of(settings, null, Integer.MAX_VALUE);
  }

  public static NodeConfig of(Settings settings, @Nullable Path file, int clientLimit) {
    return new NodeConfig(
        settings,
        file,
        clientLimit,
        new NodeSecurity(settings, new MetricRegistry()),
        settings::keyspaces,
        () -> Defaults.SAFE);
  }
}
