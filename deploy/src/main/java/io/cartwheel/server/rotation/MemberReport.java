package io.cartwheel.server.rotation;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.support.Fingerprint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What one member tells of itself and of the nodes that it knows.
 *
 * @param ring the lines of {@code RING NODES}
 * @param gateways those that are connected, by name
 * @param sites how many are linked, with its own
 * @param passwords the fingerprints of those with which {@code default} can log in
 */
record MemberReport(
    Map<String, String> info,
    List<Map<String, String>> ring,
    Map<String, Gateway> gateways,
    long sites,
    List<String> passwords) {

  /** Both maps are empty for a gateway that has given no report. */
  record Gateway(Map<String, String> info, Map<String, String> settings) {
    /** The host that its certificate names. A gateway announces the port 0. */
    String host() {
      return settings.getOrDefault("peer.announce", "").replaceFirst("^\\[?(.*?)]?:0$", "$1");
    }

    /** What {@code init} was given for it, unless its port has been edited since. */
    String address() {
      String plain = settings.getOrDefault("port", "0");
      String port = plain.equals("0") ? settings.getOrDefault("tls-port", "0") : plain;
      return (host().contains(":") ? "[" + host() + "]" : host()) + ":" + port;
    }
  }

  /** False for a node that waits to join, or is cut off. Its copy of the users may be behind. */
  boolean isInMajority() {
    List<Map<String, String>> members =
        ring.stream().filter(line -> !"waiting".equals(line.get("status"))).toList();
    long reachable = members.stream().filter(line -> !"no".equals(line.get("reachable"))).count();
    // Until a node is admitted, it has no partitions, and lists only the nodes that it has met.
    return !info.getOrDefault("partitions", "0").equals("0") && reachable > members.size() / 2;
  }

  static MemberReport read(NodeClient member) throws IOException {
    Map<String, Gateway> gateways = new TreeMap<>();
    for (String line : Replies.infoFields(member.text("INFO", "gateways")).values()) {
      Map<String, String> pairs = Replies.pairs(line.replace(',', ' ')).get(0);
      if ("yes".equals(pairs.get("reachable"))) {
        gateways.put(pairs.getOrDefault("name", ""), new Gateway(Map.of(), Map.of()));
      }
    }
    if (!gateways.isEmpty()) {
      for (Reply item : Replies.items(member.reply("RING", "GATEWAYS"))) {
        Map<String, Reply> report = Replies.fields(item);
        gateways.put(
            Replies.text(Replies.field(report, "name")),
            new Gateway(part(report, "info"), part(report, "settings")));
      }
    }
    long sites =
        lines(member, "RING", "SITE", "STATUS").stream()
            .filter(line -> line.containsKey("site") && !"removed".equals(line.get("state")))
            .count();
    return new MemberReport(
        Replies.infoFields(member.text("INFO", "ring")),
        lines(member, "RING", "NODES"),
        gateways,
        sites,
        passwords(member));
  }

  private static List<String> passwords(NodeClient member) throws IOException {
    Map<String, Reply> user = Replies.fields(member.reply("ACL", "GETUSER", "default"));
    List<String> fingerprints = new ArrayList<>();
    for (Reply hash : Replies.items(Replies.field(user, "passwords"))) {
      fingerprints.add(Fingerprint.ofHash(Replies.text(hash)));
    }
    return fingerprints;
  }

  /** A member that is locked out, or has no ring yet, may refuse; it can still be updated. */
  private static List<Map<String, String>> lines(NodeClient member, String... words)
      throws IOException {
    try {
      return Replies.pairs(member.text(words));
    } catch (ErrorReplyException e) {
      if (e.code().equals("NOPERM")) {
        throw e;
      }
      return List.of();
    }
  }

  private static Map<String, String> part(Map<String, Reply> report, String name)
      throws IOException {
    Map<String, String> texts = new HashMap<>();
    for (Map.Entry<String, Reply> field : Replies.fields(Replies.field(report, name)).entrySet()) {
      texts.put(field.getKey(), Replies.text(field.getValue()));
    }
    return texts;
  }
}
