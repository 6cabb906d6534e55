package io.cartwheel.cluster.site;

import io.cartwheel.cluster.message.SiteMessages;
import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Handlers;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.shard.ShardService;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * What a node does for linked sites although it has no site port: it respects the moves of homes,
 * and takes part in {@link SiteBarriers}. It is a gateway, or a member that lacks the settings. The
 * other owners lead such a member's partitions, as they do for one that is impaired.
 *
 * @param afterRequests runs a task, on any thread, once the present requests have ended
 */
@NullMarked
public record WithoutSitePort(Shard shard, Consumer<Runnable> afterRequests)
    implements ShardService {
  /** The services of the shard, in place of {@link Sites#services}. */
  public List<ShardService> services(SiteView view, SystemDatabase system) {
    return List.of(new HomeCheck(view, system), this);
  }

  @Override
  public void register(Handlers handlers) {
    handlers.on(SiteMessages.Flush.class, this::onFlush);
  }

  private void onFlush(NodeName from, SiteMessages.Flush flush) {
    afterRequests.accept(
        () -> shard.loop().execute(() -> shard.send(from, new SiteMessages.Done(flush.id()))));
  }
}
