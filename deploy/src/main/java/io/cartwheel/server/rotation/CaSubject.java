package io.cartwheel.server.rotation;

import io.cartwheel.server.client.ReportedCredentials;
import io.cartwheel.server.setup.Credentials;
import io.cartwheel.server.setup.History;
import io.cartwheel.server.setup.Stage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The CA. Nodes take certificates only from their files, so each stage arrives by an install. */
final class CaSubject implements Subject {
  @Override
  public String word() {
    return "ca";
  }

  @Override
  public String noun() {
    return "CA";
  }

  @Override
  public Stage stage(Credentials credentials) {
    return credentials.ca();
  }

  @Override
  public boolean concernsLinkedSites() {
    return true;
  }

  @Override
  public void offer(List<Site> sites) throws IOException {
    if (sites.stream().anyMatch(site -> stage(site.credentials()) == Stage.SWITCHED)) {
      return;
    }
    for (Site site : sites) {
      if (stage(site.credentials()) == Stage.SETTLED) {
        site.directory().offerAuthority();
      }
    }
    for (Site site : sites) {
      for (Site other : sites) {
        site.directory().trust(other.directory().nextAuthority());
      }
    }
  }

  @Override
  public void settle(List<Site> sites) throws IOException {
    List<String> outgoing = new ArrayList<>();
    for (Site site : sites) {
      outgoing.addAll(site.directory().outgoingAuthorities());
    }
    for (Site site : sites) {
      site.directory().retireAuthorities(outgoing);
    }
  }

  @Override
  public List<String> deliver(Site site, List<Site> all, ClusterNodes survey, boolean locksOut) {
    return List.of();
  }

  @Override
  public Optional<Lack> lack(Site site, NodeView node, ReportedCredentials has) throws IOException {
    List<String> retired = site.credentials().history().list(History.Topic.RETIRED_CAS);
    if (!has.authorities().containsAll(site.directory().trusted().fingerprints())) {
      return Optional.of(new Lack(node, "does not trust the new CA", true));
    } else if (site.directory().outgoingAuthorities().contains(has.issuer())) {
      return Optional.of(new Lack(node, "has a certificate from the old CA", true));
    }
    return Collections.disjoint(has.authorities(), retired)
        ? Optional.empty()
        : Optional.of(new Lack(node, "still trusts the old CA", false));
  }

  @Override
  public String describe(Stage stage) {
    return switch (stage) {
      case SETTLED -> "The directory has one CA.";
      case OFFERED ->
          "The directory has a new CA, which is trusted beside the old one. Before you switch, give"
              + " the new\nca.crt to Prometheus, browsers and other clients that use TLS.";
      case SWITCHED -> "The folders have certificates from the new CA, and both CAs are trusted.";
    };
  }
}
