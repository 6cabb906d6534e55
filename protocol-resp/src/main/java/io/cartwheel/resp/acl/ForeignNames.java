package io.cartwheel.resp.acl;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * The commands and categories of Redis 6.2 to 8.8 and Valkey 9.1 that Cartwheel lacks. Rules may
 * name them, so that ACL files carry over. Other unknown names are refused, because a mistyped
 * denial would deny nothing.
 */
final class ForeignNames {
  private static final Set<String> NAMES =
      Set.copyOf(
          Words.split(
              """
              @array @cms @cuckoo @search @tdigest @timeseries @topk
              arcount ardel ardelrange arget argetrange argrep arinfo arinsert arlastitems arlen
              armget armset arnext arop arring arscan arseek arset
              bgrewriteaof client|import-source clusterscan
              cluster|cancelslotmigrations cluster|flushslot cluster|getslotmigrations
              cluster|migrateslots cluster|migration cluster|slot-stats cluster|syncslots
              commandlog host: hotkeys migrate module pfdebug pfselftest post psync
              script|debug script|show stralgo trimslots
              vadd vcard vdim vemb vgetattr vinfo vismember vlinks vrandmember vrange vrem vsetattr vsim
              xcfgset xidmprecord xnack
              """));

  /** The commands of the modules that come with Redis 8. */
  private static final Pattern MODULE_COMMAND =
      Pattern.compile("(bf|cf|cms|_?ft|json|search|tdigest|timeseries|topk|ts)\\.\\w+");

  private ForeignNames() {}

  /**
   * @param target what follows the sign of a rule, in lower case; a foreign command may have any
   *     subcommand
   */
  static boolean contain(String target) {
    String command = target.startsWith("@") ? target : target.replaceFirst("\\|[^|]+$", "");
    return NAMES.contains(target)
        || NAMES.contains(command)
        || MODULE_COMMAND.matcher(command).matches();
  }
}
