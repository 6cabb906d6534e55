package io.cartwheel.resp.acl;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The logins that a node has from its own settings, as a member sends them to its gateways.
 *
 * <pre>
 * logins = hashes of requirepass, whether the file follows, [users (name, user)]
 * </pre>
 *
 * @param fileUsers null if the ACL file is no longer in force, or too large to be sent
 */
@NullMarked
record Logins(Passwords requirepass, @Nullable Map<String, User> fileUsers) {
  /** The logins share a connection with the heartbeats, which they must not hold up. */
  static final int MAX_BYTES = 1 << 20;

  /** No password has this hash. */
  static final Passwords UNKNOWN_PASSWORD =
      new Passwords(Passwords.Kind.LISTED, List.of("0".repeat(64)));

  byte[] encode() {
    ByteWriter out =
        new ByteWriter()
            .writeList(requirepass.hashes(), ByteWriter::writeString)
            .writeBoolean(fileUsers != null);
    if (fileUsers != null) {
      out.writeList(
          List.copyOf(fileUsers.entrySet()),
          (to, user) -> to.writeString(user.getKey()).writeBytes(user.getValue().encode()));
    }
    return out.finish();
  }

  /**
   * @throws MalformedException if the bytes are not from {@link #encode}
   */
  static Logins decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    List<String> hashes = in.readList(ByteReader::readString);
    Passwords requirepass =
        hashes.isEmpty() ? Passwords.ANY : new Passwords(Passwords.Kind.LISTED, hashes);
    if (!in.readBoolean()) {
      return new Logins(requirepass, null);
    }
    Map<String, User> users = new TreeMap<>();
    in.readList(from -> Map.entry(from.readString(), User.decode(from.readBytes())))
        .forEach(user -> users.put(user.getKey(), user.getValue()));
    return new Logins(requirepass, users);
  }

  boolean hasFileUsers(Map<String, User> others) {
    return fileUsers != null
        && fileUsers.keySet().equals(others.keySet())
        && fileUsers.entrySet().stream()
            .allMatch(user ->
                user.getValue().hasSameRules(others.getOrDefault(user.getKey(), User.NOBODY)));
  }

  /** The default user at the node that has these logins. */
  User defaultUser(StoredUsers stored) {
    Map<String, User> users = stored.isUnused() && fileUsers != null ? fileUsers : stored.users();
    User user = users.getOrDefault(User.DEFAULT_NAME, User.DEFAULT);
    return user.with(user.passwords().given(requirepass));
  }
}
