package io.cartwheel.resp.command.catalogue;

import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.ServerFacts;
import io.cartwheel.resp.command.backup.RestorerCommands;
import io.cartwheel.resp.command.backup.SnapshotCommand;
import io.cartwheel.resp.command.cluster.ClusterCommands;
import io.cartwheel.resp.command.collection.CollectionCommand;
import io.cartwheel.resp.command.connection.ConnectionCommands;
import io.cartwheel.resp.command.dump.DumpCommands;
import io.cartwheel.resp.command.durability.WaitCommands;
import io.cartwheel.resp.command.importer.ImportBatch;
import io.cartwheel.resp.command.importer.ImporterCommands;
import io.cartwheel.resp.command.keys.KeyCommands;
import io.cartwheel.resp.command.migration.ImportCommand;
import io.cartwheel.resp.command.migration.SnapshotCommands;
import io.cartwheel.resp.command.pubsub.PubSubCommands;
import io.cartwheel.resp.command.ring.RingCommands;
import io.cartwheel.resp.command.script.PooledThreads;
import io.cartwheel.resp.command.script.ScriptCommands;
import io.cartwheel.resp.command.script.ScriptThreads;
import io.cartwheel.resp.command.server.ServerCommands;
import io.cartwheel.resp.command.transaction.TransactionCommands;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.Updates;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Everything that this server understands, collected from the groups of commands. */
public final class Commands {
  private Commands() {}

  /**
   * The commands of one node.
   *
   * @param updates reads the updates that they make, which may have travelled from another node
   * @param onNodeBuilt as {@link ScriptCommands#join}; the node needs the updates first
   */
  public record Catalogue(CommandTable table, Updates updates, Consumer<ClusterBus> onNodeBuilt) {}

  /** The commands of a node that announces the default version of Redis. */
  public static Catalogue forNode(ScriptThreads threads) {
    return forNode(threads, () -> ServerFacts.DEFAULT_REDIS_VERSION);
  }

  /**
   * Table and updates share one cache of compiled scripts.
   *
   * @param redisVersion what the scripts that run at this node are told, also those of other nodes
   */
  public static Catalogue forNode(ScriptThreads threads, Supplier<String> redisVersion) {
    return forNode(threads, redisVersion, List.of());
  }

  /** The same with further commands, which scripts can call too. */
  public static Catalogue forNode(
      ScriptThreads threads, Supplier<String> redisVersion, List<CommandSpec> further) {
    List<UpdateCode> opcodes = opcodes();
    List<ScriptCommands> made = new ArrayList<>(1);
    CommandTable table =
        new CommandTable(unfinished -> {
          ScriptCommands scripts = new ScriptCommands(unfinished, threads, redisVersion);
          opcodes.addAll(scripts.opcodes());
          made.add(scripts);
          return Stream.concat(specs(unfinished, scripts).stream(), further.stream()).toList();
        });
    opcodes.addAll(CollectionCommand.opcodes(table.all()));
    return new Catalogue(table, new Updates(opcodes), made.getFirst()::join);
  }

  /** All commands, for a program that needs no updates. */
  public static CommandTable table() {
    return forNode(new PooledThreads()).table();
  }

  private static List<CommandSpec> specs(CommandTable table, ScriptCommands scripts) {
    List<CommandSpec> all = new ArrayList<>();
    all.addAll(ConnectionCommands.specs(table, scripts::microsWithin));
    all.addAll(TransactionCommands.specs(table, ImportBatch::orElse, scripts::planAmongWrites));
    all.addAll(PubSubCommands.specs());
    all.addAll(scripts.specs());
    DataTypes.ALL.forEach(type -> all.addAll(type.commands()));
    all.addAll(KeyCommands.specs());
    all.addAll(WaitCommands.specs());
    all.addAll(DumpCommands.specs());
    all.addAll(SnapshotCommands.specs());
    all.add(ImporterCommands.spec());
    all.add(SnapshotCommand.spec());
    all.add(RestorerCommands.spec());
    all.addAll(ImportCommand.shortForms());
    all.addAll(ServerCommands.specs());
    all.addAll(ClusterCommands.specs());
    all.addAll(RingCommands.specs());
    all.replaceAll(ShortReplies::mark);
    return all;
  }

  private static List<UpdateCode> opcodes() {
    List<UpdateCode> all = new ArrayList<>();
    DataTypes.ALL.forEach(type -> all.addAll(type.opcodes()));
    all.addAll(KeyCommands.opcodes());
    all.addAll(DumpCommands.opcodes());
    all.addAll(RestorerCommands.opcodes());
    all.addAll(TransactionCommands.opcodes());
    return all;
  }
}
