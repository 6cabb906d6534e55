package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.backup.RestoreOptions.Kind;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/**
 * What a cluster has besides keys.
 *
 * @param keyspaces lines of RING KEYSPACE LIST
 * @param users lines of ACL LIST
 * @param libraries the code of each
 * @param scripts the source of each
 */
record ClusterDefinitions(
    List<String> keyspaces, List<byte[]> users, List<byte[]> libraries, List<byte[]> scripts) {
  static ClusterDefinitions of(RedisConnection node) throws IOException {
    List<Reply> lists = Replies.items(node.call("SNAPSHOT", "DEFINITIONS"), 3);
    return new ClusterDefinitions(
        Replies.text(node.call("SNAPSHOT", "KEYSPACES")).lines().toList(),
        Replies.strings(lists.get(0)),
        Replies.strings(lists.get(1)),
        Replies.strings(lists.get(2)));
  }

  /** These definitions, without {@link Kind#LEVELS} if those are skipped. */
  ClusterDefinitions toRestore(Set<Kind> skipped, RedisConnection target) throws IOException {
    if (!skipped.contains(Kind.LEVELS)) {
      return this;
    }
    Keyspaces present = KeyspaceLine.keyspacesOf(target);
    return new ClusterDefinitions(
        keyspaces.stream()
            .filter(line ->
                KeyspaceLine.parse(List.of(line)).stream().noneMatch(one -> one.weakens(present)))
            .toList(),
        users,
        libraries,
        scripts);
  }

  byte[] encode() {
    return new ByteWriter()
        .writeList(keyspaces, ByteWriter::writeString)
        .writeList(users, ByteWriter::writeBytes)
        .writeList(libraries, ByteWriter::writeBytes)
        .writeList(scripts, ByteWriter::writeBytes)
        .finish();
  }

  static ClusterDefinitions decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    return new ClusterDefinitions(
        in.readList(ByteReader::readString),
        in.readList(ByteReader::readBytes),
        in.readList(ByteReader::readBytes),
        in.readList(ByteReader::readBytes));
  }
}
