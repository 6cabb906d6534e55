package io.cartwheel.server.migration.live;

import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.Report;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** A cursor over the selected keys of a server or a Redis Cluster. It connects on first use. */
final class KeyListing implements Closeable {
  private record Place(Shard master, int database) {}

  private final ServerUrl url;
  private final Shard.Options reading;
  private final IntPredicate includesDatabase;
  private final String stage;
  private final Report progress;
  private final Resources resources = new Resources();
  private final Queue<Place> places = new ArrayDeque<>();
  private boolean isConnected;
  private String cursor = "0";

  KeyListing(
      ServerUrl url,
      Shard.Options reading,
      IntPredicate includesDatabase,
      String stage,
      Report progress) {
    this.url = url;
    this.reading = reading;
    this.includesDatabase = includesDatabase;
    this.stage = stage;
    this.progress = progress;
  }

  /** Returns null after the last page. */
  Shard.@Nullable Page next() throws IOException {
    Retries.checkCancelled();
    if (!isConnected) {
      connect();
    }
    Place place = places.peek();
    if (place == null) {
      return null;
    }
    Shard.Page page = place.master.listPage(place.database, cursor, progress, BetweenPages.NOTHING);
    progress.advance(page.names().size(), page.listed());
    cursor = page.cursor();
    if (cursor.equals("0")) {
      places.remove();
    }
    return page;
  }

  private void connect() throws IOException {
    long keys = 0;
    for (Shard master : resources.addMasters(url, reading)) {
      for (Map.Entry<Integer, Long> database : master.keyCounts().entrySet()) {
        if (includesDatabase.test(database.getKey())) {
          places.add(new Place(master, database.getKey()));
          keys += database.getValue();
        }
      }
    }
    progress.beginStage(stage, keys);
    isConnected = true;
  }

  @Override
  public void close() throws IOException {
    resources.close();
  }
}
