package io.cartwheel.conformance.operating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.LocalCluster;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.net.SocketFactory;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code cartwheel prestop} beside real nodes. The test plays the kubelet and the API server. */
@NullMarked
@Tag("long")
@Tag("kubernetes")
@Timeout(600)
class PreStopCommandTest {
  private static final int WAIT_MILLIS = 120_000;
  private static final int KEYS = 100;
  private static final String PASSWORD = "open-sesame";
  private static final String SECRET = "0123456789abcdef".repeat(4);
  private static final Map<String, String> WITH_SECRET = Map.of("CARTWHEEL_CLUSTER_SECRET", SECRET);

  @TempDir Path directory;
  private final List<Hook> hooks = new ArrayList<>();
  private MockKubernetes api;
  private TestCluster cluster;

  private record Hook(Process process, Path logFile) {
    String log() throws IOException {
      return Files.readString(logFile);
    }

    void awaitWaiting(String reason) throws IOException {
      Await.until(
          "the hook waits: " + reason,
          WAIT_MILLIS,
          () ->
              !process.isAlive()
                  || log().matches("(?s).*prestop: waiting: [^\n]*" + reason + ".*"));
      assertTrue(process.isAlive(), log());
    }

    void awaitEnd(String reason) throws IOException, InterruptedException {
      assertTrue(process.waitFor(WAIT_MILLIS, TimeUnit.MILLISECONDS), log());
      assertEquals(0, process.exitValue(), log());
      assertTrue(log().contains("prestop: stopping: " + reason), log());
    }
  }

  @BeforeEach
  void startApi() throws Exception {
    api = MockKubernetes.start(directory.resolve("account"));
  }

  @AfterEach
  void stop() throws IOException {
    for (Hook hook : hooks) {
      hook.process.destroyForcibly();
      System.out.println(hook.log());
    }
    api.close();
    cluster.close();
  }

  private void startPods(int seeds) {
    cluster = TestCluster.prepare(seeds);
    IntStream.range(0, seeds).forEach(this::startPod);
    awaitMembers(seeds);
    IntStream.range(0, KEYS).forEach(i -> assertEquals("+OK", node(0).ask("SET", "k" + i, "v")));
    api.scale(seeds);
  }

  private void startPod(int ordinal) {
    (ordinal < cluster.size() ? node(ordinal) : cluster.add())
        .with(
            "cartwheel.node.name=db-" + ordinal,
            "cartwheel.cluster.auto-join=yes",
            "cartwheel.cluster.partitions=32",
            "cartwheel.keyspaces.default.consistency=transactional",
            "cartwheel.cluster.secret=" + SECRET,
            "requirepass=" + PASSWORD)
        .withLogin(SocketFactory.getDefault(), PASSWORD)
        .start();
  }

  private TestNode node(int ordinal) {
    return cluster.node(ordinal);
  }

  private void awaitMembers(int count) {
    cluster.nodes().subList(0, count).forEach(TestNode::awaitServing);
    Await.until(
        count + " members",
        WAIT_MILLIS,
        () ->
            node(0).ask("RING", "NODES").split("status=member", -1).length == count + 1
                && node(0).ask("INFO", "ring").contains("state:ok")
                && (count == 1 || node(0).ask("RING", "OKTOSTOP").equals("+OK")));
  }

  private void assertKeysAt(int ordinal) {
    IntStream.range(0, KEYS).forEach(i -> assertEquals(":1", node(ordinal).ask("STRLEN", "k" + i)));
  }

  private Hook terminate(int ordinal) throws IOException {
    return terminate(ordinal, Map.of());
  }

  private Hook terminate(int ordinal, Map<String, String> variables) throws IOException {
    Path log = Files.createTempFile(directory, "hook", ".log");
    ProcessBuilder builder =
        new ProcessBuilder(
                "deploy/bin/cartwheel",
                "prestop",
                "--log",
                log.toString(),
                "--service-account",
                api.account.toString())
            .directory(LocalCluster.CHECKOUT.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    Map<String, String> environment = builder.environment();
    environment.put("KUBERNETES_SERVICE_HOST", "127.0.0.1");
    environment.put("KUBERNETES_SERVICE_PORT", Integer.toString(api.port()));
    environment.put("CARTWHEEL_NODE_NAME", "db-" + ordinal);
    environment.put("CARTWHEEL_CLI_PORT", Integer.toString(node(ordinal).port()));
    environment.put("REDISCLI_AUTH", PASSWORD);
    // The node's options, with which the hook's JVM would not start.
    environment.put("CARTWHEEL_JAVA_OPTS", "-javaagent:missing.jar");
    environment.putAll(variables);
    hooks.add(new Hook(builder.start(), log));
    return hooks.get(hooks.size() - 1);
  }

  @Test
  void oneNodeGrowsToFive_shrinksToThree_andGrowsAgainOnAnOldDirectory() throws Exception {
    startPods(1);
    terminate(0).awaitEnd("the node is the only member");
    IntStream.range(1, 5).forEach(this::startPod);
    awaitMembers(5);

    api.scale(3);
    assertEquals("+OK", node(0).ask("RING", "WEIGHT", "db-1", "2"));
    List<Hook> leaving = List.of(terminate(3, WITH_SECRET), terminate(4));
    for (Hook hook : leaving) {
      hook.awaitWaiting("a change of db-1 is planned");
    }
    assertEquals("+OK", node(0).ask("RING", "CLEAR"));
    for (Hook hook : leaving) {
      hook.awaitEnd("the node has left the ring");
    }
    node(3).stop();
    node(4).stop();
    awaitMembers(3);
    assertKeysAt(1);

    node(3).start();
    awaitMembers(4);
    assertTrue(node(3).log().contains("it starts afresh"), node(3).log());
    assertKeysAt(3);
  }

  @Test
  void twoHooksAtOnce_stopOneMemberAfterTheOther() throws Exception {
    startPods(3);

    api.answerTogether(2);
    List<Hook> both = List.of(terminate(1), terminate(2));
    Await.until(
        "a hook ends", WAIT_MILLIS, () -> both.stream().anyMatch(it -> !it.process.isAlive()));
    int first = both.get(0).process.isAlive() ? 2 : 1;
    Hook second = both.get(2 - first);
    both.get(first - 1).awaitEnd("the cluster can do without the node");
    node(first).stop();

    second.awaitWaiting("db-" + first + " is unreachable");
    assertEquals("+OK", node(0).ask("SET", "meanwhile", "v"));
    node(first).start();
    second.awaitEnd("the cluster can do without the node");
    assertTrue(node(3 - first).ask("INFO", "ring").contains("state:drained"));
  }

  @Test
  void withoutAnAnswerOrALogin_theHookWaits_untilAllAreToStop() throws Exception {
    startPods(3);
    Hook wrongPassword = terminate(0, Map.of("REDISCLI_AUTH", "wrong"));
    Hook wrongTls = terminate(0, Map.of("CARTWHEEL_CLI_TLS", "yes"));
    Hook noCertificate = terminate(0, Map.of("CARTWHEEL_CLI_CACERT", "missing.crt"));
    wrongPassword.awaitWaiting("WRONGPASS");
    wrongTls.awaitWaiting("cannot ask the node");
    noCertificate.awaitWaiting("missing.crt");
    assertFalse(wrongTls.log().contains("timed out"), wrongTls.log());

    api.answer(503, "");
    Hook unanswered = terminate(1);
    unanswered.awaitWaiting("status 503");
    api.answer(200, "{\"kind\":\"Status\"}");
    unanswered.awaitWaiting("its reply is no Scale");
    node(2).kill();
    terminate(2).awaitEnd("the node does not listen");

    api.scale(0);
    for (Hook hook : List.of(wrongPassword, wrongTls, noCertificate, unanswered)) {
      hook.awaitEnd("StatefulSet db is scaled to zero");
    }
    for (int status : List.of(401, 403, 404)) {
      api.answer(status, "");
      terminate(0).awaitEnd("Kubernetes answers " + status);
    }
    assertFalse(node(0).ask("RING", "NODES").contains("leaving"));
  }

  @Test
  void deletionOfTheNamespace_endsTheWaitForAnotherMember() throws Exception {
    startPods(3);
    node(0).stop();
    api.answerForNamespace(403, "");
    Hook withoutTheRight = terminate(1);
    withoutTheRight.awaitWaiting("db-0 is unreachable");

    api.answerForNamespace(200, "{\"metadata\":{\"deletionTimestamp\":\"2030-01-31T12:00:00Z\"}}");
    withoutTheRight.awaitEnd("the namespace shop is being deleted");
  }

  @Test
  void withDefaultOff_andATokenThatExpires_theHookWaitsForTheAbsentMember() throws Exception {
    startPods(3);
    node(0).stop();
    assertEquals("+OK", node(1).ask("ACL", "SETUSER", "default", "off"));
    api.issueToken(Instant.now());
    Hook hook = terminate(2, WITH_SECRET);
    hook.awaitWaiting("db-0 is unreachable");

    api.answer(401, "");
    int asked = api.questions();
    Await.until(
        "the hook is refused repeatedly",
        WAIT_MILLIS,
        () -> api.questions() > asked + 2 || !hook.process.isAlive());
    assertFalse(hook.log().contains("401"), hook.log());
    node(0).start();
    hook.awaitEnd("the cluster can do without the node");

    api.issueToken(Instant.now().plusSeconds(3_600));
    terminate(1, WITH_SECRET).awaitEnd("Kubernetes answers 401");
  }
}
