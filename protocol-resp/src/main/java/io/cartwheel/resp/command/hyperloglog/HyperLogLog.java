package io.cartwheel.resp.command.hyperloglog;

import static io.cartwheel.cluster.version.HyperLogLogs.DENSE;
import static io.cartwheel.cluster.version.HyperLogLogs.ENCODING_AT;
import static io.cartwheel.cluster.version.HyperLogLogs.HEADER_BYTES;
import static io.cartwheel.cluster.version.HyperLogLogs.REGISTER_BITS;
import static io.cartwheel.cluster.version.HyperLogLogs.SPARSE;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.cluster.version.HyperLogLogs;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.strings.StringValue;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.protocol.Reply;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A HyperLogLog as it stands in a string: {@code HYLL}, a byte that says how the registers are
 * written, three that are not used, and eight for the last estimate, the lowest first; the highest
 * bit of these says that it is out of date. Then the registers, either <em>dense</em>, 6 bits for
 * each, or <em>sparse</em>, as {@link SparseRegisters} has them, which most begin with.
 *
 * <p>For one thread.
 */
final class HyperLogLog {

  private static final Reply.Error INVALID =
      new Reply.Error("WRONGTYPE Key is not a valid HyperLogLog string value.");

  private static final byte[] MAGIC = "HYLL".getBytes(US_ASCII);
  private static final int ESTIMATE_AT = 8;

  private byte[] bytes;

  private HyperLogLog(byte[] bytes) {
    this.bytes = bytes;
  }

  /** One that has seen nothing. */
  static HyperLogLog empty() {
    byte[] bytes = SparseRegisters.empty();
    System.arraycopy(MAGIC, 0, bytes, 0, MAGIC.length);
    bytes[ENCODING_AT] = SPARSE;
    return new HyperLogLog(bytes);
  }

  /**
   * The one that a key holds, or null if it holds nothing. Concurrent ones are united.
   *
   * @throws ReplyException if it holds something else
   */
  static @Nullable HyperLogLog of(Reading reading) throws ReplyException {
    if (reading.isConflict()) {
      return unionOf(reading.live());
    }
    Sibling only = reading.single();
    return only == null ? null : of(only);
  }

  private static HyperLogLog unionOf(List<Sibling> siblings) throws ReplyException {
    HyperLogLog union = empty();
    try {
      for (Sibling sibling : siblings) {
        HyperLogLog log = of(sibling);
        union.addAll(log.ranks(), log.isDense());
      }
    } catch (ReplyException otherValue) {
      // Only the client can choose between a HyperLogLog and another string.
      throw new ReplyException(KeyUpdate.conflict(siblings.size()));
    }
    return new HyperLogLog(union.toChangedBytes());
  }

  /**
   * The expiry that a write keeps. Of siblings the latest counts, so that no element is lost early.
   */
  static long keptExpiry(Reading reading, long newExpiryMillis) {
    List<Long> all = reading.live().stream().map(Sibling::expiryMillis).toList();
    if (all.isEmpty()) {
      return newExpiryMillis;
    }
    return all.contains(Sibling.NO_EXPIRY) ? Sibling.NO_EXPIRY : Collections.max(all);
  }

  /**
   * The one in this value, which stays as it is.
   *
   * @throws ReplyException if there is none
   */
  private static HyperLogLog of(Sibling sibling) throws ReplyException {
    Reply wrongType = StringValue.wrongType(sibling);
    if (wrongType != null) {
      throw new ReplyException(wrongType);
    }
    byte[] value = sibling.value();
    if (!HyperLogLogs.hasHeader(value)) {
      throw new ReplyException(INVALID);
    }
    return new HyperLogLog(value.clone());
  }

  /** Raises the registers to these ranks. As in Redis, a dense source makes it dense. */
  void addAll(byte[] ranks, boolean areDense) throws ReplyException {
    if (areDense) {
      makeDense();
    }
    for (int register = 0; register < ranks.length; register++) {
      if (ranks[register] > 0) {
        add(new Observation(register, ranks[register]));
      }
    }
  }

  boolean isDense() {
    return bytes[ENCODING_AT] == DENSE;
  }

  /**
   * Takes note of an observation.
   *
   * @return whether it said anything new
   * @throws ReplyException if the registers are corrupted
   */
  boolean add(Observation observation) throws ReplyException {
    if (!isDense()) {
      byte[] changed = SparseRegisters.raise(bytes, observation);
      if (changed != null) {
        boolean isNew = changed != bytes;
        bytes = changed;
        return isNew;
      }
      makeDense();
    }
    if (denseRank(observation.register()) >= observation.rank()) {
      return false;
    }
    setDenseRank(observation.register(), observation.rank());
    return true;
  }

  /**
   * @throws ReplyException if the registers are corrupted
   */
  private void makeDense() throws ReplyException {
    if (!isDense()) {
      bytes = HyperLogLogs.dense(bytes, ranks());
    }
  }

  /**
   * The highest rank that each register has seen.
   *
   * @throws ReplyException if the registers are corrupted
   */
  byte[] ranks() throws ReplyException {
    byte[] ranks = HyperLogLogs.ranks(bytes);
    if (ranks == null) {
      throw new ReplyException(SparseRegisters.CORRUPTED);
    }
    return ranks;
  }

  private int denseRank(int register) {
    int bit = register * REGISTER_BITS;
    int at = HEADER_BYTES + (bit >>> 3);
    int next = at + 1 < bytes.length ? bytes[at + 1] & 0xff : 0;
    return (((bytes[at] & 0xff) | next << 8) >>> (bit & 7)) & 0x3f;
  }

  private void setDenseRank(int register, int rank) {
    int bit = register * REGISTER_BITS;
    int at = HEADER_BYTES + (bit >>> 3);
    int shift = bit & 7;
    bytes[at] = (byte) ((bytes[at] & ~(0x3f << shift)) | rank << shift);
    if (shift > 8 - REGISTER_BITS) {
      bytes[at + 1] = (byte) ((bytes[at + 1] & ~(0x3f >>> (8 - shift))) | rank >>> (8 - shift));
    }
  }

  /**
   * About how many elements have been added: the last estimate, if nothing has changed since.
   *
   * @throws ReplyException if the registers are corrupted
   */
  long cardinality() throws ReplyException {
    if (bytes[HEADER_BYTES - 1] < 0) {
      return Cardinality.estimate(ranks());
    }
    long estimate = 0;
    for (int at = HEADER_BYTES - 1; at >= ESTIMATE_AT; at--) {
      estimate = estimate << 8 | (bytes[at] & 0xff);
    }
    return estimate;
  }

  /** The string to store, after changes: its estimate is marked as out of date. */
  byte[] toChangedBytes() {
    HyperLogLogs.invalidateEstimate(bytes);
    return bytes;
  }
}
