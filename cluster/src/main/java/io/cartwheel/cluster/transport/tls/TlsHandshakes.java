package io.cartwheel.cluster.transport.tls;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.ByteBudget;
import io.netty.channel.Channel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Runs the TLS handshakes of some ports. Their signatures and key exchanges take milliseconds, so
 * they run on threads of this class, and a storm of new connections does not hold up the requests
 * on the event loops. Safe for use by all threads.
 */
public final class TlsHandshakes implements AutoCloseable {
  private static final long TIMEOUT_MILLIS = 10_000;
  private static final long IDLE_SECONDS = 30;

  /** For what all unfinished handshakes have received beyond their own allowances. */
  private static final long SHARED_BYTES = 8 << 20;

  private final ExecutorService threads;
  private final ByteBudget budget = new ByteBudget(SHARED_BYTES);
  private final Counter completed;
  private final Counter failed;

  /** The threads exist only while they have work. */
  public TlsHandshakes(String threadName, int threadCount, MetricRegistry metrics) {
    this(pool(threadName, threadCount), metrics);
  }

  /** Takes over the threads. */
  public TlsHandshakes(ExecutorService threads, MetricRegistry metrics) {
    this.threads = threads;
    completed = metrics.counter(TlsMetrics.HANDSHAKES);
    failed = metrics.counter(TlsMetrics.FAILURES);
  }

  /** A connection has one task at a time, so the limits on connections bound the queue. */
  private static ExecutorService pool(String name, int count) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            count,
            count,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory(name, true),
            new ThreadPoolExecutor.DiscardPolicy());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /**
   * Puts TLS at the head of an open channel's pipeline. Call it on the channel's loop, where the
   * callbacks run too. The channel is closed if the handshake fails.
   *
   * @param plainReply is sent if the other side does not speak TLS
   * @param onEstablished runs before the first decrypted byte is passed on
   * @param onRefused gets the reason; it does not run if the other side has just hung up
   */
  public TlsHandler begin(
      Channel channel,
      SSLEngine engine,
      String plainReply,
      Runnable onEstablished,
      Consumer<String> onRefused) {
    HandshakeGuard guard = new HandshakeGuard(threads, budget, plainReply);
    TlsHandler handler = new TlsHandler(engine, task -> delegate(task, guard, engine, channel));
    handler.setHandshakeTimeoutMillis(TIMEOUT_MILLIS);
    channel.pipeline().addFirst("tls-guard", guard).addAfter("tls-guard", "tls", handler);
    handler
        .handshakeFuture()
        .addListener(done -> {
          String refusal =
              done.isSuccess() ? expiry(handler.peerCertificate()) : reason(done.cause(), guard);
          if (done.isSuccess() && refusal == null) {
            completed.inc();
            guard.onEstablished();
            onEstablished.run();
            return;
          }
          if (refusal != null) {
            failed.inc();
            onRefused.accept(refusal);
          }
          if (done.isSuccess()) {
            handler.refuse();
          }
        });
    return handler;
  }

  private static void delegate(
      Runnable task, HandshakeGuard guard, SSLEngine engine, Channel channel) {
    if (!guard.isEstablished()) {
      guard.runTask(task);
    } else if (engine.getSession().getProtocol().equals("TLSv1.2")) {
      // A renegotiation, by which a client could have this side sign again and again.
      channel.close();
    } else {
      task.run();
    }
  }

  private static @Nullable String reason(Throwable failure, HandshakeGuard guard) {
    return failure instanceof ClosedChannelException
        ? guard.refusal()
        : TlsErrors.describe(failure);
  }

  /** The JDK checks no dates if a session is resumed, or if the certificate is itself trusted. */
  private static @Nullable String expiry(@Nullable X509Certificate certificate) {
    try {
      if (certificate != null) {
        certificate.checkValidity();
      }
      return null;
    } catch (CertificateException e) {
      return TlsErrors.describe(e);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
