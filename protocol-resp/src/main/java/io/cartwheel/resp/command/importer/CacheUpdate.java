package io.cartwheel.resp.command.importer;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A source's command that builds on what its keys hold, and is refused if a cache lacks one. That
 * key may have been evicted, and an HSET would then make a hash of one field, which readers take
 * for the whole. The importer copies the key again.
 */
public record CacheUpdate(CommandUpdate update) implements TransactionStep.Wrapper {
  private static final Reply EVICTED = new Reply.Error("EVICTED a cache lacks the key");

  /** These write whole values, or create nothing. */
  private static final Set<String> INDEPENDENT =
      Set.of(
          "set",
          "setex",
          "psetex",
          "setnx",
          "getset",
          "mset",
          "msetnx",
          "msetex",
          "restore",
          "del",
          "unlink",
          "expire",
          "pexpire",
          "expireat",
          "pexpireat",
          "persist");

  /**
   * @param name of the command, in lower case
   */
  public static boolean buildsOnItsKeys(String name, byte[][] argv) {
    return !INDEPENDENT.contains(name)
        || Stream.of(argv).skip(3).anyMatch(word -> Args.is(word, "KEEPTTL"));
  }

  @Override
  public UpdateResult execute(WorkingSet keys) {
    for (Draft key : keys.drafts()) {
      if (key.keyspace().isCache() && !key.reading().exists()) {
        return new UpdateResult.Done(EVICTED);
      }
    }
    return update.execute(keys);
  }

  @Override
  public CommandUpdate around(CommandUpdate other) {
    return new CacheUpdate(other);
  }
}
