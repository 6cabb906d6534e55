package io.cartwheel.server.backup.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;

/**
 * Looks for credentials in the order of the SDK's default chain. That chain reports its failures as
 * a dump of its objects, in which nobody finds that STS has refused a role.
 */
final class CredentialSources {
  private static final int SHOWN_CHARS = 300;

  /**
   * @param unconfigured what its failure says if the user has not set it up
   */
  private record Source(String name, AwsCredentialsProvider provider, String unconfigured) {}

  private CredentialSources() {}

  /** The first source that has credentials. It renews temporary ones by itself. */
  static AwsCredentialsProvider find() throws IOException {
    List<String> reasons = new ArrayList<>();
    for (Source source : all()) {
      try {
        source.provider.resolveCredentials();
        return source.provider;
      } catch (RuntimeException e) { // Providers throw whatever their files and clients throw.
        String reason = reasonOf(e);
        if (!reason.contains(source.unconfigured)) {
          reasons.add(
              "; "
                  + source.name
                  + ": "
                  + reason.substring(0, Math.min(reason.length(), SHOWN_CHARS)));
        }
      }
    }
    throw new IOException(
        "no credentials for S3; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE,"
            + " or check the role of this machine or pod"
            + String.join("", reasons));
  }

  private static List<Source> all() {
    return List.of(
        new Source(
            "the system properties",
            SystemPropertyCredentialsProvider.create(),
            "Access key must be"),
        new Source(
            "the variables", EnvironmentVariableCredentialsProvider.create(), "Access key must be"),
        new Source(
            "the service account",
            WebIdentityTokenFileCredentialsProvider.create(),
            "AWS_WEB_IDENTITY_TOKEN_FILE"),
        new Source(
            "the profile",
            ProfileCredentialsProvider.create(),
            "no credentials for profile 'default'"),
        new Source(
            "the container's role",
            ContainerCredentialsProvider.builder().build(),
            "neither AWS_CONTAINER_CREDENTIALS"),
        new Source(
            "the machine's role", InstanceProfileCredentialsProvider.create(), "disabled by"));
  }

  /** On one line, with the root cause, and without the SDK's list of all profiles. */
  private static String reasonOf(RuntimeException failure) {
    Throwable root =
        Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
            .reduce(failure, (outer, inner) -> inner);
    String text = String.valueOf(failure.getMessage()).replaceFirst(": ProfileFile\\(.*", "");
    boolean isTold = text.contains(String.valueOf(root.getMessage())) || root == failure;
    return (isTold ? text : text + " (" + root.getMessage() + ")").replaceAll("\\p{Cntrl}+", " ");
  }
}
