package io.cartwheel.server.console;

import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.type.DataType;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.server.http.Visitor;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the frame around the pages needs to know, and any user may.
 *
 * @param isSignedIn false for a visitor who is the default user for lack of credentials
 * @param missingRights by page, the command that the user may not run
 * @param dismissalRefusal why the user cannot dismiss a lost gateway here; null if it can
 */
@NullMarked
record Session(
    String user,
    boolean isSignedIn,
    Map<String, String> missingRights,
    boolean seesFindings,
    @Nullable String dismissalRefusal,
    int databases,
    List<String> types) {

  /** The commands by which {@code cartwheel doctor} learns what its findings show. */
  static final List<List<String>> DOCTORS_COMMANDS =
      List.of(
          List.of("INFO"),
          List.of("CONFIG", "GET", "*"),
          List.of("RING", "NODES"),
          List.of("RING", "GATEWAYS"));

  /** The command without which each page has nothing to show. */
  private static final Map<String, String> PAGE_COMMANDS =
      Map.of(
          "overview", "INFO",
          "ring", "INFO",
          "conflicts", "RING CONFLICTS",
          "hotkeys", "RING HOTKEYS",
          "slowlog", "SLOWLOG GET");

  static Session of(Services node, Visitor visitor) {
    Map<String, String> missing = new TreeMap<>(PAGE_COMMANDS);
    missing.values().removeIf(command -> visitor.may((Object[]) command.split(" ", -1)));
    return new Session(
        visitor.account().name(),
        !visitor.isAnonymous(),
        missing,
        DOCTORS_COMMANDS.stream().allMatch(words -> visitor.may(words.toArray())),
        Dismissal.refusal(node, visitor),
        node.config().databases(),
        DataTypes.ALL.stream().map(DataType::name).toList());
  }
}
