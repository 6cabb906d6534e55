package io.cartwheel.server.cli;

import io.cartwheel.server.backup.Listener;
import io.cartwheel.server.backup.Repository;
import io.cartwheel.server.backup.store.DirectoryStore;
import io.cartwheel.server.backup.store.S3Location;
import io.cartwheel.server.backup.store.S3Store;
import io.cartwheel.server.backup.store.Store;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say how to reach a place of backups. */
final class StoreOptions {
  static final List<String> NAMES = List.of("--s3-endpoint", "--s3-region");
  static final String PLACE_HELP =
      "The directory of the backups, or s3://bucket/prefix with the credentials of the AWS tools,"
          + " such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.";

  @Option(
      names = "--s3-endpoint",
      paramLabel = "URL",
      description =
          "An S3 server other than AWS. Default: AWS_ENDPOINT_URL_S3 or AWS_ENDPOINT_URL.")
  private @Nullable String endpoint;

  @Option(
      names = "--s3-region",
      paramLabel = "NAME",
      description = "The bucket's region. Default: AWS_REGION, or that of the AWS profile.")
  private @Nullable String region;

  Repository open(String place, Store.Use use, Listener listener) throws IOException {
    // A mistyped URL must not become a local directory that looks like a backup off the machine.
    if (ServerUrl.isUrl(place) || place.startsWith("s3:")) {
      return new Repository(S3Store.open(location(place), use, listener::note));
    } else if (endpoint != null || region != null) {
      throw UserError.usage("options --s3-endpoint and --s3-region need s3://bucket/prefix");
    }
    return new Repository(DirectoryStore.open(Path.of(place), use));
  }

  private S3Location location(String url) {
    UserError.requireDecoded("the URL", url);
    try {
      return S3Location.parse(
          url,
          endpoint != null ? endpoint : variable("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"),
          region != null ? region : variable("AWS_REGION", "AWS_DEFAULT_REGION"));
    } catch (IllegalArgumentException e) {
      throw UserError.usage(String.valueOf(e.getMessage()));
    }
  }

  /** The value of the first that is set. */
  private static @Nullable String variable(String... names) {
    return Stream.of(names)
        .map(name -> System.getenv().getOrDefault(name, ""))
        .filter(value -> !value.isEmpty())
        .findFirst()
        .orElse(null);
  }
}
