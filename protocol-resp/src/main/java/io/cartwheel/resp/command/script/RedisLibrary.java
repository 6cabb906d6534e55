package io.cartwheel.resp.command.script;

import static io.cartwheel.resp.lua.LuaValue.valueOf;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.command.ScriptCache;
import io.cartwheel.resp.command.ServerFacts;
import io.cartwheel.resp.lua.Coercion;
import io.cartwheel.resp.lua.Halt;
import io.cartwheel.resp.lua.LuaNumber;
import io.cartwheel.resp.lua.LuaString;
import io.cartwheel.resp.lua.LuaValue;
import io.cartwheel.resp.lua.Meter;
import io.cartwheel.resp.lua.Numerals;
import io.cartwheel.resp.lua.Passed;
import io.cartwheel.resp.lua.ReadOnlyTable;
import io.cartwheel.resp.lua.ScriptError;
import io.cartwheel.resp.lua.Varargs;
import io.cartwheel.resp.protocol.Reply;
import java.util.StringJoiner;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The table {@code redis} of one run. */
final class RedisLibrary {
  /** Valkey's name for the same table. */
  static final String ALIAS = "server";

  private static final int LOG_NOTICE = 2;
  private static final int LOG_WARNING = 3;
  private static final int REPL_ALL = 3;
  private static final int FUNCTIONS_PER_RUN = 5;
  private static final String BAD_ARGUMENT = "wrong number or type of arguments";

  /** What the top level of a library sees too. */
  private static final ReadOnlyTable CONSTANTS =
      withVersion(new ReadOnlyTable(), ServerFacts.DEFAULT_REDIS_VERSION)
          .with("LOG_DEBUG", valueOf(0))
          .with("LOG_VERBOSE", valueOf(1))
          .with("LOG_NOTICE", valueOf(LOG_NOTICE))
          .with("LOG_WARNING", valueOf(LOG_WARNING));

  private static final ReadOnlyTable SHARED =
      new ReadOnlyTable(CONSTANTS)
          .with("REPL_NONE", valueOf(0))
          .with("REPL_AOF", valueOf(1))
          .with("REPL_SLAVE", valueOf(2))
          .with("REPL_REPLICA", valueOf(2))
          .with("REPL_ALL", valueOf(REPL_ALL))
          .function("error_reply", RedisLibrary::errorReply)
          .function(
              "status_reply",
              in -> isOneString(in) ? in.sandbox().table("ok", in.at(1)) : error(in, BAD_ARGUMENT))
          .function("sha1hex", RedisLibrary::sha1)
          .function("set_repl", RedisLibrary::setReplication)
          .function("replicate_commands", in -> LuaValue.TRUE)
          // As in Redis without its debugger.
          .function("breakpoint", in -> LuaValue.FALSE)
          .function("debug", in -> Varargs.none())
          .withRoomFor(FUNCTIONS_PER_RUN);

  private final InnerCommands commands;
  private final Effects effects;
  private int protocolVersion = 2;

  RedisLibrary(InnerCommands commands, Effects effects) {
    this.commands = commands;
    this.effects = effects;
  }

  /** A new table with the constants alone. */
  static ReadOnlyTable constants(String redisVersion) {
    return copyOf(CONSTANTS, redisVersion);
  }

  private static ReadOnlyTable copyOf(ReadOnlyTable shared, String redisVersion) {
    ReadOnlyTable copy = new ReadOnlyTable(shared);
    return redisVersion.equals(ServerFacts.DEFAULT_REDIS_VERSION)
        ? copy
        : withVersion(copy, redisVersion);
  }

  private static ReadOnlyTable withVersion(ReadOnlyTable table, String redisVersion) {
    int number =
        Stream.of(redisVersion.split("\\."))
            .mapToInt(Integer::parseInt)
            .reduce(0, (high, low) -> high << Byte.SIZE | low);
    return table
        .with("REDIS_VERSION", valueOf(redisVersion))
        .with("REDIS_VERSION_NUM", valueOf(number));
  }

  ReadOnlyTable table(String redisVersion) {
    return copyOf(SHARED, redisVersion)
        .function("call", this::call)
        .function("pcall", this::protectedCall)
        .function("setresp", this::setProtocol)
        .function("log", in -> log(in, effects))
        .function("acl_check_cmd", this::isPermitted);
  }

  boolean isResp3() {
    return protocolVersion == 3;
  }

  private Varargs call(Passed in) {
    in.sandbox().meter().onSlowCall();
    Reply reply = run(words(in), in.sandbox()::isResultDiscarded);
    LuaValue value = new ReplyToLua(in.sandbox(), isResp3()).of(reply);
    if (reply instanceof Reply.Error) {
      throw in.sandbox().raise(value);
    }
    return value;
  }

  private Reply run(byte[][] words, BooleanSupplier isReplyDiscarded) {
    try {
      return commands.run(words, protocolVersion, isReplyDiscarded);
    } catch (RuntimeException ofTheStep) {
      throw new Halt(ofTheStep);
    }
  }

  private Varargs protectedCall(Passed in) {
    try {
      return call(in);
    } catch (ScriptError error) {
      return error.value();
    }
  }

  private static byte[][] words(Passed in) {
    require(in, in.count() > 0, "Please specify at least one argument for this redis lib call");
    byte[][] words = new byte[in.count()][];
    for (int i = 0; i < words.length; i++) {
      LuaValue value = in.at(i + 1);
      require(
          in,
          value.isStringOrNumber(),
          "Lua redis lib command arguments must be strings or integers");
      byte[] word =
          value instanceof LuaNumber number
              ? Numerals.shortest(number.value()).getBytes(ISO_8859_1)
              : in.string(i + 1).toBytes();
      in.sandbox().meter().onBytes((long) Meter.OBJECT_BYTES + word.length);
      words[i] = word;
    }
    return words;
  }

  private Varargs isPermitted(Passed in) {
    byte[][] words = words(in);
    require(in, commands.knows(words), "Invalid command passed to redis.acl_check_cmd()");
    return commands.permits(words) ? LuaValue.TRUE : LuaValue.FALSE;
  }

  private Varargs setProtocol(Passed in) {
    require(in, in.count() == 1, "redis.setresp() requires one argument.");
    int version = integerOrZero(in);
    require(in, version == 2 || version == 3, "RESP version must be 2 or 3.");
    protocolVersion = version;
    return Varargs.none();
  }

  static Varargs log(Passed in, Effects effects) {
    require(in, in.count() >= 2, "redis.log() requires two arguments or more.");
    require(in, !Coercion.number(in.at(1)).isNil(), "First argument must be a number (log level).");
    int level = in.integer(1);
    require(in, level >= 0 && level <= LOG_WARNING, "Invalid log level.");
    if (level >= LOG_NOTICE) {
      StringJoiner line = new StringJoiner(" ");
      for (int i = 2; i <= in.count() && line.length() < Effects.MAX_LINE_BYTES; i++) {
        if (in.at(i).isStringOrNumber()) {
          line.add(in.text(i));
        }
      }
      effects.log(line.toString(), level == LOG_WARNING);
    }
    return Varargs.none();
  }

  /** Has no effect: every owner gets every write. */
  private static Varargs setReplication(Passed in) {
    require(in, in.count() == 1, "redis.set_repl() requires two arguments.");
    require(
        in,
        (integerOrZero(in) & ~REPL_ALL) == 0,
        "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.");
    return Varargs.none();
  }

  private static Varargs sha1(Passed in) {
    require(in, in.count() == 1, "wrong number of arguments");
    return in.sandbox()
        .string(
            ScriptCache.sha1(in.at(1).isStringOrNumber() ? in.string(1).toBytes() : new byte[0]));
  }

  private static Varargs errorReply(Passed in) {
    if (!isOneString(in)) {
      return error(in, BAD_ARGUMENT);
    }
    String text = in.text(1).substring(in.text(1).startsWith("-") ? 1 : 0);
    return text.contains(" ")
        ? in.sandbox().table("err", in.sandbox().string(text))
        : error(in, text);
  }

  private static int integerOrZero(Passed in) {
    return Coercion.number(in.at(1)).isNil() ? 0 : in.integer(1);
  }

  private static boolean isOneString(Passed in) {
    return in.count() == 1 && in.at(1) instanceof LuaString;
  }

  private static LuaValue error(Passed in, String text) {
    return in.sandbox().table("err", in.sandbox().string("ERR " + text));
  }

  static void require(Passed in, boolean isSo, String otherwise) {
    if (!isSo) {
      throw raise(in, otherwise);
    }
  }

  static ScriptError raise(Passed in, String text) {
    return in.sandbox().raise(error(in, text));
  }
}
