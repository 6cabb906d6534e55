package io.cartwheel.resp.command.server;

import static io.cartwheel.resp.command.Handler.local;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** LOLWUT: the ring as a wheel, each place marked by the letter of the node that holds it. */
final class LolwutCommand {
  private static final int RADIUS = 9;

  /** Characters are about twice as high as wide. */
  private static final int WIDTH = 2;

  private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";

  private LolwutCommand() {}

  static List<CommandSpec> specs() {
    return List.of(
        CommandSpec.command("lolwut", -1, "server", "5.0.0")
            .flags("readonly", "fast")
            .arguments("[VERSION version]")
            .build("Draws the ring, and tells the version.", local(LolwutCommand::draw)));
  }

  private static Reply draw(Call call) throws ReplyException {
    if (call.argc() > 2 && Args.is(call.arg(1), "version")) {
      Arguments.integer(call.arg(2));
    }
    RingView ring = call.services().ring();
    List<NodeName> members = ring.members().stream().map(peer -> peer.member().name()).toList();
    StringBuilder text = new StringBuilder();
    for (int y = -RADIUS; y <= RADIUS; y++) {
      StringBuilder line = new StringBuilder();
      for (int x = -RADIUS * WIDTH; x <= RADIUS * WIDTH; x++) {
        line.append(at((double) x / WIDTH, y, ring.ownership(), members));
      }
      text.append(line.toString().stripTrailing()).append('\n');
    }
    return new Reply.Verbatim(
        text + "\nCartwheel ver. " + call.services().facts().cartwheelVersion() + "\n");
  }

  private static char at(
      double x, double y, @Nullable Ownership ownership, List<NodeName> members) {
    double distance = Math.hypot(x, y);
    if (distance < 1) {
      return 'O';
    }
    double turn = (Math.atan2(x, -y) / (2 * Math.PI) + 1) % 1;
    if (distance > RADIUS - 1.2 && distance < RADIUS + 0.3) {
      if (ownership == null) {
        return '.';
      }
      int partition = (int) (turn * ownership.partitions());
      int holder = members.indexOf(ownership.of(partition).first());
      return holder < 0 ? '?' : LETTERS.charAt(holder % LETTERS.length());
    }
    double spoke = turn * 8;
    boolean isOnSpoke = Math.abs(spoke - Math.rint(spoke)) * distance < 0.45;
    return distance < RADIUS && isOnSpoke ? '.' : ' ';
  }
}
