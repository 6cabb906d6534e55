package io.cartwheel.resp.command.server;

import io.cartwheel.resp.command.NodeProcess.Saves;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.durability.WaitCommands;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * INFO persistence. What is written is on the disk at once, or as soon as its keyspace says; the
 * fields that begin with rdb are about SAVE and BGSAVE, which copy it.
 */
final class InfoPersistence {
  private static final long MILLIS_PER_SECOND = 1000;

  private InfoPersistence() {}

  static Map<String, Object> fields(Services services) {
    Saves saves = services.process().saves();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("loading", services.ring().state().incompleteReason() == null ? 0 : 1);
    fields.put("async_loading", 0);
    fields.put("rdb_changes_since_last_save", 0);
    fields.put("rdb_bgsave_in_progress", saves.inProgress() ? 1 : 0);
    fields.put("rdb_last_save_time", saves.lastMillis() / MILLIS_PER_SECOND);
    fields.put("rdb_last_bgsave_status", saves.lastFailed() ? "err" : "ok");
    fields.put("rdb_last_bgsave_time_sec", seconds(saves.lastTookMillis()));
    fields.put("rdb_current_bgsave_time_sec", seconds(saves.runningMillis()));
    fields.put("rdb_saves", saves.count());
    // Programs take this field for durability, which the write log gives.
    fields.put("aof_enabled", WaitCommands.hasDisks(services) ? 1 : 0);
    fields.put("aof_rewrite_in_progress", 0);
    fields.put("aof_rewrite_scheduled", 0);
    fields.put("aof_last_rewrite_time_sec", -1);
    fields.put("aof_current_rewrite_time_sec", -1);
    fields.put("aof_last_bgrewrite_status", "ok");
    fields.put("aof_last_write_status", "ok");
    fields.put("module_fork_in_progress", 0);
    fields.put("storage_engine", services.facts().storageEngine());
    fields.put("data_directory", services.facts().dataDirectory());
    return fields;
  }

  private static long seconds(long millisOrNone) {
    return millisOrNone < 0 ? -1 : millisOrNone / MILLIS_PER_SECOND;
  }
}
