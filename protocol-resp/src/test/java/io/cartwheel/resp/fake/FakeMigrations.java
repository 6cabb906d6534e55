package io.cartwheel.resp.fake;

import io.cartwheel.resp.command.Migrations;
import io.cartwheel.resp.command.Migrations.ImportHealth;
import io.cartwheel.resp.command.collection.Snapshot;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** Notes what it is asked, and serves a given snapshot two bytes at a time. */
public final class FakeMigrations implements Migrations {
  public static final String SNAPSHOT = "REDIS0010";

  public final List<Object> calls = Collections.synchronizedList(new ArrayList<>());

  @Override
  public void startImport(ImportRequest request, Consumer<Reply> done) {
    calls.add(request);
    done.accept(Reply.OK);
  }

  @Override
  public String importStatus() {
    return "state=none\n";
  }

  @Override
  public ImportHealth importHealth() {
    return ImportHealth.idle("none");
  }

  @Override
  public void stopImport(boolean drains, Reply ifNone, Consumer<Reply> done) {
    calls.add(drains ? "drain" : "stop");
    done.accept(ifNone);
  }

  @Override
  public void resumeImport(Consumer<Reply> done) {
    calls.add("resume");
    done.accept(Reply.OK);
  }

  @Override
  public void verifyImport() {
    calls.add("verify");
  }

  @Override
  public void takeSnapshot(Consumer<Snapshot> done, Consumer<Reply> failed) {
    done.accept(
        new Snapshot() {
          @Override
          public long sizeBytes() {
            return SNAPSHOT.length();
          }

          @Override
          public void read(long offset, Consumer<Reply> page) {
            int end = Math.min(SNAPSHOT.length(), (int) offset + 2);
            page.accept(Reply.bulk(SNAPSHOT.substring((int) offset, end)));
          }

          @Override
          public void release() {
            calls.add("release");
          }
        });
  }
}
