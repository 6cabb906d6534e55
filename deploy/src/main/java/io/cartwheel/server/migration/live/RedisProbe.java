package io.cartwheel.server.migration.live;

import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.client.SlotOwner;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.List;

/**
 * The first contact with a Redis, which finds wrong addresses and credentials before work begins.
 */
public final class RedisProbe {
  private RedisProbe() {}

  /** Connects to the server, and to each master if it belongs to a Redis Cluster. */
  public static void requireAnswer(ServerUrl redis) throws IOException {
    try (RedisConnection connection = RedisConnection.open(redis)) {
      ServerInfo info = new ServerInfo(connection);
      for (SlotOwner master : info.isRedisCluster() ? info.slotOwners() : List.<SlotOwner>of()) {
        RedisConnection.open(master.url()).close();
      }
    } catch (LinkException e) {
      throw redis.usesTls() ? new IOException(e.getMessage() + tlsAdvice(e.reason()), e) : e;
    }
  }

  /** Redis closes the connection when it rejects a client, often before its alert can be read. */
  private static String tlsAdvice(IOException failure) {
    if (failure instanceof ConnectException
        || failure instanceof NoRouteToHostException
        || failure instanceof UnknownHostException
        || failure instanceof SocketTimeoutException) {
      return "";
    }
    return failure.getCause() instanceof CertificateException
        ? "; see --redis-cacert"
        : "; by default Redis requires a client certificate; see --redis-cert and --redis-key";
  }
}
