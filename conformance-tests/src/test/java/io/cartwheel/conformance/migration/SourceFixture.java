package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.WAIT_MILLIS;
import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static io.cartwheel.conformance.migration.MigrationKit.redis;
import static io.cartwheel.conformance.migration.MigrationKit.url;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RealRedis;
import java.io.IOException;
import java.nio.file.Files;
import java.util.stream.Stream;

/** For tests that start Redis servers, and import from them through the first node. */
abstract class SourceFixture extends MigrationFixture {
  static final String[] PROMPT = {"--repl-diskless-sync-delay", "0"};

  final ImportControl control = new ImportControl(cluster.node(0));

  RealRedis source(String version, String... options) throws IOException {
    return MigrationKit.redis(
        version,
        Files.createTempDirectory(directory, "redis"),
        Stream.concat(Stream.of(PROMPT), Stream.of(options)).toArray(String[]::new));
  }

  void follow(RealRedis source, String options) throws IOException {
    control.start(url(source) + options);
    control.awaitFollowing();
  }

  static void awaitLink(RealRedis replica) {
    awaitReply(replica, "INFO replication", "link_status:up");
  }

  static void awaitReply(RealRedis redis, String command, String part) {
    Await.until(
        command + " has " + part, WAIT_MILLIS, () -> ask(redis.port(), command).contains(part));
  }
}
