package io.cartwheel.server.rotation;

import io.cartwheel.server.client.ReportedCredentials;
import io.cartwheel.server.setup.Credentials;
import io.cartwheel.server.setup.Stage;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * What is rotated. The methods that record a stage contact no node, those that deliver it change no
 * stage that locks a node out, and each can be repeated.
 */
sealed interface Subject permits SecretSubject, PasswordSubject, CaSubject {
  /** As on the command line. */
  String word();

  /** As in a sentence. */
  default String noun() {
    return word();
  }

  Stage stage(Credentials credentials);

  /** Whether a change at one site concerns the nodes of the sites that are linked to it. */
  boolean concernsLinkedSites();

  /** The nodes that already the first stage would lock out. */
  default List<Lack> harmedByOffer(Site site, ClusterNodes survey) {
    return List.of();
  }

  /** The nodes whose clients would lose a value that none of the directories knows. */
  default List<Lack> harmedByFinish(List<Site> all, ClusterNodes survey) {
    return List.of();
  }

  /** Whether the directory has dropped a value that only another finish takes from the cluster. */
  default boolean isHalfFinished(Site site, ClusterNodes survey) {
    return false;
  }

  /** Records a new value in each directory that has no rotation under way. */
  void offer(List<Site> sites) throws IOException;

  /** Records that the old value is gone. */
  void settle(List<Site> sites) throws IOException;

  /**
   * Gives the members that have answered what their directory has.
   *
   * @param all the site and those that are linked to it
   * @param locksOut whether nodes that lack it are disconnected
   * @return a sentence for each member at which that has failed
   */
  List<String> deliver(Site site, List<Site> all, ClusterNodes survey, boolean locksOut)
      throws IOException;

  /** Empty if a node that has answered has all that the site's stage asks of it. */
  Optional<Lack> lack(Site site, NodeView node, ReportedCredentials has) throws IOException;

  /** What is true in a stage, and what the operator must do besides the installs. */
  String describe(Stage stage);
}
