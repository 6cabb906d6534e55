package io.cartwheel.server.backup.store;

import static java.net.HttpURLConnection.HTTP_CLIENT_TIMEOUT;
import static java.net.HttpURLConnection.HTTP_FORBIDDEN;
import static java.net.HttpURLConnection.HTTP_INTERNAL_ERROR;

import io.cartwheel.server.backup.store.Store.UnavailableException;
import io.cartwheel.server.client.Retries;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.DeleteObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * Requests for the objects under a prefix. The SDK retries for a second or so; this class goes on
 * for long enough to outlast a restart of the server. Thread-safe.
 */
final class Bucket implements Closeable {
  /** The most that AWS lists at once. */
  private static final int PAGE_OBJECTS = 1_000;

  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Duration NOTE_INTERVAL = Duration.ofSeconds(5);

  /** Ends an upload that the server has stopped reading, because sockets have no write timeout. */
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(10);

  /** Well within a {@link Lease}, so that a delete does not arrive after it has run out. */
  private static final Duration DELETE_TIMEOUT = Duration.ofSeconds(20);

  /**
   * @param modified by the server's clock
   */
  record Entry(String name, long bytes, Instant modified) {}

  @FunctionalInterface
  interface Visitor {
    void visit(Entry entry) throws IOException;
  }

  /** Runs before each attempt at a request, and throws to prevent it. */
  @FunctionalInterface
  interface Guard {
    Guard NONE = () -> {};

    void check() throws IOException;
  }

  @FunctionalInterface
  private interface Request<T> {
    T send() throws IOException;
  }

  private final S3Location location;
  private final S3Client client;
  private final Consumer<String> notes;

  /** Once patience has run out, the requests that clean up get a single attempt. */
  private volatile boolean hasGivenUp;

  private long quietUntilNanos = System.nanoTime();

  private Bucket(S3Location location, S3Client client, Consumer<String> notes) {
    this.location = location;
    this.client = client;
    this.notes = notes;
  }

  /** Looks for credentials where the AWS tools do. */
  static Bucket connect(S3Location location, Consumer<String> notes) throws IOException {
    return connect(location, notes, System.getenv());
  }

  /**
   * @param environment names the proxies and the CA bundle
   */
  static Bucket connect(
      S3Location location, Consumer<String> notes, Map<String, String> environment)
      throws IOException {
    S3ClientBuilder client =
        S3Client.builder()
            .httpClient(AwsConnections.client(environment))
            .credentialsProvider(credentials())
            .region(region(location))
            .overrideConfiguration(all -> all.apiCallAttemptTimeout(ATTEMPT_TIMEOUT))
            // Many other servers lack AWS's trailing checksums; all check Content-MD5.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false));
    if (location.endpoint() != null) {
      client.endpointOverride(location.endpoint()).forcePathStyle(true);
    }
    try {
      return new Bucket(location, client.build(), notes);
    } catch (SdkException | IllegalArgumentException e) {
      throw new IOException("the AWS settings cannot be used: " + e.getMessage(), e);
    }
  }

  /** Resolves them at once, so that their lack is not retried like a failed request. */
  private static AwsCredentialsProvider credentials() throws IOException {
    DefaultCredentialsProvider chain = DefaultCredentialsProvider.builder().build();
    try {
      chain.resolveCredentials();
      return chain;
    } catch (SdkException e) {
      // The message lists the chain's objects, and then each provider's reason.
      String reasons = String.valueOf(e.getMessage()).replaceFirst("(?s)^.*?\\) : ", "");
      throw new IOException(
          "no credentials for S3; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE,"
              + " or check the role of this machine or pod. Tried: "
              + reasons.replaceAll("\\p{Cntrl}+", " "),
          e);
    }
  }

  /** Other servers than AWS's have no instance metadata, and mostly accept its first region. */
  private static Region region(S3Location location) throws IOException {
    if (location.region() != null) {
      return Region.of(location.region());
    }
    AwsRegionProvider chain =
        location.endpoint() == null
            ? new DefaultAwsRegionProviderChain()
            : new AwsRegionProviderChain(
                new SystemSettingsRegionProvider(),
                new AwsProfileRegionProvider(),
                () -> Region.US_EAST_1);
    try {
      return chain.getRegion();
    } catch (SdkException e) {
      throw new IOException("no region for S3; set AWS_REGION, or give --s3-region", e);
    }
  }

  String describe(String name) {
    return location + name;
  }

  /** The reader runs again if the transfer breaks. */
  <T> T get(String name, ResponseTransformer<GetObjectResponse, T> reader) throws IOException {
    return send(
        name, () -> client.getObject(get -> get.bucket(location.bucket()).key(key(name)), reader));
  }

  void put(String name, byte[] content) throws IOException {
    RequestBody body =
        RequestBody.fromContentProvider(
            ContentStreamProvider.fromByteArrayUnsafe(content),
            content.length,
            "application/octet-stream");
    put(name, body, Md5Utils.md5AsBase64(content), Guard.NONE);
  }

  void put(String name, Path file, Guard guard) throws IOException {
    put(name, RequestBody.fromFile(file), Md5Utils.md5AsBase64(file.toFile()), guard);
  }

  private void put(String name, RequestBody body, String md5, Guard guard) throws IOException {
    send(
        name,
        () -> {
          guard.check();
          return client.putObject(
              put -> put.bucket(location.bucket()).key(key(name)).contentMD5(md5), body);
        });
  }

  void delete(String name, Guard guard) throws IOException {
    DeleteObjectRequest request =
        DeleteObjectRequest.builder()
            .bucket(location.bucket())
            .key(key(name))
            .overrideConfiguration(one -> one.apiCallTimeout(DELETE_TIMEOUT))
            .build();
    try {
      send(
          name,
          () -> {
            guard.check();
            return client.deleteObject(request);
          });
    } catch (NoSuchFileException deletedByAnEarlierAttempt) {
      // Unlike AWS, some servers report that.
    }
  }

  /** Visits the objects below a folder, with one page of the listing in memory. */
  void list(String folder, Visitor visitor) throws IOException {
    list(folder, PAGE_OBJECTS, visitor);
  }

  void list(String folder, int pageObjects, Visitor visitor) throws IOException {
    ListObjectsV2Request.Builder request =
        ListObjectsV2Request.builder()
            .bucket(location.bucket())
            .prefix(key(folder + "/"))
            .maxKeys(pageObjects);
    ListObjectsV2Response page;
    do {
      page = send(folder, () -> client.listObjectsV2(request.build()));
      for (S3Object object : page.contents()) {
        // Consoles and mounts make such objects to stand for folders.
        if (!object.key().endsWith("/")) {
          String name = object.key().substring(location.prefix().length());
          visitor.visit(new Entry(name, object.size(), object.lastModified()));
        }
      }
      request.continuationToken(page.nextContinuationToken());
    } while (Boolean.TRUE.equals(page.isTruncated()));
  }

  private String key(String name) {
    return location.prefix() + name;
  }

  private <T> T send(String name, Request<T> request) throws IOException {
    Retries retries = new Retries();
    long failedNanos = 0;
    for (int attempt = 1; true; attempt++) {
      try {
        T response = request.send();
        hasGivenUp = false;
        return response;
      } catch (NoSuchKeyException e) {
        throw new NoSuchFileException(describe(name));
      } catch (SdkException | UncheckedIOException e) {
        Retries.checkCancelled();
        String problem = describe(name) + ": " + reason(e);
        if (e instanceof S3Exception refusal && refusal.statusCode() == HTTP_FORBIDDEN) {
          throw new AccessDeniedException(problem);
        } else if (hasGivenUp || !mayPass(e)) {
          throw new UnavailableException(problem);
        } else if (attempt == 1) {
          failedNanos = System.nanoTime();
          noteRetry(problem);
        }
        if (System.nanoTime() - failedNanos > PATIENCE.toNanos()) {
          hasGivenUp = true;
          throw new UnavailableException(problem);
        }
        retries.pause();
      }
    }
  }

  /** An outage fails all requests that are under way, and needs only one note. */
  private synchronized void noteRetry(String problem) {
    if (System.nanoTime() - quietUntilNanos >= 0) {
      quietUntilNanos = System.nanoTime() + NOTE_INTERVAL.toNanos();
      notes.accept("trying again: " + problem);
    }
  }

  private static boolean mayPass(RuntimeException failure) {
    if (failure instanceof S3Exception reply) {
      return reply.statusCode() >= HTTP_INTERNAL_ERROR
          || reply.statusCode() == HTTP_CLIENT_TIMEOUT
          // AWS reports an upload that was too slow with status 400.
          || "RequestTimeout".equals(reply.awsErrorDetails().errorCode())
          || reply.isThrottlingException();
    }
    return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
        .noneMatch(CertificateException.class::isInstance);
  }

  private static String reason(RuntimeException failure) {
    if (failure instanceof S3Exception reply && reply.awsErrorDetails().errorCode() != null) {
      AwsErrorDetails error = reply.awsErrorDetails();
      return error.errorMessage() + " (" + error.errorCode() + ")";
    }
    return String.valueOf(
        failure instanceof SdkException sdk ? sdk.rawMessage() : failure.getMessage());
  }

  @Override
  public void close() {
    client.close();
  }
}
