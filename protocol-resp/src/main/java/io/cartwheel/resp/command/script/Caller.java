package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.resp.acl.Account;
import io.cartwheel.resp.acl.Denial;
import io.cartwheel.resp.acl.Denial.Context;
import io.cartwheel.resp.acl.Permissions;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.Databases;
import io.cartwheel.resp.command.EncodingLimits;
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
    Call.@Nullable ScriptListener trace) {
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
        call.newScriptListener());
  }

  /** At another node the script ends here, and runs again at the client's, which has the log. */
  String onDenied(Denial denial) {
    if (denials == null) {
      throw new ShortPath.Exceeded();
    }
    return denials.apply(denial);
  }

  long sizeBytes() {
    return 109L + (permissions.isAll() ? 0 : permissions.encoded().length);
  }

  void write(ByteWriter out) {
    out.writeInt(0); // The layout begins with the size of a list that is always empty.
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
    if (in.readInt() != 0) {
      throw new MalformedException("a script's call with subscribers");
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
        null);
  }
}
