package io.cartwheel.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.command.Services;
import io.cartwheel.server.http.HttpException;
import io.cartwheel.server.http.Request;
import io.cartwheel.server.http.Visitor;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Dismisses a lost gateway, by RING DISMISS with the user's rights. */
@NullMarked
record Dismissal(RespPort port) {
  /** The body of the request. */
  record Order(@Nullable String gateway) {}

  /** A sentence on why the user cannot dismiss a gateway at this node; null if it can. */
  static @Nullable String refusal(Services node, Visitor visitor) {
    if (node.ring().isGateway()) {
      return "Open a member's console to dismiss a gateway.";
    } else if (visitor.mustSignInToWrite()) {
      return "Sign in to dismiss a gateway.";
    }
    return visitor.may("RING", "DISMISS", "")
        ? null
        : "Dismissing needs the right to RING DISMISS.";
  }

  Object write(Request request) {
    Order order = Json.read(request.body(), Order.class);
    if (order == null || order.gateway == null) {
      throw new HttpException(400, "the body needs gateway");
    }
    byte[] gateway = order.gateway.getBytes(UTF_8);
    port.use(request, 0, client -> Preview.whole(client, "RING", "DISMISS", gateway));
    return Map.of();
  }
}
