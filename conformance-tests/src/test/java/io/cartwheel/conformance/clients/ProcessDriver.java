package io.cartwheel.conformance.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.Gson;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A library of Node.js or Python, in a process of its own. The process reads lines of JSON, {@code
 * [method, ...arguments]}, and answers each with a {@link Line}; messages come in between.
 */
final class ProcessDriver implements Driver {
  private static final Path NODE_SCRIPTS = Path.of("src/test/node");
  private static final Gson JSON = new Gson();

  /** What the process prints: one of the three. */
  private record Line(Object result, String error, String message) {}

  private final Process process;
  private final BlockingQueue<Line> answers = new LinkedBlockingQueue<>();
  private volatile Consumer<String> inbox;

  static Driver ofNode(String library, Target target) {
    assumeTrue(
        Files.isDirectory(NODE_SCRIPTS.resolve("node_modules")),
        "deploy/bin/test installs " + library);
    return new ProcessDriver(
        library, "node", NODE_SCRIPTS.resolve("main.js").toString(), library, JSON.toJson(target));
  }

  /** Debian's python3-redis is for Debian's own interpreter, whichever is first on the path. */
  static Driver ofRedisPy(Target target) {
    return new ProcessDriver(
        "redis-py", "/usr/bin/python3", "src/test/python/redis_py.py", JSON.toJson(target));
  }

  private ProcessDriver(String library, String... command) {
    try {
      process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    new Thread(this::read, library).start();
  }

  private void read() {
    try (BufferedReader output = process.inputReader(UTF_8)) {
      for (String text = output.readLine(); text != null; text = output.readLine()) {
        Line line = JSON.fromJson(text, Line.class);
        if (line.message() == null) {
          answers.add(line);
        } else {
          inbox.accept(line.message());
        }
      }
      answers.add(new Line(null, "the process has ended", null));
    } catch (IOException e) {
      answers.add(new Line(null, e.toString(), null));
    }
  }

  private Object call(Object... methodAndArguments) {
    String request = JSON.toJson(methodAndArguments);
    try {
      process.outputWriter(UTF_8).append(request).append('\n').flush();
      Line answer = answers.poll(Target.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
      if (answer == null || answer.error() != null) {
        throw new AssertionError(request + ": " + (answer == null ? "no answer" : answer.error()));
      }
      return answer.result();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private static List<String> texts(Object array) {
    return ((List<?>) array).stream().map(String.class::cast).toList();
  }

  @Override
  public void put(String key, String value, Duration life) {
    call("put", key, value, life.toMillis());
  }

  @Override
  public List<String> getAll(List<String> keys) {
    return texts(call("getAll", keys));
  }

  @Override
  public String getAndRenew(String key, Duration life) {
    return (String) call("getAndRenew", key, life.toMillis());
  }

  @Override
  public boolean delete(String key) {
    return (Boolean) call("delete", key);
  }

  @Override
  public List<String> scan(String pattern) {
    return texts(call("scan", pattern, PAGE_KEYS));
  }

  @Override
  public void flushAll() {
    call("flushAll");
  }

  @Override
  public boolean lock(String key, String token, Duration lease) {
    return (Boolean) call("lock", key, token, lease.toMillis());
  }

  @Override
  public long count(String key, Duration window) {
    return ((Number) call("count", key, window.toSeconds())).longValue();
  }

  @Override
  public Runnable subscribe(Topic topic, String name, Consumer<String> inbox) {
    this.inbox = inbox;
    call("subscribe", topic, name);
    return () -> call("unsubscribe", topic, name);
  }

  @Override
  public void publish(Topic topic, String channel, String message) {
    call("publish", topic, channel, message);
  }

  @Override
  public String getCached(String key) {
    return (String) call("getCached", key);
  }

  /** Each method is the script's function of the same name. */
  @Override
  public Structures structures() {
    InvocationHandler byName =
        (proxy, method, arguments) -> {
          Object result =
              call(Stream.concat(Stream.of(method.getName()), Arrays.stream(arguments)).toArray());
          return method.getReturnType() == void.class
              ? null
              : JSON.fromJson(JSON.toJsonTree(result), method.getGenericReturnType());
        };
    return (Structures)
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Structures.class}, byName);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
