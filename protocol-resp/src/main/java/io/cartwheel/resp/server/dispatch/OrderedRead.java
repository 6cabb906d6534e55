package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.session.KeyVersion;
import io.cartwheel.resp.protocol.Reply;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What is known of when a read of transactional keys was valid. Moments are ticks of its {@link
 * ReadOrder}. The cluster reports to it on any thread, before the reply; the rest is for the
 * session's loop.
 */
@NullMarked
final class OrderedRead implements Caller {
  final Ticket call;
  private final Caller session;

  long begunAt;

  /** 0 while it has no reply. */
  long endedAt;

  /** Its reply is right for some moment that is not before this one. */
  long validAt;

  /** Whether it was sent behind the read before it, which then takes effect first. */
  boolean isQueued;

  boolean isRepeated;
  int validations;

  /** The versions that it has read, by the index of their keys; null if it does not note them. */
  private @Nullable KeyVersion @Nullable [] versions;

  private boolean isStale;
  private int reports;
  private int unchangedReports;

  OrderedRead(Ticket call, Caller session) {
    this.call = call;
    this.session = session;
  }

  void begin(long tick, boolean notesVersions) {
    isRepeated = begunAt != 0;
    begunAt = tick;
    validAt = tick;
    endedAt = 0;
    versions = notesVersions ? new KeyVersion[call.keys().size()] : null;
    isStale = false;
    reports = 0;
    unchangedReports = 0;
  }

  @Override
  public boolean overlapsReads() {
    return versions != null;
  }

  @Override
  public void onHeldUp(long nanos) {
    session.onHeldUp(nanos);
  }

  @Override
  public synchronized void onReadUnchanged() {
    unchangedReports++;
  }

  /** The command has read one of its keys. */
  synchronized void onRead(Key key, Reading reading) {
    int index = call.keys().indexOf(key);
    reports++;
    if (versions == null || index < 0) {
      isStale = true;
    } else if (versions[index] == null) {
      versions[index] = KeyVersion.of(reading);
    } else {
      isStale |= !versions[index].matches(reading);
    }
  }

  /** A validation has read the key again. */
  void check(Key key, Result<Reading> again) {
    KeyVersion seen = versions == null ? null : versions[call.keys().indexOf(key)];
    isStale |= again.failure() != null || seen == null || !seen.matches(again.value());
  }

  /** An error that shows nothing of the key is right at any moment. */
  boolean hasFailed(@Nullable Reply reply) {
    return versions != null && reports == 0 && reply instanceof Reply.Error;
  }

  /** Whether only another run can give a reply for a later moment. */
  boolean needsRepetition() {
    return isStale || versions == null || Arrays.asList(versions).contains(null);
  }

  /** From this moment on, its reply was right, for as long as it was validated. */
  long validFrom() {
    return unchangedReports > 0 && unchangedReports >= reports ? begunAt : endedAt;
  }

  boolean hasVersionsOf(OrderedRead other) {
    return !needsRepetition()
        && !other.needsRepetition()
        && call.keys().equals(other.call.keys())
        && Arrays.equals(versions, other.versions);
  }
}
