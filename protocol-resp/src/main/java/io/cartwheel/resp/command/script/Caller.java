package io.cartwheel.resp.command.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.acl.Account;
import io.cartwheel.resp.acl.Denial;
import io.cartwheel.resp.acl.Denial.Context;
import io.cartwheel.resp.acl.Permissions;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.Databases;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.push.Channels;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a script needs to know of its client, and of that client's node.
 *
 * @param protocolVersion of the reply
 * @param database in which the script begins, and to which its declared keys belong
 * @param seed of {@code math.random}: the same however often it is run
 * @param permissions of the client's user when the script began
 * @param denials logs a denial and returns its error; null away from the client's node
 * @param trace as {@link Call#newScriptListener}
 * @param subscribers at that node, of those of the script's keys that name a channel with any. Only
 *     a coordinator of release 1.6.0 or earlier reads them, as the reply of PUBLISH
 */
record Caller(
    int protocolVersion,
    int database,
    Databases databases,
    long seed,
    long maxValueSizeBytes,
    long maxStringBytes,
    EncodingLimits limits,
    Permissions permissions,
    @Nullable Function<Denial, String> denials,
    Call.@Nullable ScriptListener trace,
    Map<ScriptChannel, Integer> subscribers) {
  static Caller of(Call call) {
    Account account = call.account();
    return new Caller(
        call.protocolVersion(),
        call.database(),
        call.databases(),
        ThreadLocalRandom.current().nextLong(),
        call.maxValueSizeBytes(),
        call.maxStringBytes(),
        call.encodingLimits(),
        account.permissions(),
        denial -> {
          call.services().acl().onDenied(denial, Context.LUA, account, call.client());
          return denial.errorInScript(account.name());
        },
        call.newScriptListener(),
        Feature.RECEIVER_COUNTS.isActiveAt(call.clusterVersion())
            ? Map.of()
            : subscribersOfKeys(call));
  }

  private static Map<ScriptChannel, Integer> subscribersOfKeys(Call call) {
    Channels channels = call.services().switchboard().channels();
    Map<ScriptChannel, Integer> subscribers = new LinkedHashMap<>();
    for (Key key : call.keys()) {
      String name = Args.text(key.bytes());
      for (Channels.Kind kind : List.of(Channels.Kind.CHANNEL, Channels.Kind.SHARD)) {
        int count = channels.count(kind, name);
        if (count > 0) {
          subscribers.put(new ScriptChannel(name, kind == Channels.Kind.SHARD), count);
        }
      }
    }
    return subscribers;
  }

  /** At another node the script ends here, and runs again at the client's, which has the log. */
  String onDenied(Denial denial) {
    if (denials == null) {
      throw new ShortPath.Exceeded();
    }
    return denials.apply(denial);
  }

  long sizeBytes() {
    return 109
        + (permissions.isAll() ? 0 : permissions.encoded().length)
        + subscribers.keySet().stream().mapToLong(channel -> 9L + channel.name().length()).sum();
  }

  void write(ByteWriter out) {
    out.writeInt(subscribers.size());
    subscribers.forEach((channel, count) ->
        out.writeBytes(channel.name().getBytes(ISO_8859_1))
            .writeBoolean(channel.isSharded())
            .writeInt(count));
    out.writeByte(protocolVersion)
        .writeVarint(database)
        .writeVarint(databases.count())
        .writeBoolean(databases.isClusterPort())
        .writeLong(seed)
        .writeLong(maxValueSizeBytes)
        .writeLong(maxStringBytes);
    limits.values().forEach(out::writeLong);
    out.writeBoolean(permissions.isAll());
    if (!permissions.isAll()) {
      out.writeRaw(permissions.encoded());
    }
  }

  static Caller read(ByteReader in) {
    Map<ScriptChannel, Integer> subscribers = new LinkedHashMap<>();
    for (int left = in.readSize(); left > 0; left--) {
      subscribers.put(new ScriptChannel(Args.text(in.readBytes()), in.readBoolean()), in.readInt());
    }
    return new Caller(
        in.readByte(),
        in.readVarint(Database.LIMIT - 1),
        new Databases(in.readVarint(Database.LIMIT), in.readBoolean()),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        EncodingLimits.of(setting -> in.readLong()),
        in.readBoolean() ? Permissions.ALL : Permissions.read(in),
        null,
        null,
        subscribers);
  }
}
