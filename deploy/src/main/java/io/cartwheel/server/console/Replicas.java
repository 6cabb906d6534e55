package io.cartwheel.server.console;

import io.cartwheel.cluster.inspect.Inspector;
import io.cartwheel.cluster.inspect.KeyCopy;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.KeyPolicy;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.Services;
import io.cartwheel.server.http.HttpException;
import io.cartwheel.server.http.Request;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Compares what the nodes hold of one key. Unlike a read, it repairs nothing. */
final class Replicas {
  private final Services node;
  private final Inspector inspector;

  /**
   * @param kind {@code value}, {@code collection}, {@code expired} or {@code deleted}
   * @param value of a live string
   */
  record Version(String dot, long timeMillis, String kind, @Nullable Bytes value) {}

  /**
   * @param role {@code owner}, or {@code fallback} for another node that holds something
   * @param state {@code current}; {@code behind} if another node has a version that this one lacks;
   *     or {@code silent}
   */
  record Replica(
      String node,
      String role,
      String state,
      List<Version> versions,
      @Nullable String elementsDigest,
      List<String> hintsFor) {}

  /** As RING POLICY. */
  record Policy(
      String keyspace, Map<String, String> settings, @Nullable String home, List<String> pending) {
    static Policy of(KeyPolicy policy) {
      return new Policy(
          policy.source().name(), policy.settings().texts(), policy.home(), policy.pending());
    }
  }

  record Comparison(int slot, int partition, List<Replica> replicas, Policy policy) {}

  Replicas(Services node, Inspector inspector) {
    this.node = node;
    this.inspector = inspector;
  }

  Comparison compare(Request request) {
    Key key = Parameters.key(request);
    if (key.database() != 0) {
      request.visitor().require("SELECT", key.database());
    }
    request.visitor().require("GET", key.bytes());
    request.visitor().require("RING", "EXPLAIN", key.bytes());
    Ownership ownership = node.ring().ownership();
    if (ownership == null) {
      throw new HttpException(503, "the ring has not formed: " + node.ring().notReadyReason());
    }
    Owners owners =
        ownership.of(ownership.partitionOf(key), node.coordinator().keyspaceOf(key).n());
    SortedMap<NodeName, KeyCopy> copies = Waiting.forResult(done -> inspector.copiesOf(key, done));
    Row merged = copies.values().stream().map(KeyCopy::versions).reduce(Row.EMPTY, Row::merge);
    List<Replica> replicas = new ArrayList<>();
    for (NodeName name : owners.preferenceList()) {
      KeyCopy copy = copies.get(name);
      if (copy != null && (owners.include(name) || holdsAnything(copy))) {
        replicas.add(replica(name, owners.include(name) ? "owner" : "fallback", copy, merged));
      } else if (owners.include(name)) {
        replicas.add(new Replica(name.value(), "owner", "silent", List.of(), null, List.of()));
      }
    }
    return new Comparison(
        key.slot(),
        owners.partition(),
        replicas,
        Policy.of(node.ring().admin().keyspaces().policyOf(key)));
  }

  private static boolean holdsAnything(KeyCopy copy) {
    return !copy.versions().isEmpty() || !copy.hintsFor().isEmpty();
  }

  private Replica replica(NodeName name, String role, KeyCopy copy, Row merged) {
    List<Version> versions = new ArrayList<>();
    for (int i = 0; i < copy.versions().count(); i++) {
      versions.add(version(copy.versions().sibling(i), copy.previews().get(i)));
    }
    return new Replica(
        name.value(),
        role,
        copy.versions().includes(merged) ? "current" : "behind",
        versions,
        copy.elementsDigest().isEmpty()
            ? null
            : HexFormat.of().toHexDigits((int) copy.elementsDigest().getAsLong()),
        copy.hintsFor().stream().map(NodeName::value).toList());
  }

  private Version version(Sibling sibling, KeyCopy.Preview preview) {
    String kind;
    if (sibling.isLive(node.coordinator().nowMillis())) {
      kind = sibling.isCollection() ? "collection" : "value";
    } else {
      kind = sibling.form() == Sibling.Form.TOMBSTONE ? "deleted" : "expired";
    }
    return new Version(
        sibling.dot().toString(),
        HybridClock.millisOf(sibling.time()),
        kind,
        kind.equals("value") ? Bytes.of(preview.prefix(), preview.length()) : null);
  }
}
