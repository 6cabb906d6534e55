package io.cartwheel.server.rotation;

import static java.util.stream.Collectors.joining;

import io.cartwheel.server.client.Logins;
import io.cartwheel.server.client.ReportedCredentials;
import io.cartwheel.server.setup.Credentials;
import io.cartwheel.server.setup.History;
import io.cartwheel.server.setup.OpenDirectory;
import io.cartwheel.server.setup.Stage;
import io.cartwheel.server.support.Fingerprint;
import io.cartwheel.server.support.Shell;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * One run of {@code cartwheel rotate}. Each step checks that no node would be locked out, records
 * the next stage in the directories, delivers it to the members, and says what remains. What the
 * nodes have is never recorded, but asked anew, so a run that was cut short is simply repeated.
 */
public final class Rotation {
  private static final List<Subject> SUBJECTS =
      List.of(new SecretSubject(), new PasswordSubject(), new CaSubject());

  /** A node notices installed files within five seconds. */
  private static final Duration RELOAD_TIME = Duration.ofSeconds(7);

  private static final Duration POLL = Duration.ofSeconds(1);

  private static final String EARLIER_RELEASE = "runs a release before 1.7.0; upgrade it first";

  private final List<Site> sites;
  private final boolean isForced;
  private final Consumer<String> output;
  private final Map<Site, ClusterNodes> surveys = new LinkedHashMap<>();

  /**
   * @param directories one for each of the linked sites
   * @param isForced whether to go on although nodes are locked out
   */
  public Rotation(
      List<OpenDirectory> directories, Logins logins, boolean isForced, Consumer<String> output) {
    this.sites =
        directories.stream().map(directory -> new Site(directory, directories, logins)).toList();
    this.isForced = isForced;
    this.output = output;
  }

  /** The words that name what can be rotated. */
  public static List<String> subjects() {
    return SUBJECTS.stream().map(Subject::word).toList();
  }

  /** Begins a rotation, or goes on with the one that is under way. */
  public void offer(String word) throws IOException {
    Subject subject = prepare(word);
    List<Lack> harmed = new ArrayList<>();
    surveys.forEach((site, survey) -> harmed.addAll(subject.harmedByOffer(site, survey)));
    requireNone(harmed, "a new " + subject.noun() + " would lock out clients");
    subject.offer(sites);
    conclude(subject);
  }

  /** Gives the machines certificates from the new CA. */
  public void switchCertificates() throws IOException {
    Subject subject = prepare("ca");
    if (isAnyAt(subject, Stage.SETTLED)) {
      throw UserError.usage("there is no new CA to switch to; begin with: " + command(subject, ""));
    } else if (isAnyAt(subject, Stage.OFFERED)) {
      subject.offer(sites);
      requireNobodyLockedOut(subject, "new certificates");
    }
    for (Site site : sites) {
      site.directory().switchAuthority();
    }
    conclude(subject);
  }

  /** Drops the old value. */
  public void finish(String word) throws IOException {
    Subject subject = prepare(word);
    if (subject instanceof CaSubject && isAnyAt(subject, Stage.OFFERED)) {
      throw UserError.usage(
          "the nodes still use the old CA; first run: " + command(subject, "--switch"));
    }
    List<Lack> harmed = new ArrayList<>();
    surveys.values().forEach(survey -> harmed.addAll(subject.harmedByFinish(sites, survey)));
    requireNone(harmed, "keeping only this " + subject.noun() + " could lock out clients");
    if (sites.stream().anyMatch(site -> subject.stage(site.credentials()) != Stage.SETTLED)) {
      // The directory forgets the old value, so the cluster must have the new one for certain.
      requireDelivered(deliver(subject));
      survey();
      requireNobodyLockedOut(subject, "dropping the old " + subject.noun());
      subject.settle(sites);
    }
    conclude(subject);
  }

  /** Changes nothing; returns whether no rotation is under way, and each node has all. */
  public boolean status() throws IOException {
    survey();
    List<Lack> lacks = awaitLacks(SUBJECTS, false);
    List<Subject> open = SUBJECTS.stream().filter(subject -> !next(subject).isEmpty()).toList();
    open.forEach(this::describe);
    report(lacks);
    open.forEach(subject -> output.accept("\nThen run: " + next(subject)));
    if (open.isEmpty() && lacks.isEmpty()) {
      output.accept("No rotation is under way, and each node has what the directory has.");
    }
    return open.isEmpty() && lacks.isEmpty();
  }

  private Subject prepare(String word) throws IOException {
    Subject subject =
        SUBJECTS.stream().filter(one -> one.word().equals(word)).findFirst().orElseThrow();
    survey();
    for (Site site : sites) {
      ClusterNodes survey = Objects.requireNonNull(surveys.get(site));
      requireOwnCluster(site, survey);
      if (subject.concernsLinkedSites() && survey.sites() > sites.size() && !isForced) {
        throw new UserError(
            UserError.OTHER,
            ("%d sites are linked, and a change of the %s concerns them all; name the directory of"
                    + " each, or give --force if you prepare the others by hand")
                .formatted(survey.sites(), subject.noun()));
      }
    }
    // Completes the files after a run that was cut short.
    for (Site site : sites) {
      site.directory().save(site.credentials());
    }
    return subject;
  }

  /** An old copy of the directory must not take the cluster back to its values. */
  private static void requireOwnCluster(Site site, ClusterNodes survey) {
    Credentials credentials = site.credentials();
    List<String> known = new ArrayList<>(credentials.history().list(History.Topic.FORMER_SECRETS));
    if (!known.isEmpty()) {
      // A node does not tell a secret that a person has chosen, as a former one may be.
      known.add("");
    }
    known.add(Fingerprint.ofSecret(credentials.secret().current()));
    String problem = survey.rejection();
    for (NodeView member : survey.reached()) {
      Optional<ReportedCredentials> has = member.credentials();
      if (has.isEmpty()) {
        throw new UserError(UserError.OTHER, member + " " + EARLIER_RELEASE);
      } else if (!known.contains(has.get().secret())) {
        problem = member + " has a secret that the directory does not know";
      }
    }
    if (problem != null) {
      throw new UserError(
          UserError.OTHER,
          "nothing was changed, because %s. If %s is outdated, write it again with init --recover"
              .formatted(problem, site.directory().root()));
    }
  }

  private void requireNobodyLockedOut(Subject subject, String step) throws IOException {
    List<Lack> lacks =
        awaitLacks(List.of(subject), true).stream().filter(Lack::isBlocking).toList();
    if (!lacks.isEmpty() && !isForced) {
      report(lacks);
    }
    requireNone(lacks, step + " would lock out nodes");
  }

  private void requireNone(List<Lack> lacks, String harm) {
    String names = lacks.stream().map(lack -> "\n  " + lack).collect(joining());
    if (!lacks.isEmpty() && !isForced) {
      throw new UserError(UserError.OTHER, harm + "; to go on all the same, give --force:" + names);
    } else if (!lacks.isEmpty()) {
      output.accept("Going on, although " + harm + ":" + names + "\n");
    }
  }

  private void conclude(Subject subject) throws IOException {
    List<String> failures = deliver(subject);
    survey();
    describe(subject);
    List<Lack> lacks = lacks(List.of(subject));
    report(lacks);
    requireDelivered(failures);
    if (!next(subject).isEmpty()) {
      output.accept((lacks.isEmpty() ? "\nNext, run: " : "\nThen run: ") + next(subject));
    } else if (lacks.isEmpty()) {
      output.accept("Each node has dropped the old one.");
    } else {
      output.accept("\nThen check with: " + command("status", ""));
    }
  }

  private List<String> deliver(Subject subject) throws IOException {
    List<String> failures = new ArrayList<>();
    for (Map.Entry<Site, ClusterNodes> site : surveys.entrySet()) {
      failures.addAll(subject.deliver(site.getKey(), sites, site.getValue(), isForced));
    }
    return failures;
  }

  private static void requireDelivered(List<String> failures) {
    if (!failures.isEmpty()) {
      throw new UserError(
          UserError.OTHER,
          "not all members have taken the change; mend that, and repeat the command:\n  "
              + String.join("\n  ", failures));
    }
  }

  private void survey() {
    sites.forEach(site -> surveys.put(site, site.survey()));
  }

  /** Gives nodes that answer the time to notice an install that has just ended. */
  private List<Lack> awaitLacks(List<Subject> subjects, boolean isOnlyForBlocking)
      throws IOException {
    long deadline = System.nanoTime() + RELOAD_TIME.toNanos();
    List<Lack> lacks = lacks(subjects);
    while (System.nanoTime() - deadline < 0
        && lacks.stream()
            .anyMatch(
                lack -> lack.node().hasAnswered() && (lack.isBlocking() || !isOnlyForBlocking))) {
      LockSupport.parkNanos(POLL.toNanos());
      survey();
      lacks = lacks(subjects);
    }
    return lacks;
  }

  private List<Lack> lacks(List<Subject> subjects) throws IOException {
    List<Lack> lacks = new ArrayList<>();
    for (Map.Entry<Site, ClusterNodes> site : surveys.entrySet()) {
      for (NodeView node : site.getValue().nodes()) {
        Optional<ReportedCredentials> has = node.credentials();
        if (has.isEmpty()) {
          String text = node.isOfEarlierRelease() ? EARLIER_RELEASE : node.silence();
          lacks.add(new Lack(node, text, true));
          continue;
        }
        for (Subject subject : subjects) {
          subject.lack(site.getKey(), node, has.get()).ifPresent(lacks::add);
        }
      }
    }
    return lacks;
  }

  private void describe(Subject subject) {
    sites.stream()
        .map(site -> subject.describe(subject.stage(site.credentials())))
        .distinct()
        .forEach(output);
    if (isHalfFinished(subject)) {
      output.accept("The cluster still accepts an old one.");
    }
  }

  private boolean isHalfFinished(Subject subject) {
    return surveys.entrySet().stream()
        .anyMatch(site -> subject.isHalfFinished(site.getKey(), site.getValue()));
  }

  private void report(List<Lack> lacks) {
    if (!lacks.isEmpty()) {
      output.accept(
          "\nWhat remains:" + lacks.stream().map(lack -> "\n  " + lack).collect(joining()));
    }
    surveys.forEach((site, survey) -> {
      var folders =
          survey.nodes().stream()
              .filter(node -> lacks.stream().anyMatch(lack -> lack.node().equals(node)))
              .filter(node -> !node.isOfEarlierRelease())
              .map(NodeView::planned)
              .filter(Objects::nonNull)
              .distinct()
              .toList();
      if (!folders.isEmpty()) {
        output.accept("\n" + site.directory().stepsFor(folders).stripTrailing());
      }
    });
  }

  private boolean isAnyAt(Subject subject, Stage stage) {
    return sites.stream().anyMatch(site -> subject.stage(site.credentials()) == stage);
  }

  /** The command for the next stage; empty if no rotation is under way. */
  private String next(Subject subject) {
    if (subject instanceof CaSubject && isAnyAt(subject, Stage.OFFERED)) {
      return command(subject, "--switch");
    }
    boolean isOpen =
        isAnyAt(subject, Stage.OFFERED)
            || isAnyAt(subject, Stage.SWITCHED)
            || isHalfFinished(subject);
    return isOpen ? command(subject, "--finish") : "";
  }

  private String command(Subject subject, String option) {
    return command(subject.word(), option);
  }

  private String command(String word, String option) {
    return "%s rotate %s %s %s"
        .formatted(
            Shell.quote(System.getProperty("cartwheel-launcher", "cartwheel")),
            word,
            sites.stream()
                .map(site -> Shell.quote(site.directory().root().toString()))
                .collect(joining(" ")),
            option)
        .strip();
  }
}
