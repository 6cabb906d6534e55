package io.cartwheel.conformance.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A real S3 server on loopback, with one bucket, fixed credentials and no telemetry. */
public final class SeaweedFs implements AutoCloseable {
  public static final String BUCKET = "backups";
  public static final String WRITER = "writer";
  public static final String READER = "reader";
  public static final String SECRET = "secret-of-the-tests";

  private static final Path PROGRAM =
      Path.of("../.cartwheel/servers/seaweedfs-4.18/bin/weed").toAbsolutePath();
  private static final String IDENTITIES =
      """
      {"identities": [
        {"name": "%1$s", "credentials": [{"accessKey": "%1$s", "secretKey": "%3$s"}],
         "actions": ["Admin", "Read", "List", "Write"]},
        {"name": "%2$s", "credentials": [{"accessKey": "%2$s", "secretKey": "%3$s"}],
         "actions": ["Read", "List"]}]}
      """;

  private final Path directory;

  /** Like a node, each of its four services also uses its port + 10000. */
  private final List<Integer> ports = TestCluster.freePorts(4);

  private final S3Client client;
  private Process process;

  private SeaweedFs(Path directory) {
    this.directory = directory;
    this.client =
        S3Client.builder()
            .endpointOverride(URI.create(endpoint()))
            .forcePathStyle(true)
            .region(Region.US_EAST_1)
            .credentialsProvider(() -> AwsBasicCredentials.create(WRITER, SECRET))
            .build();
  }

  /** Skips the test if SeaweedFS is not installed. */
  public static SeaweedFs start(Path directory) throws IOException {
    assumeTrue(Files.isExecutable(PROGRAM), "SeaweedFS is not installed");
    // The SDK in this process must not find the machine's own account.
    System.setProperty("aws.disableEc2Metadata", "true");
    System.setProperty("aws.configFile", "/dev/null");
    System.setProperty("aws.sharedCredentialsFile", "/dev/null");
    Files.writeString(directory.resolve("s3.json"), IDENTITIES.formatted(WRITER, READER, SECRET));
    SeaweedFs server = new SeaweedFs(directory);
    try {
      server.restart();
      server.client.createBucket(create -> create.bucket(BUCKET));
      return server;
    } catch (RuntimeException | AssertionError e) {
      server.close();
      throw e;
    }
  }

  /** Starts the stopped server, and returns when it answers. */
  public void restart() throws IOException {
    process =
        new ProcessBuilder(
                PROGRAM.toString(),
                "-logtostderr",
                "server",
                "-dir=" + directory,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.port=" + ports.get(1),
                "-master.electionTimeout=1s",
                "-master.volumeSizeLimitMB=64",
                "-volume.port=" + ports.get(2),
                "-volume.max=32",
                "-filer.port=" + ports.get(3),
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.port=" + ports.get(0),
                "-s3.port.iceberg=0",
                "-s3.localSocket=s3.sock",
                "-s3.config=s3.json")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    Await.until("the S3 server", 120_000, this::answers);
  }

  private boolean answers() throws IOException {
    assertTrue(process.isAlive(), Files.readString(directory.resolve("log"), ISO_8859_1));
    try {
      client.listBuckets();
      return true;
    } catch (SdkException starting) {
      return false;
    }
  }

  public String endpoint() {
    return "http://127.0.0.1:" + ports.get(0);
  }

  /** For a tool that is to use this server. */
  Map<String, String> environment() {
    return Map.of(
        "AWS_ENDPOINT_URL",
        endpoint(),
        "AWS_ACCESS_KEY_ID",
        WRITER,
        "AWS_SECRET_ACCESS_KEY",
        SECRET);
  }

  public List<String> keys(String prefix) {
    return client
        .listObjectsV2Paginator(list -> list.bucket(BUCKET).prefix(prefix))
        .contents()
        .stream()
        .map(S3Object::key)
        .toList();
  }

  public void kill() {
    process.destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    client.close();
    kill();
  }
}
