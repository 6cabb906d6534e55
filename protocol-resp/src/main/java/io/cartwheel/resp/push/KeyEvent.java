package io.cartwheel.resp.push;

import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.request.Update;
import java.util.Locale;

/** What happens to keys, under the names and in the classes of Redis's keyspace notifications. */
public enum KeyEvent {
  EXPIRED(ClusterBus.EXPIRED, 'x'),
  EVICTED(ClusterBus.EVICTED, 'e'),
  NEW(1, 'n'),
  KEYMISS(2, 'm'),
  DEL(ClusterBus.DELETED, 'g'),
  EXPIRE(4, 'g'),
  PERSIST(5, 'g'),
  RENAME_FROM(6, 'g'),
  RENAME_TO(7, 'g'),
  COPY_TO(8, 'g'),
  RESTORE(9, 'g'),
  SET(10, '$'),
  SETRANGE(11, '$'),
  APPEND(12, '$'),
  INCRBY(13, '$'),
  INCRBYFLOAT(14, '$'),
  SETBIT(15, '$'),
  PFADD(16, '$'),
  HEXPIRED(ClusterBus.ELEMENTS_EXPIRED, 'h'),
  HSET(18, 'h'),
  HDEL(19, 'h'),
  HINCRBY(20, 'h'),
  HINCRBYFLOAT(21, 'h'),
  HEXPIRE(22, 'h'),
  HPERSIST(23, 'h'),
  SADD(24, 's'),
  SREM(25, 's'),
  SPOP(26, 's'),
  SINTERSTORE(27, 's'),
  SUNIONSTORE(28, 's'),
  SDIFFSTORE(29, 's'),
  ZADD(30, 'z'),
  ZINCR(31, 'z'),
  ZREM(32, 'z'),
  ZREMRANGEBYRANK(33, 'z'),
  ZREMRANGEBYSCORE(34, 'z'),
  ZREMRANGEBYLEX(35, 'z'),
  ZPOPMIN(36, 'z'),
  ZPOPMAX(37, 'z'),
  ZINTERSTORE(38, 'z'),
  ZUNIONSTORE(39, 'z'),
  ZDIFFSTORE(40, 'z'),
  ZRANGESTORE(41, 'z'),
  GEORADIUSSTORE(42, 'z'),
  GEOSEARCHSTORE(43, 'z'),
  LPUSH(44, 'l'),
  RPUSH(45, 'l'),
  LPOP(46, 'l'),
  RPOP(47, 'l'),
  LINSERT(48, 'l'),
  LSET(49, 'l'),
  LREM(50, 'l'),
  LTRIM(51, 'l'),
  SORTSTORE(52, 'l'),
  XADD(53, 't'),
  XDEL(54, 't'),
  XTRIM(55, 't'),
  XSETID(56, 't'),
  XGROUP_CREATE(57, 't'),
  XGROUP_SETID(58, 't'),
  XGROUP_DESTROY(59, 't'),
  XGROUP_CREATECONSUMER(60, 't'),
  XGROUP_DELCONSUMER(61, 't'),
  MOVE_FROM(62, 'g'),
  MOVE_TO(63, 'g'),
  JSON_SET(100, 'd'),
  JSON_MSET(101, 'd'),
  JSON_MERGE(102, 'd'),
  JSON_DEL(103, 'd'),
  JSON_CLEAR(104, 'd'),
  JSON_TOGGLE(105, 'd'),
  JSON_STRAPPEND(106, 'd'),
  JSON_NUMINCRBY(107, 'd'),
  JSON_NUMMULTBY(108, 'd'),
  JSON_NUMPOWBY(109, 'd'),
  JSON_ARRAPPEND(110, 'd'),
  JSON_ARRINSERT(111, 'd'),
  JSON_ARRPOP(112, 'd'),
  JSON_ARRTRIM(113, 'd'),
  BLOOM_RESERVE(120, 'd'),
  BLOOM_ADD(121, 'd'),
  BLOOM_LOADCHUNK(122, 'd');

  private final int number;
  private final char letter;

  KeyEvent(int number, char letter) {
    this.number = number;
    this.letter = letter;
  }

  /** How it travels between nodes; never given another meaning. */
  public int number() {
    return number;
  }

  /** This event of the key at this place among those of a request. */
  public Update.Event of(int key) {
    return new Update.Event(key, number);
  }

  /** Of its class, in notify-keyspace-events. */
  char letter() {
    return letter;
  }

  String text() {
    String text = name().toLowerCase(Locale.ROOT);
    // The events of Redis's modules are named like their commands.
    return letter == 'd' ? text.replace('_', '.') : text.replace("xgroup_", "xgroup-");
  }
}
