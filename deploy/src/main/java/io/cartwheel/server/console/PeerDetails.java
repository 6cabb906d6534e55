package io.cartwheel.server.console;

import io.cartwheel.cluster.inspect.Inspector;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.server.doctor.PeerSurvey;
import io.cartwheel.server.doctor.PeerSurvey.Report;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Collects the nodes' {@link Reports#DETAILS} for the doctor. Blocks, so not for a loop. */
@NullMarked
record PeerDetails(Inspector inspector) implements PeerSurvey.Peers {
  @Override
  public Collection<Report> ask(Set<String> nodes) {
    List<NodeName> names = nodes.stream().map(NodeName::new).toList();
    return parse(Waiting.forResult(done -> inspector.reports(Reports.DETAILS, names, done)));
  }

  /** One question for each gateway, because all their reports might not fit into one answer. */
  @Override
  public Collection<Report> askThroughMembers(Map<String, String> memberByGateway) {
    if (memberByGateway.isEmpty()) {
      return List.of();
    }
    Queue<SortedMap<NodeName, byte[]>> answers =
        Waiting.forResult(done -> askEach(memberByGateway, done));
    return answers.stream().flatMap(answer -> parse(answer).stream()).toList();
  }

  private void askEach(
      Map<String, String> memberByGateway, Consumer<Queue<SortedMap<NodeName, byte[]>>> done) {
    Queue<SortedMap<NodeName, byte[]>> answers = new ConcurrentLinkedQueue<>();
    AtomicInteger awaited = new AtomicInteger(memberByGateway.size());
    memberByGateway.forEach((gateway, member) ->
        inspector.reports(
            Reports.DETAILS_OF + gateway,
            List.of(new NodeName(member)),
            answer -> {
              answers.add(answer);
              if (awaited.decrementAndGet() == 0) {
                done.accept(answers);
              }
            }));
  }

  private static Collection<Report> parse(SortedMap<NodeName, byte[]> answers) {
    return Reports.parse(answers, Report.class).values();
  }
}
