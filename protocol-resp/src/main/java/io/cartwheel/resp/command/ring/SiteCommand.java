package io.cartwheel.resp.command.ring;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Intake;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.site.ReadOnlyKeys;
import io.cartwheel.cluster.site.Site;
import io.cartwheel.cluster.site.SiteAdmin;
import io.cartwheel.cluster.site.SiteWait;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** RING SITE: links clusters, and shows how far apart they are. */
final class SiteCommand {
  private static final String SYNTAX =
      "STATUS | ADD name cluster-id seeds [SIBLINGS] | JOIN seeds [SIBLINGS] | REMOVE name [FORCE]"
          + " | HOME prefix site [DB index] [FORCE] | WAIT count timeout";

  private static final String FORCED_HOME =
      "OK, but the keyspace's guarantee is void: the old home's last writes may be missing here,"
          + " and it takes more until it hears of this; ";

  /** A wait outlives its client, so it must end by itself. */
  private static final long MAX_WAIT_MILLIS = 3_600_000;

  private static final int MAX_SEEDS = 64;

  private SiteCommand() {}

  static CommandSpec spec() {
    return CommandSpec.subcommand("ring", "site", -2)
        .flags("admin", "noscript", "stale", "no_multi")
        .group("ring")
        .arguments(SYNTAX)
        .complexity("O(N), N the number of nodes of all sites")
        .build("Links clusters as sites that all take writes.", SiteCommand::plan);
  }

  /** A subcommand of its own, so that an import needs no right that could remove a site. */
  static CommandSpec readOnlySpec() {
    return CommandSpec.subcommand("ring", "readonly", 2)
        .flags("noscript", "stale", "no_multi")
        .acl("keyspace", "read")
        .group("ring")
        .complexity("O(N), N the number of keyspaces")
        .build(
            "Shows which keys this site may not write.",
            call -> new Plan.Local(() -> readOnlyKeys(call.services().ring().admin().sites())));
  }

  private static Plan plan(Call call) throws ReplyException {
    require(call.argc() > 2);
    if (Args.is(call.arg(2), "WAIT")) {
      return await(call, requirePort(call.services().ring().admin().siteWait()));
    }
    SiteAdmin admin = requirePort(call.services().ring().admin().sites());
    return switch (Args.text(call.arg(2)).toUpperCase(Locale.ROOT)) {
      case "STATUS" -> {
        require(call.argc() == 3);
        yield new Plan.Local(() -> status(admin.status(), intake(call.services().ring())));
      }
      case "ADD" -> add(call, admin);
      case "JOIN" -> join(call, admin);
      case "REMOVE" -> {
        boolean isForced = endsWith(call, 4, "FORCE");
        String name = Args.text(call.arg(3));
        yield new Plan.Task(done -> admin.remove(name, isForced, answer(done, Reply.OK)));
      }
      case "HOME" -> home(call, admin);
      default -> throw syntaxError();
    };
  }

  private static <T> T requirePort(@Nullable T service) throws ReplyException {
    if (service == null) {
      throw new ReplyException(
          Reply.err("this node has no site port; set site.name and site.port"));
    }
    return service;
  }

  private static Plan add(Call call, SiteAdmin admin) throws ReplyException {
    boolean allowsSiblings = endsWith(call, 6, "SIBLINGS");
    String name = Args.text(call.arg(3));
    String id = Args.text(call.arg(4));
    if (!id.matches("\\p{XDigit}{16}")) {
      throw new ReplyException(
          Reply.err("a cluster id has 16 hexadecimal digits; see RING SITE STATUS"));
    }
    List<String> seeds = seeds(call.arg(5));
    return new Plan.Task(done ->
        admin.add(
            name, Long.parseUnsignedLong(id, 16), seeds, allowsSiblings, answer(done, Reply.OK)));
  }

  private static Plan join(Call call, SiteAdmin admin) throws ReplyException {
    boolean allowsSiblings = endsWith(call, 4, "SIBLINGS");
    List<String> seeds = seeds(call.arg(3));
    if (call.services().acl().store().hasStoredUsers()) {
      // They would be merged with the other sites' users, and could lock those out.
      throw new ReplyException(
          Reply.err(
              "a cluster whose users were changed by ACL commands cannot join; use requirepass or aclfile until it has"));
    }
    if (!call.services().functions().libraries().all().isEmpty()) {
      throw new ReplyException(
          Reply.err(
              "a cluster with functions cannot join, because it gets those of the other sites; send FUNCTION FLUSH first"));
    }
    Coordinator coordinator = call.services().coordinator();
    return new Plan.Task(done ->
        admin.join(
            seeds,
            allowsSiblings,
            refusal -> {
              if (refusal == null) {
                done.accept(Reply.OK);
              } else {
                refuseJoin(coordinator, refusal, done);
              }
            }));
  }

  /** A cluster with live keys may be in production, so it is not advised to wipe or unlink. */
  private static void refuseJoin(Coordinator coordinator, String refusal, Consumer<Reply> done) {
    coordinator.countKeys(
        PartitionSet.ALL,
        counted -> {
          boolean hasKeys =
              counted.failure() == null
                  && counted.value().stream().anyMatch(count -> count.live() > 0);
          done.accept(Reply.err(hasKeys ? "only a cluster without keys can join" : refusal));
        });
  }

  private static Plan home(Call call, SiteAdmin admin) throws ReplyException {
    boolean hasDatabase = call.argc() > 6 && Args.is(call.arg(5), "DB");
    boolean isForced = endsWith(call, hasDatabase ? 7 : 5, "FORCE");
    int database = hasDatabase ? call.services().databases().parse(call.arg(6)) : Database.ALL;
    String prefix = KeyspaceCommand.prefix(call.arg(3));
    String site = Args.is(call.arg(4), "NONE") ? null : Args.text(call.arg(4));
    return new Plan.Task(done -> {
      long lagMillis = isForced && site != null ? admin.lagOfHomeMillis(database, prefix, site) : 0;
      admin.moveHome(
          database,
          prefix,
          site,
          isForced,
          refusal -> {
            Reply success =
                isForced
                    ? new Reply.Simple(
                        FORCED_HOME
                            + homesBeside(admin, site)
                            + "lag-seconds="
                            + seconds(lagMillis))
                    : Reply.OK;
            answer(done, success).accept(refusal);
          });
    });
  }

  /** A keyspace with a home of its own does not follow the enclosing one, and is easily missed. */
  private static String homesBeside(SiteAdmin admin, @Nullable String site) {
    List<String> staying =
        admin.status().homes().stream()
            .filter(home -> site != null && (home.nextSite() != null || !home.site().equals(site)))
            .map(home ->
                "%s%s (%s)"
                    .formatted(
                        home.prefix().isEmpty() ? "default" : KeyspaceCommand.shown(home.prefix()),
                        home.database() == Database.ALL ? "" : " DB " + home.database(),
                        home.nextSite() == null
                            ? "at " + home.site()
                            : "moving to " + home.nextSite()))
            .toList();
    return staying.isEmpty()
        ? ""
        : "these keyspaces keep their homes: " + String.join(", ", staying) + "; ";
  }

  private static Plan await(Call call, SiteWait wait) throws ReplyException {
    require(call.argc() == 5);
    int count =
        (int)
            Math.min(
                Integer.MAX_VALUE, Arguments.atLeast(1, call.arg(3), "count must be at least 1"));
    long asked = Arguments.timeoutMillis(call, call.arg(4));
    long millis = asked == 0 ? MAX_WAIT_MILLIS : Math.min(asked, MAX_WAIT_MILLIS);
    return new Plan.Waiting(
        new Plan.Task(
            done -> wait.await(count, millis, sites -> done.accept(Reply.integer(sites)))),
        Plan.answering(Reply.ZERO));
  }

  private static List<String> seeds(byte[] word) throws ReplyException {
    List<String> seeds = List.of(Args.text(word).split(",", MAX_SEEDS));
    for (String seed : seeds) {
      if (!seed.matches("([\\w.-]{1,240}|\\[[\\p{XDigit}:.]{2,45}]):[1-9]\\d{0,4}")
          || Integer.parseInt(seed.substring(seed.lastIndexOf(':') + 1)) > 65_535) {
        throw new ReplyException(
            Reply.err("seeds are up to " + MAX_SEEDS + " site ports, as host:port,host:port"));
      }
    }
    return seeds;
  }

  /** Whether an option follows so many words; nothing else may. */
  private static boolean endsWith(Call call, int words, String option) throws ReplyException {
    require(call.argc() == words || (call.argc() == words + 1 && Args.is(call.arg(words), option)));
    return call.argc() > words;
  }

  private static void require(boolean isWellFormed) throws ReplyException {
    if (!isWellFormed) {
      throw syntaxError();
    }
  }

  private static ReplyException syntaxError() {
    return new ReplyException(Reply.err("syntax error; RING SITE " + SYNTAX));
  }

  private static Consumer<@Nullable String> answer(Consumer<Reply> done, Reply success) {
    return refusal -> done.accept(refusal == null ? success : Reply.err(refusal));
  }

  /** What the members of this site are fetching, together. */
  private static Intake intake(RingView ring) {
    return ring.members().stream()
        .map(peer -> PlanCommands.intakeOf(ring.admin(), peer))
        .reduce(Intake.NONE, Intake::plus);
  }

  private static Reply status(SiteAdmin.Status status, Intake intake) {
    StringBuilder text = new StringBuilder();
    Line own =
        site(text, status.name(), status.id(), status.state())
            .pair("local", "yes")
            .pair("shared-version", status.sharedVersion());
    if (status.state() == Site.State.JOINING && intake.partitionsLeft() > 0) {
      PlanCommands.progress(own, intake);
    }
    own.end();
    for (SiteAdmin.Link link : status.links()) {
      site(text, link.site().name(), link.site().id(), link.site().state())
          .pair("nodes", link.nodes())
          .pair("lag-seconds", seconds(link.lagMillis()))
          .pair("to-send", link.toSend())
          .pair("to-receive", link.toReceive())
          .pair("caches", link.agreesOnCaches() ? "agree" : "differ")
          .pair("link", link.downReason() == null ? "up" : "down")
          .end();
    }
    for (SiteAdmin.HomeStatus home : status.homes()) {
      keys(new Line(text), home.database(), home.prefix())
          .pair("home", home.site())
          .pair("moving-to", Objects.requireNonNullElse(home.nextSite(), "none"))
          .end();
    }
    for (SiteAdmin.Difference one : status.differences()) {
      keys(
              new Line(text).pair("differs", one.setting()).pair("at", one.site()),
              one.database(),
              one.prefix())
          .pair("here", one.here())
          .pair("there", one.there())
          .end();
    }
    for (SiteAdmin.Link link : status.links()) {
      if (link.downReason() != null) {
        new Line(text)
            .pair("down", link.site().name())
            .pair("reason", printable(link.downReason()))
            .end();
      }
    }
    status.refusals().forEach(reason -> new Line(text).pair("refused", printable(reason)).end());
    return new Reply.Verbatim(text.toString());
  }

  private static Line site(StringBuilder text, String name, long id, Site.@Nullable State state) {
    return new Line(text)
        .pair("site", name)
        .pair("id", ClusterIdentity.text(id))
        .pair("state", state == null ? "unlinked" : state.name().toLowerCase(Locale.ROOT));
  }

  private static Line keys(Line line, int database, String prefix) {
    return line.pair("keyspace", prefix.isEmpty() ? "default" : KeyspaceCommand.shown(prefix))
        .pair("db", database == Database.ALL ? "all" : database);
  }

  private static String printable(String text) {
    return text.replaceAll("[^ -~]", "?");
  }

  private static String seconds(long millis) {
    return String.format(Locale.ROOT, "%.3f", millis / 1000.0);
  }

  private static Reply readOnlyKeys(@Nullable SiteAdmin admin) {
    ReadOnlyKeys keys = admin == null ? ReadOnlyKeys.NONE : admin.readOnlyKeys();
    return new Reply.Array(
        keys.reasons().rules().stream()
            .<Reply>map(rule ->
                new Reply.Array(
                    List.of(
                        Reply.integer(rule.database()),
                        Reply.bulk(rule.prefix().getBytes(StandardCharsets.UTF_8)),
                        Reply.bulk(rule.value()))))
            .toList());
  }
}
