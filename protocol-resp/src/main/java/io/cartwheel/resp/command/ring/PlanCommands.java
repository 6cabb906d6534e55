package io.cartwheel.resp.command.ring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.node.admin.KeyspaceAdmin;
import io.cartwheel.cluster.node.admin.RingAdmin;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.Intake;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.MemberState.Status;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.QuorumPolicy;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * RING JOIN, LEAVE, RETIRE, REMOVE, REPLACE, WEIGHT, COMMIT, CLEAR and TRANSFERS: who is in the
 * ring. Changes are planned first and then committed together, as in Riak.
 */
public final class PlanCommands {
  private static final long MAX_WEIGHT = 1_000;

  private PlanCommands() {}

  static Plan join(Call call) throws ReplyException {
    return join(call, text(call, 2));
  }

  /**
   * Plans to make a node a member.
   *
   * @param place its name, or the address of its port for peers or clients
   */
  public static Plan join(Call call, String place) throws ReplyException {
    MemberState state = waiting(admin(call), place);
    return say(call, List.of(state.plan(Status.MEMBER, state.plannedWeight())));
  }

  private static MemberState waiting(RingAdmin admin, String place) throws ReplyException {
    // A stopped node keeps its seat, and another may wait at its address now.
    Optional<MemberState> found = Members.find(admin.waitingSeats(), MemberState::member, place);
    if (found.isEmpty()) {
      found = find(admin, state -> state.status() != Status.GONE, place);
    }
    if (found.isPresent() && found.get().isMember()) {
      throw new ReplyException(Reply.err("node " + found.get().name() + " is a member already"));
    } else if (found.isPresent()) {
      return found.get();
    }
    throw new ReplyException(
        Reply.err(
            "no node "
                + place
                + " is waiting: start it with an empty directory and with cluster.seeds that name"
                + " a member, and see RING NODES"));
  }

  static Plan leave(Call call) throws ReplyException {
    return say(call, List.of(leaving(call, member(call, text(call, 2)))));
  }

  private static MemberState leaving(Call call, MemberState state) throws ReplyException {
    boolean isLast =
        admin(call).seats().stream()
            .noneMatch(
                other -> other.planned() == Status.MEMBER && !other.name().equals(state.name()));
    if (isLast) {
      throw new ReplyException(
          Reply.err("node " + state.name() + " is the last one: nobody could take what it has"));
    }
    return state.plan(Status.LEAVING, state.plannedWeight());
  }

  static Plan retire(Call call) throws ReplyException {
    RingAdmin admin = admin(call);
    return new Plan.Task(done ->
        admin.retire(refusal -> done.accept(refusal == null ? Reply.OK : Reply.err(refusal))));
  }

  static Plan remove(Call call) throws ReplyException {
    return remove(call, text(call, 2));
  }

  /** Plans to do without a node that will not come back. */
  public static Plan remove(Call call, String name) throws ReplyException {
    return say(call, List.of(removed(call, name)));
  }

  private static MemberState removed(Call call, String name) throws ReplyException {
    MemberState state =
        find(admin(call), seat -> seat.status() != Status.GONE, name)
            .orElseThrow(() -> new ReplyException(Members.UNKNOWN));
    if (state.status() == Status.WAITING) {
      return state.plan(Status.GONE, state.plannedWeight());
    }
    if (isReachable(call, state.name())) {
      throw new ReplyException(
          Reply.err(
              "node "
                  + name
                  + " can be reached: RING LEAVE "
                  + name
                  + " lets it hand over what it has"));
    }
    leaving(call, state);
    return state.plan(Status.GONE, state.plannedWeight());
  }

  static Plan replace(Call call) throws ReplyException {
    MemberState old = member(call, text(call, 2));
    MemberState fresh = waiting(admin(call), text(call, 3));
    Status status = isReachable(call, old.name()) ? Status.LEAVING : Status.GONE;
    return say(
        call,
        List.of(
            fresh.plan(Status.MEMBER, old.plannedWeight()), old.plan(status, old.plannedWeight())));
  }

  static Plan weight(Call call) throws ReplyException {
    MemberState state = member(call, text(call, 2));
    long weight = Arguments.integer(call.arg(3));
    if (weight < 1 || weight > MAX_WEIGHT) {
      throw new ReplyException(Reply.err("a weight is from 1 to " + MAX_WEIGHT));
    }
    return say(call, List.of(state.plan(state.planned(), (int) weight)));
  }

  static Plan clear(Call call) throws ReplyException {
    List<MemberState> words = new ArrayList<>();
    for (MemberState state : admin(call).seats()) {
      if (state.isChanging()) {
        words.add(state.plan(state.status(), state.member().weight()));
      }
    }
    return say(call, words);
  }

  static Plan commit(Call call) throws ReplyException {
    RingAdmin admin = admin(call);
    long lasting = admin.seats().stream().filter(s -> s.planned() == Status.MEMBER).count();
    int partitions = call.services().ownership().partitions();
    if (lasting > partitions) {
      throw new ReplyException(
          Reply.err(lasting + " nodes cannot share " + partitions + " partitions"));
    }
    boolean isForced = call.argc() == 3 && text(call, 2).equalsIgnoreCase("force");
    if (call.argc() > 2 && !isForced) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    String refusal = admin.keyspaces().refusalOfPlannedMembers();
    if (refusal != null) {
      throw new ReplyException(Reply.err(refusal));
    }
    if (!isForced && admin.keyspaces().status().change().involvesStrict()) {
      requireMajorities(call);
    }
    return new Plan.Task(done -> admin.commit(() -> done.accept(Reply.OK)));
  }

  /** Otherwise each side of a network partition could remove the other, and go on. */
  private static void requireMajorities(Call call) throws ReplyException {
    Ownership ownership = call.services().ownership();
    KeyspaceAdmin keyspaces = admin(call).keyspaces();
    List<Keyspace> guarded =
        Stream.of(keyspaces.inEffect(), keyspaces.status().keyspaces())
            .flatMap(some -> some.all().stream())
            .filter(keyspace -> keyspace.consistency().isTransactional())
            .toList();
    for (MemberState state : admin(call).seats()) {
      for (int p = 0;
          state.isMember() && state.planned() == Status.GONE && p < ownership.partitions();
          p++) {
        for (Keyspace keyspace : guarded) {
          requireMajority(call, state.name(), keyspace, ownership.of(p, keyspace.n()));
        }
      }
    }
  }

  /** The owners that remain must meet every quorum, so that the others cannot have served alone. */
  private static void requireMajority(Call call, NodeName removed, Keyspace keyspace, Owners owners)
      throws ReplyException {
    QuorumPolicy quorums = keyspace.quorums(owners.copies());
    long left =
        owners.committed().stream()
            .filter(owner -> !owner.equals(removed) && isReachable(call, owner))
            .count();
    if (owners.include(removed)
        && left + Math.min(quorums.r(), quorums.leastW()) <= owners.copies()) {
      throw new ReplyException(
          Reply.err(
              "removing %s could lose %s writes, because no majority of %s can be reached; if those nodes are lost for good, send RING COMMIT FORCE"
                  .formatted(
                      removed, keyspace.consistency().word(), Members.names(owners.committed()))));
    }
  }

  static Reply transfers(Call call) throws ReplyException {
    StringBuilder text = new StringBuilder();
    int left = 0;
    for (Owners owners : call.services().ownership().all().toList()) {
      if (!owners.committed().equals(owners.wanted())) {
        left++;
        new Line(text)
            .pair("partition", owners.partition())
            .pair("owners", Members.names(owners.committed()))
            .pair("next", Members.names(owners.target()))
            .pair("wanted", Members.names(owners.wanted()))
            .end();
      }
    }
    intakes(call, left > 0, text);
    long leaving =
        admin(call).seats().stream().filter(state -> state.status() == Status.LEAVING).count();
    Line sum = new Line(text).pair("partitions-to-move", left).pair("nodes-to-leave", leaving);
    RingAdmin.Progress progress = admin(call).progress();
    if (progress.left() > 0) {
      sum.pair("copies-moved", progress.moved())
          .pair("copies-left", progress.left())
          .pair("seconds", progress.millis() / 1_000);
      if (progress.moved() > 0 && progress.waitingFor().isEmpty()) {
        sum.pair("seconds-left", progress.millis() * progress.left() / progress.moved() / 1_000);
      }
    }
    if (left + leaving > 0 && !progress.waitingFor().isEmpty()) {
      sum.pair("waiting-for", String.join(",", progress.waitingFor()));
    }
    sum.end();
    return new Reply.Verbatim(text.toString());
  }

  /**
   * A line for each member that is fetching partitions, in a move or a refill. A member is finished
   * only once it has said so: it may be silent, or not know of its new partitions yet.
   *
   * @param isMoving if so, new owners are always a heartbeat behind, which is not worth a line
   */
  private static void intakes(Call call, boolean isMoving, StringBuilder text)
      throws ReplyException {
    RingAdmin admin = admin(call);
    for (RingView.Peer peer : call.services().ring().members()) {
      NodeName name = peer.member().name();
      Intake intake = intakeOf(admin, peer);
      long left =
          intake.partitionsLeft() > 0 || isMoving
              ? intake.partitionsLeft()
              : admin.unconfirmedOf(name);
      if (left > 0) {
        Line line = new Line(text).pair("fetching", name).pair("partitions-left", left);
        progress(line, intake);
        if (!peer.reachable()) {
          line.pair("reachable", "no");
        }
        line.end();
      }
    }
  }

  /** The last report of an unreachable member stands, except for its rate. */
  static Intake intakeOf(RingAdmin admin, RingView.Peer peer) {
    Intake last = admin.intakeOf(peer.member().name());
    return peer.reachable()
        ? last
        : new Intake(last.partitionsLeft(), last.bytes(), last.bytesLeft(), 0);
  }

  static Line progress(Line line, Intake intake) {
    line.pair("bytes", intake.bytes())
        .pair("bytes-left", intake.bytesLeft())
        .pair("bytes-per-second", intake.bytesPerSecond());
    return intake.secondsLeft() < 0 ? line : line.pair("seconds-left", intake.secondsLeft());
  }

  private static Plan say(Call call, List<MemberState> words) throws ReplyException {
    RingAdmin admin = admin(call);
    return new Plan.Task(done -> sayFrom(admin, words, 0, done));
  }

  private static void sayFrom(
      RingAdmin admin, List<MemberState> words, int next, Consumer<Reply> done) {
    if (next == words.size()) {
      done.accept(Reply.OK);
    } else {
      admin.say(words.get(next), () -> sayFrom(admin, words, next + 1, done));
    }
  }

  static RingAdmin admin(Call call) throws ReplyException {
    call.services().ownership();
    return call.services().ring().admin();
  }

  private static MemberState member(Call call, String place) throws ReplyException {
    return find(admin(call), MemberState::isMember, place)
        .orElseThrow(() -> new ReplyException(Members.UNKNOWN));
  }

  private static Optional<MemberState> find(
      RingAdmin admin, Predicate<MemberState> isCandidate, String place) throws ReplyException {
    return Members.find(
        admin.seats().stream().filter(isCandidate).toList(), MemberState::member, place);
  }

  static boolean isReachable(Call call, NodeName name) {
    for (RingView.Peer peer : call.services().ring().members()) {
      if (peer.member().name().equals(name)) {
        return peer.reachable();
      }
    }
    return false;
  }

  private static String text(Call call, int word) {
    return new String(call.arg(word), ISO_8859_1);
  }

  static String word(Status status) {
    return status.name().toLowerCase(Locale.ROOT);
  }
}
