import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.infinispan.commons.dataconversion.MediaType;
import org.infinispan.configuration.cache.CacheMode;
import org.infinispan.configuration.cache.ConfigurationBuilder;
import org.infinispan.configuration.global.GlobalConfigurationBuilder;
import org.infinispan.distribution.ch.impl.RESPHashFunctionPartitioner;
import org.infinispan.manager.DefaultCacheManager;
import org.infinispan.remoting.transport.jgroups.JGroupsTransport;
import org.infinispan.server.resp.RespServer;
import org.infinispan.server.resp.configuration.RespServerConfigurationBuilder;

/**
 * A node of Infinispan for the benchmark's part {@code peers}: it speaks RESP, has every key in
 * memory, and acknowledges a write once all nodes have it. It listens on loopback only. No build
 * compiles this, so that none needs Infinispan; {@code bench} does when it is asked for that part.
 *
 * <p>Arguments: the port for clients, that for peers, and all nodes as {@code host[port],...}.
 */
final class InfinispanNode {
  private static final String HOST = "127.0.0.1";
  private static final String CACHE = "respCache";

  /** After Infinispan's own stack for TCP; nodes are listed, and not found by multicast. */
  private static final String STACK =
      """
      <config xmlns="urn:org:jgroups">
        <TCP bind_addr="%s" bind_port="%s" port_range="0" diag.enabled="false" tcp_nodelay="true"
             send_buf_size="640k" bundler_type="transfer-queue" thread_pool.max_threads="200"/>
        <TCPPING initial_hosts="%s" port_range="0"/>
        <MERGE3 min_interval="1000" max_interval="3000"/>
        <FD_ALL3/>
        <VERIFY_SUSPECT2 timeout="1000"/>
        <pbcast.NAKACK2 use_mcast_xmit="false" xmit_interval="200"/>
        <UNICAST3 xmit_interval="200"/>
        <pbcast.STABLE desired_avg_gossip="5000" max_bytes="1M"/>
        <pbcast.GMS print_local_addr="false" join_timeout="2000"/>
        <UFC max_credits="4m" min_threshold="0.40"/>
        <MFC max_credits="4m" min_threshold="0.40"/>
        <FRAG4 frag_size="60000"/>
      </config>
      """;

  private InfinispanNode() {}

  public static void main(String[] words) throws Exception {
    int nodes = words[2].split(",").length;
    GlobalConfigurationBuilder global = GlobalConfigurationBuilder.defaultClusteredBuilder();
    global
        .transport()
        .clusterName("bench")
        .addProperty(JGroupsTransport.CONFIGURATION_XML, STACK.formatted(HOST, words[1], words[2]));
    DefaultCacheManager manager = new DefaultCacheManager(global.build());

    ConfigurationBuilder cache = new ConfigurationBuilder();
    cache.encoding().mediaType(MediaType.APPLICATION_OCTET_STREAM);
    cache
        .clustering()
        .cacheMode(CacheMode.DIST_SYNC)
        .hash()
        .numOwners(nodes)
        .keyPartitioner(new RESPHashFunctionPartitioner());
    manager.defineConfiguration(CACHE, cache.build());

    RespServer server = new RespServer();
    server.start(
        new RespServerConfigurationBuilder()
            .host(HOST)
            .port(Integer.parseInt(words[0]))
            .defaultCacheName(CACHE)
            .build(),
        manager);
    server.postStart();

    var owners = manager.getCache(CACHE).getAdvancedCache().getDistributionManager();
    while (owners.getCacheTopology().getReadConsistentHash().locateOwnersForSegment(0).size() < nodes
        || owners.isRehashInProgress()) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
    }
    System.out.println("All nodes own all keys.");
    Thread.currentThread().join();
  }
}
