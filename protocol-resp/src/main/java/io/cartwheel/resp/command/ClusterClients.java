package io.cartwheel.resp.command;

import io.cartwheel.resp.command.Services.ClientFilter;
import io.cartwheel.resp.protocol.Reply;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The connections of all members and gateways of this site. Safe for use by all threads. */
@NullMarked
public interface ClusterClients {
  /** Replies as CLIENT LIST. */
  void list(ClientFilter filter, Consumer<Reply> done);

  /** Replies as CLIENT KILL, for a filter with the ID of a client of another node. */
  void kill(ClientFilter filter, Consumer<Reply> done);
}
