package io.cartwheel.conformance.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.conformance.clients.Driver.Topic;
import io.cartwheel.conformance.clients.SpringDataDriver;
import io.cartwheel.conformance.clients.Target;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RedisCli;
import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.util.AbstractMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.cache.Cache;
import org.springframework.data.annotation.Id;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.connection.RedisClusterConnection;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.core.RedisHash;
import org.springframework.data.redis.core.RedisKeyValueAdapter;
import org.springframework.data.redis.core.RedisKeyValueTemplate;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.core.index.Indexed;
import org.springframework.data.redis.core.mapping.RedisMappingContext;
import org.springframework.data.redis.repository.support.RedisRepositoryFactory;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.data.repository.CrudRepository;
import org.springframework.session.MapSession;
import org.springframework.session.MapSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.data.redis.RedisIndexedSessionRepository;
import org.springframework.session.data.redis.RedisSessionRepository;
import org.springframework.session.data.redis.config.ConfigureNotifyKeyspaceEventsAction;

/** What builds on Spring Data Redis: Spring's cache, repositories, and Spring Session. */
@ParameterizedClass(name = "cluster {0}, RESP{1}")
@CsvSource({"false,2", "false,3", "true,2", "true,3"})
@ExtendWith(SharedCluster.class)
@Timeout(120)
@Tag("long")
@Tag("compatibility")
class SpringTest {
  private final SpringDataDriver spring;
  private final RedisTemplate<String, Object> redis = new RedisTemplate<>();

  SpringTest(boolean clusterMode, int protocol, TestCluster cluster) {
    spring =
        new SpringDataDriver(
            new Target("127.0.0.1", cluster.node(0).port(), clusterMode, protocol, "spring"));
    redis.setConnectionFactory(spring.connections());
    redis.setKeySerializer(RedisSerializer.string());
    redis.afterPropertiesSet();
  }

  @AfterEach
  void disconnect() {
    spring.close();
  }

  @Test
  void cache_loadsAValueOnce_untilItIsCleared() {
    RedisCacheWriter writer =
        RedisCacheWriter.create(spring.connections(), config -> config.immediateWrites());
    Cache cache = RedisCacheManager.builder(writer).build().getCache("spring:" + UUID.randomUUID());

    assertEquals("first", cache.get("page", () -> "first"));
    assertEquals("first", cache.get("page", () -> "second"));
    cache.clear();
    assertEquals("third", cache.get("page", () -> "third"));
  }

  @Test
  void sessionsInHashes_areFoundAndDeleted() {
    SessionRepository<? extends Session> sessions = new RedisSessionRepository(redis);
    String id = logIn(sessions).getId();

    assertEquals("ada", sessions.findById(id).getAttribute("user"));
    sessions.deleteById(id);
    assertNull(sessions.findById(id));
  }

  /** In cluster mode Spring Data moves a key to another slot by DUMP, RESTORE and DEL. */
  @Test
  void sessionInAHash_getsAnIdOfAnotherSlot() {
    RedisSessionRepository sessions = new RedisSessionRepository(redis);
    String unique = UUID.randomUUID().toString();
    sessions.setSessionIdGenerator(List.of("{a}" + unique, "{b}" + unique).iterator()::next);

    assertIdChanges(sessions);
  }

  @Test
  void sessionInAHash_getsANewId_ifItsNamespaceHasAHashTag() {
    RedisSessionRepository sessions = new RedisSessionRepository(redis);
    sessions.setRedisKeyNamespace("{spring:session}");

    assertIdChanges(sessions);
  }

  @Test
  void indexedSessions_areFoundByTheirUser() {
    RedisIndexedSessionRepository indexed = new RedisIndexedSessionRepository(redis);
    indexed.setRedisKeyNamespace("spring:" + UUID.randomUUID());
    SessionRepository<? extends Session> sessions = indexed;
    String first = logIn(sessions).getId();
    String second = logIn(sessions).getId();

    assertEquals(Set.of(first, second), indexed.findByPrincipalName("ada").keySet());
    sessions.deleteById(first);
    assertEquals(Set.of(second), indexed.findByPrincipalName("ada").keySet());
  }

  @RedisHash(value = "spring:people", timeToLive = 600)
  record Person(@Id String id, @Indexed String city, @Indexed String trade, List<String> pets) {}

  interface People extends CrudRepository<Person, String> {
    List<Person> findByCity(String city);

    List<Person> findByCityAndTrade(String city, String trade);
  }

  @Test
  void repository_savesFindsAndDeletes_andKeepsItsIndexes() {
    People people = people();
    Person ada = people.save(new Person("ada", "London", "poet", List.of("cat", "dog")));
    people.save(new Person("bob", "London", "cook", List.of("fish")));
    Person moved = people.save(new Person("bob", "Paris", "cook", List.of("fish")));

    assertEquals(Optional.of(moved), people.findById("bob"));
    assertEquals(List.of(ada), people.findByCity("London"));
    people.deleteById("ada");
    assertEquals(List.of(), people.findByCity("London"));
  }

  /** It is a SINTER of two slots, which Spring Data works out by itself in cluster mode. */
  @Test
  void repository_findsByTwoIndexes() {
    People people = people();
    Person eve = people.save(new Person("eve", "Rome", "spy", List.of("owl")));
    people.save(new Person("tim", "Rome", "cook", List.of("hen")));

    assertEquals(List.of(eve), people.findByCityAndTrade("Rome", "spy"));
  }

  @Test
  void sessionsInStrings_areFoundRenamedAndDeleted() {
    MapSessionRepository sessions = new MapSessionRepository(new SessionStrings());
    String firstId = logIn(sessions).getId();

    MapSession found = sessions.findById(firstId);
    String secondId = found.changeSessionId();
    sessions.save(found);

    assertNull(sessions.findById(firstId));
    assertEquals("ada", sessions.findById(secondId).getAttribute("user"));
    sessions.deleteById(secondId);
    assertNull(sessions.findById(secondId));
  }

  /**
   * Spring Session turns the notifications on by itself, and listens at one node. In cluster mode
   * it therefore hears of that node's keys only, as with Redis Cluster.
   */
  @Test
  void endOfASession_isHeard(TestCluster cluster) {
    MapSessionRepository sessions = new MapSessionRepository(new SessionStrings());
    Set<String> heard = ConcurrentHashMap.newKeySet();
    Runnable unsubscribe = spring.subscribe(Topic.CHANNEL, "__keyevent@0__:del", heard::add);
    try (RedisConnection connection = spring.connections().getConnection()) {
      new ConfigureNotifyKeyspaceEventsAction().configure(connection);
      Map<String, Set<String>> keysByTeller = new HashMap<>();

      for (int i = 0; i < 40; i++) {
        String id = logIn(sessions).getId();
        sessions.deleteById(id);
        String key = SessionStrings.PREFIX + id;
        String teller =
            connection instanceof RedisClusterConnection nodes
                ? nodes.clusterGetNodeForKey(key.getBytes(UTF_8)).getId()
                : "any node";
        keysByTeller.computeIfAbsent(teller, any -> new HashSet<>()).add(key);
      }

      Await.quietly("all are heard", 20_000, () -> keysByTeller.containsValue(heard));
    } finally {
      unsubscribe.run();
      for (TestNode node : cluster.nodes()) {
        RedisCli.run(node.port(), "CONFIG", "SET", "notify-keyspace-events", "");
      }
    }
  }

  private People people() {
    RedisMappingContext mapping = new RedisMappingContext();
    var template = new RedisKeyValueTemplate(new RedisKeyValueAdapter(redis, mapping), mapping);
    return new RedisRepositoryFactory(template).getRepository(People.class);
  }

  /** As Spring Security does at a login. */
  private static <S extends Session> void assertIdChanges(SessionRepository<S> sessions) {
    String firstId = logIn(sessions).getId();

    S found = sessions.findById(firstId);
    String secondId = found.changeSessionId();
    sessions.save(found);

    assertNull(sessions.findById(firstId));
    assertEquals("ada", sessions.findById(secondId).getAttribute("user"));
  }

  private static <S extends Session> S logIn(SessionRepository<S> sessions) {
    S session = sessions.createSession();
    session.setAttribute("user", "ada");
    session.setAttribute(RedisIndexedSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "ada");
    sessions.save(session);
    return session;
  }

  /** Each session is a string that expires with it. Only what the repository calls is there. */
  private final class SessionStrings extends AbstractMap<String, Session> {
    static final String PREFIX = "spring:session:";

    @Override
    public Session get(Object id) {
      return (Session) redis.opsForValue().get(PREFIX + id);
    }

    @Override
    public Session put(String id, Session session) {
      return (Session)
          redis.opsForValue().setGet(PREFIX + id, session, session.getMaxInactiveInterval());
    }

    @Override
    public Session remove(Object id) {
      return (Session) redis.opsForValue().getAndDelete(PREFIX + id);
    }

    @Override
    public Set<Entry<String, Session>> entrySet() {
      throw new UnsupportedOperationException("sessions are found by their ids");
    }
  }
}
