package io.cartwheel.conformance.clients;

import io.lettuce.core.Consumer;
import io.lettuce.core.XGroupCreateArgs;
import io.lettuce.core.XReadArgs.StreamOffset;
import io.lettuce.core.cluster.api.sync.RedisClusterCommands;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** By Lettuce. */
record LettuceStructures(RedisClusterCommands<String, String> redis) implements Structures {
  @Override
  public void putFields(String key, Map<String, String> fields) {
    redis.hset(key, fields);
  }

  @Override
  public Map<String, String> fields(String key) {
    return redis.hgetall(key);
  }

  @Override
  public boolean addMember(String key, String member) {
    return redis.sadd(key, member) == 1;
  }

  @Override
  public Set<String> members(String key) {
    return redis.smembers(key);
  }

  @Override
  public void enqueue(String key, String job) {
    redis.rpush(key, job);
  }

  @Override
  public String take(String key) {
    return redis.blpop(WAIT_SECONDS, key).getValue();
  }

  @Override
  public double addPoints(String key, String player, double points) {
    return redis.zincrby(key, points, player);
  }

  @Override
  @SuppressWarnings("deprecation") // Applications still send ZREVRANGE.
  public List<Standing> best(String key, int count) {
    return redis.zrevrangeWithScores(key, 0, count - 1).stream()
        .map(each -> new Standing(each.getValue(), each.getScore()))
        .toList();
  }

  @Override
  public void createGroup(String key, String group) {
    redis.xgroupCreate(StreamOffset.latest(key), group, XGroupCreateArgs.Builder.mkstream());
  }

  @Override
  public String append(String key, Map<String, String> fields) {
    return redis.xadd(key, fields);
  }

  @Override
  @SuppressWarnings("unchecked") // The library takes an array of a generic type.
  public List<Event> readGroup(String key, String group, String consumer) {
    return redis.xreadgroup(Consumer.from(group, consumer), StreamOffset.lastConsumed(key)).stream()
        .map(each -> new Event(each.getId(), each.getBody()))
        .toList();
  }

  @Override
  public long acknowledge(String key, String group, String id) {
    return redis.xack(key, group, id);
  }
}
