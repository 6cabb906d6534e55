package io.cartwheel.server.backup.store;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A place in object storage.
 *
 * @param prefix empty, or ending in a slash
 * @param endpoint null for AWS
 * @param region null for that of the environment
 */
public record S3Location(
    String bucket, String prefix, @Nullable URI endpoint, @Nullable String region) {
  private static final Pattern URL = Pattern.compile("s3://(\\w[\\w.-]*)((?:/[^/]+)*)/?");
  private static final Pattern DOT_SEGMENT = Pattern.compile("/\\.\\.?(/|$)");

  /**
   * @throws IllegalArgumentException with a message for users that repeats no URL, which may have a
   *     password
   */
  public static S3Location parse(String url, @Nullable String endpoint, @Nullable String region) {
    Matcher parts = URL.matcher(url);
    if (!parts.matches() || DOT_SEGMENT.matcher(url).find()) {
      throw new IllegalArgumentException(
          "the URL is malformed; allowed: a directory, s3://bucket or s3://bucket/prefix");
    } else if (region != null && !region.matches("[\\w-]+")) {
      throw new IllegalArgumentException(
          "the S3 region is malformed; allowed: a name such as eu-west-1");
    }
    return new S3Location(
        parts.group(1),
        (parts.group(2) + "/").substring(1),
        endpoint == null ? null : parseEndpoint(endpoint),
        region);
  }

  private static URI parseEndpoint(String text) {
    try {
      URI uri = new URI(text);
      if (text.matches("https?://[^@?#]+") && uri.getHost() != null && uri.getPort() <= 65_535) {
        return uri;
      }
    } catch (URISyntaxException malformed) {
      // Its message repeats the text.
    }
    throw new IllegalArgumentException(
        "the S3 endpoint is malformed; allowed: https://host[:port] or http://host[:port]");
  }

  @Override
  public String toString() {
    return "s3://" + bucket + "/" + prefix;
  }
}
