package io.cartwheel.server.client;

import io.cartwheel.cluster.ring.PrefixMap;
import io.cartwheel.cluster.site.ReadOnlyKeys;
import io.cartwheel.resp.protocol.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** What the tools that load keys must know of their target as a site. */
public final class TargetSite {
  private TargetSite() {}

  /** None if the node does not tell this user; it still refuses each write. */
  public static ReadOnlyKeys readOnlyKeys(RedisConnection node) throws IOException {
    Reply reply = node.ask("RING", "READONLY");
    if (reply instanceof Reply.Error) {
      return ReadOnlyKeys.NONE;
    }
    List<PrefixMap.Rule<String>> rules = new ArrayList<>();
    for (Reply item : Replies.items(reply)) {
      List<Reply> rule = Replies.items(item, 3);
      rules.add(
          new PrefixMap.Rule<>(
              (int) Replies.number(rule.get(0)),
              Replies.text(rule.get(1)),
              Replies.text(rule.get(2))));
    }
    return new ReadOnlyKeys(PrefixMap.of("", rules));
  }

  public static boolean isLinked(RedisConnection node) throws IOException {
    Reply reply = node.ask("RING", "SITE", "STATUS");
    return !(reply instanceof Reply.Error)
        && Replies.text(reply).lines().filter(line -> line.startsWith("site=")).count() > 1;
  }
}
