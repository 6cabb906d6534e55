package io.cartwheel.server.rotation;

import static java.util.Objects.requireNonNull;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.Logins;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.setup.Credentials;
import io.cartwheel.server.setup.OpenDirectory;
import io.cartwheel.server.setup.PlannedNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One directory and its cluster. Only the directory's members are contacted, and only with TLS.
 *
 * @param linked the directories of all sites. A site that joins one whose password has been rotated
 *     accepts that password instead of its own
 */
record Site(OpenDirectory directory, List<OpenDirectory> linked, Logins logins) {
  private static final String SILENT_GATEWAY = "it does not answer; try again";
  private static final Duration GATEWAY_PATIENCE = Duration.ofSeconds(5);

  Credentials credentials() {
    return directory.credentials();
  }

  /** Asks all members at once, so that those which are down cost one timeout together. */
  ClusterNodes survey() {
    Map<PlannedNode, MemberReport> reports = new ConcurrentHashMap<>();
    Map<PlannedNode, IOException> failures = new ConcurrentHashMap<>();
    directory.plan().members().stream()
        .map(member ->
            CompletableFuture.runAsync(
                () -> {
                  try (NodeClient client = connect(member)) {
                    reports.put(member, MemberReport.read(client));
                  } catch (IOException e) {
                    failures.put(member, e);
                  }
                },
                task -> new Thread(task, "survey").start()))
        .toList()
        .forEach(CompletableFuture::join);
    return ClusterNodes.of(directory.plan(), reports, failures);
  }

  /**
   * Sends commands to a member, up to the first that fails.
   *
   * @return null, or a sentence about the failure
   */
  @Nullable String send(NodeView member, List<List<String>> commands) {
    try (NodeClient client = connect(requireNonNull(member.planned()))) {
      for (List<String> words : commands) {
        sendPatiently(client, words);
      }
      return null;
    } catch (IOException e) {
      return member + ": " + e.getMessage();
    }
  }

  /**
   * A member that has just been let in again has links to the gateways before it can ask them about
   * their credentials, and refuses a change until then.
   */
  private static void sendPatiently(NodeClient client, List<String> words) throws IOException {
    long deadline = System.nanoTime() + GATEWAY_PATIENCE.toNanos();
    Retries retries = new Retries();
    while (true) {
      try {
        client.reply(words.toArray(String[]::new));
        return;
      } catch (ErrorReplyException e) {
        if (!String.valueOf(e.getMessage()).contains(SILENT_GATEWAY)
            || System.nanoTime() - deadline > 0) {
          throw e;
        }
        retries.pause();
      }
    }
  }

  private NodeClient connect(PlannedNode member) throws IOException {
    return logins.connect(
        new ServerUrl(member.host(), member.port(), null).withTls(directory.tls()),
        Stream.concat(Stream.of(directory), linked.stream())
            .map(one -> one.credentials().password())
            .flatMap(password -> Stream.of(password.old(), password.current()))
            .filter(one -> !one.isEmpty())
            .distinct()
            .toList());
  }
}
