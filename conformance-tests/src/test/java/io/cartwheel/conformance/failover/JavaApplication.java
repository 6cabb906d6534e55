package io.cartwheel.conformance.failover;

import io.cartwheel.conformance.failover.Client.Role;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The process of the Lettuce and Jedis clients. {@link Applications} describes its arguments and
 * output.
 */
final class JavaApplication {
  static final String HOST = "127.0.0.1";

  private static final long PACE_MILLIS = Long.parseLong(System.getenv("PACE_MILLIS"));

  private static volatile boolean isWriting = true;

  /** One library's connection, for one role. */
  interface Library {
    void set(String key, String value);

    void incr(String key);

    /** Blocks for up to a second. */
    @Nullable String pop(String key);

    /** Returns or throws only when the library has given the subscription up. */
    void listen(String channel, Consumer<String> inbox);
  }

  record Options(String mode, boolean isTuned, List<Integer> ports, boolean usesTls) {}

  private final String prefix;
  private final Role role;

  private JavaApplication(String prefix, Role role) {
    this.prefix = prefix;
    this.role = role;
  }

  public static void main(String[] arguments) throws Exception {
    ((ch.qos.logback.classic.Logger) LoggerFactory.getLogger("ROOT"))
        .setLevel(ch.qos.logback.classic.Level.OFF);
    String authority = System.getenv("CA_FILE");
    if (authority != null) {
      trust(Path.of(authority));
    }
    List<Thread> threads = new ArrayList<>();
    for (String argument : arguments) {
      String[] words = argument.split(" ", -1);
      List<Integer> ports = Stream.of(words[4].split(",", -1)).map(Integer::valueOf).toList();
      Options options =
          new Options(words[2], Boolean.parseBoolean(words[3]), ports, authority != null);
      for (Role role : Role.values()) {
        JavaApplication application = new JavaApplication(words[0], role);
        // One after the other, or the loading of classes would run into the timeouts.
        Library library = application.connect(words[1], options);
        threads.add(new Thread(() -> application.run(library)));
      }
    }
    threads.forEach(Thread::start);
    System.in.readAllBytes();
    isWriting = false;
  }

  private static void trust(Path authority) throws Exception {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    Path file = authority.resolveSibling("trusted.jks");
    try (var in = Files.newInputStream(authority);
        var out = Files.newOutputStream(file)) {
      store.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
      store.store(out, new char[0]);
    }
    System.setProperty("javax.net.ssl.trustStore", file.toString());
  }

  private Library connect(String library, Options options) {
    while (true) {
      try {
        return library.equals("Jedis")
            ? new JedisLibrary(options)
            : new LettuceLibrary(options, role == Role.SUBSCRIBER);
      } catch (RuntimeException e) {
        report(System.currentTimeMillis(), "0 " + e);
        pace();
      }
    }
  }

  private void run(Library library) {
    for (int number = 1; isWriting; number++) {
      long startMillis = System.currentTimeMillis();
      try {
        switch (role) {
          case WRITER -> {
            library.set(prefix + ":register", String.valueOf(number));
            library.incr(prefix + ":" + number);
            report(startMillis, String.valueOf(number));
            pace();
          }
          case WORKER ->
              Optional.ofNullable(library.pop(prefix + ":jobs"))
                  .ifPresent(job -> report(startMillis, job));
          case SUBSCRIBER ->
              library.listen(
                  System.getenv("CHANNEL"), text -> report(System.currentTimeMillis(), text));
        }
      } catch (RuntimeException e) {
        report(startMillis, number + " " + e.getClass().getSimpleName() + ": " + e.getMessage());
        pace();
      }
    }
  }

  private void report(long startMillis, String result) {
    System.out.println(
        prefix + " " + role + " " + startMillis + " " + System.currentTimeMillis() + " " + result);
  }

  private static void pace() {
    new CompletableFuture<Boolean>()
        .completeOnTimeout(true, PACE_MILLIS, TimeUnit.MILLISECONDS)
        .join();
  }
}
