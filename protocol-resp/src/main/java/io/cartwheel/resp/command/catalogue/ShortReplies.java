package io.cartwheel.resp.command.catalogue;

import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.ReplyLength;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The commands whose replies are known to be short, so that a pipeline may run many of them ahead
 * of its client. Every other command is held to the clients' memory. A name that is missing here
 * costs some speed; a wrong one can exhaust the heap.
 */
@NullMarked
final class ShortReplies {
  static final Set<String> NAMES =
      Set.of(
          """
          append bitfield bitop decr decrby delex delifeq incr incrby incrbyfloat increx mset msetex
          msetnx pfadd psetex setbit setex setnx setrange strlen

          del exists expire expireat importer|marked memory|usage object|encoding object|freq
          object|idletime object|refcount persist pexpire pexpireat restore restore-asking
          restorer|load touch type unlink

          hdel hexists hexpire hexpireat hincrby hincrbyfloat hlen hmset hpersist hpexpire
          hpexpireat hset hsetex hsetnx hstrlen

          linsert llen lpush lpushx lrem lset ltrim rpush rpushx

          sadd scard sdiffstore sinterstore sismember smove srem sunionstore

          geoadd geosearchstore zadd zcard zdiffstore zincrby zinterstore zrangestore zrem
          zremrangebylex zremrangebyrank zremrangebyscore zunionstore

          xack xackdel xadd xdel xdelex xgroup|create xgroup|createconsumer xgroup|delconsumer
          xgroup|destroy xgroup|setid xlen xsetid xtrim

          bf.add bf.insert bf.loadchunk bf.madd bf.reserve json.del json.forget json.merge json.mset
          json.set

          discard echo multi ping publish select spublish unwatch wait waitaof watch\
          """
              .split("\\s+"));

  private ShortReplies() {}

  /** The command and its subcommands, with what is known of their replies. */
  static CommandSpec mark(CommandSpec command) {
    return command.withReplyLengths(ShortReplies::lengthOf);
  }

  private static ReplyLength lengthOf(String name) {
    if (name.equals("set")) {
      return ReplyLength.SHORT_WITHOUT_GET;
    }
    return NAMES.contains(name) ? ReplyLength.SHORT : ReplyLength.ANY;
  }
}
