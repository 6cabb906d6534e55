package io.cartwheel.server.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.acl.User;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.ReportedCredentials;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.support.Fingerprint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * A backup's users, as a target is to get them. Where {@code default} has a generated password from
 * the target's settings, as after {@code init} and {@code rotate}, it keeps its passwords. Nobody
 * has the backup's any more, except those who were the reason to rotate it.
 *
 * @param lines as from ACL LIST
 * @param keepsPassword whether the backup has other passwords for {@code default} than the lines
 */
@NullMarked
record RestoredUsers(List<byte[]> lines, boolean keepsPassword) {
  static RestoredUsers of(ClusterDefinitions backup, RedisConnection target) throws IOException {
    List<byte[]> lines = new ArrayList<>(backup.users());
    boolean keepsPassword = false;
    for (int i = 0; i < lines.size(); i++) {
      List<String> words = wordsOf(lines.get(i));
      List<String> kept =
          isOfDefault(words) && !words.contains("nopass") ? generatedPasswords(target) : List.of();
      if (!kept.isEmpty() && !Set.copyOf(kept).equals(Set.copyOf(hashesIn(words)))) {
        List<String> next = new ArrayList<>(words);
        next.removeAll(hashesIn(words));
        next.addAll(kept);
        lines.set(i, String.join(" ", next).getBytes(ISO_8859_1));
        keepsPassword = true;
      }
    }
    return new RestoredUsers(lines, keepsPassword);
  }

  /** The rules for all passwords of {@code default}; none unless one is that of the settings. */
  private static List<String> generatedPasswords(RedisConnection target) throws IOException {
    String saved =
        ReportedCredentials.ofInfo(
                Replies.infoFields(Replies.text(Retries.call(target, "INFO", "ring"))))
            .map(ReportedCredentials::password)
            .orElse("");
    List<String> rules =
        Replies.strings(Retries.call(target, "ACL", "LIST")).stream()
            .map(RestoredUsers::wordsOf)
            .filter(RestoredUsers::isOfDefault)
            .flatMap(words -> hashesIn(words).stream())
            .toList();
    return rules.stream().anyMatch(rule -> Fingerprint.ofHash(rule.substring(1)).equals(saved))
        ? rules
        : List.of();
  }

  /** {@code user NAME RULE...} */
  private static List<String> wordsOf(byte[] line) {
    return List.of(new String(line, ISO_8859_1).split(" ", -1));
  }

  private static boolean isOfDefault(List<String> words) {
    return words.get(1).equals(User.DEFAULT_NAME);
  }

  private static List<String> hashesIn(List<String> words) {
    return words.stream().filter(word -> word.startsWith("#")).toList();
  }
}
